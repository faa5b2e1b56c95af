/**
 * Finds, creates and writes to dead-letter topics (KIP-1191). Start at {@link io.braid.broker.queue.deadletter.DeadLetterProducer}. All classes are thread-safe.
 *
 * <p>Groups can read each other's dead letters. {@code .path} lists the dead-letter topics that a record has entered. A
 * letter that fails gets no further letter in one of those topics, or within the view from which it was read. The queue
 * reports it and keeps it for a redrive.
 *
 * <p>A redrive resets the delivery counts, keeps the due times, and does not change the dead-letter topic. A record
 * with an unreadable time is delivered immediately. A group skips its own dead-letter topic if its view covers that
 * topic.
 */
package io.braid.broker.queue.deadletter;
