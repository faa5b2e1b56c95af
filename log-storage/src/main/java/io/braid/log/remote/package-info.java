/** Sorted segments as objects in a store: their names and format, their local indexes, and reads through a cache. */
package io.braid.log.remote;
