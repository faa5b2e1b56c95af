/** Runs the queues of the shards that a broker leads, on their shard threads. Start at {@code QueueService}. */
package io.braid.broker.queue;
