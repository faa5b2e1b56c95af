/** The interface to an object store, and its implementations that need no network. */
package io.braid.log.store;
