/**
 * The shared reader, which serves a node's live streams. Start with {@link io.braid.broker.reader.SharedReader}.
 *
 * <p>Records pass through three stages. {@code SharedFetch} fetches and decodes them once, on one event loop. Each
 * event loop's {@code Fanout} finds their readers by partition and key. A {@code Subscription} holds one reader's
 * position, and uses {@code DirectReads} while it is behind the others.
 */
package io.braid.broker.reader;
