/**
 * Reads the records of queues from snapshots of the log: summaries for the core, deliveries, and dead letters. Runs on reader threads, or on the
 * shard thread for recent data. Start at {@link io.braid.broker.queue.read.QueueLog}.
 */
package io.braid.broker.queue.read;
