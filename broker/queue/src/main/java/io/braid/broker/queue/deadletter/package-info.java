/** Finds, creates and writes to dead-letter topics (KIP-1191). Start at {@link io.braid.broker.queue.deadletter.DeadLetterProducer}. All classes are thread-safe. */
package io.braid.broker.queue.deadletter;
