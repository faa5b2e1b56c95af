/**
 * Kafka's APIs that describe, reset and delete the queues of share groups. Start at
 * {@link io.braid.broker.queue.offsets.ShareOffsetHandlers}. All classes are thread-safe.
 */
package io.braid.broker.queue.offsets;
