/**
 * Serves ShareFetch and ShareAcknowledge (KIP-932). Start at {@link io.braid.broker.queue.session.ShareFetchHandler}. A session has
 * no dedicated thread: its steps run one at a time, on the event loop, shard thread or reader thread that caused them.
 *
 * <p>A waiting fetch holds no locks, and checks {@code MinBytes} every 50 ms. It ends when the session's next request
 * arrives. If the member's own locks hold records back, it ends after a quarter of the time since the last delivery,
 * and at least 5 ms.
 */
package io.braid.broker.queue.session;
