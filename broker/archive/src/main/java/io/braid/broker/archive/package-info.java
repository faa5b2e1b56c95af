/** Connects the shards of a broker to an object store, for tiered storage, backup and restore. */
package io.braid.broker.archive;
