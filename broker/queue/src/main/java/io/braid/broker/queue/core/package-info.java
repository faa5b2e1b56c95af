/**
 * Decides which records of a queue are delivered, retried or dead-lettered. Pure, and owned by the shard thread; it never sees record data. Start at
 * {@link io.braid.broker.queue.core.QueueCore} and docs/internals/queues.md.
 */
package io.braid.broker.queue.core;
