/**
 * Serves ScanFetch and LocateOffsets, with which a client reads ranges of partitions in the order of their shards' logs.
 * Start at {@code ScanRound}. A connection's event loop owns its state, and lends it to shard and reader threads.
 */
package io.braid.broker.scan;
