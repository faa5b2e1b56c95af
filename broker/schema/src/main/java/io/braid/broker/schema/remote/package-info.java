/** The client of a schema registry, with its cache. */
package io.braid.broker.schema.remote;
