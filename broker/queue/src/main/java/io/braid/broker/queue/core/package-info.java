/**
 * Decides which records of a queue are delivered, retried or dead-lettered. Pure, and owned by the shard thread; it never sees record data. Start at
 * {@link io.braid.broker.queue.core.QueueCore} and docs/internals/queues.md.
 *
 * <p>Restoring a changed {@code share.ordering} or {@code share.delay.enable} lets the queue read again. From
 * {@code metadata.version} 15, a change to {@code none} does not wait for blocked keys, and the records that were
 * already read keep their order.
 */
package io.braid.broker.queue.core;
