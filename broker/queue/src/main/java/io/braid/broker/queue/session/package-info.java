/**
 * Serves ShareFetch and ShareAcknowledge (KIP-932). Start at {@link io.braid.broker.queue.session.ShareFetchHandler}. A session has
 * no dedicated thread: its steps run one at a time, on the event loop, shard thread or reader thread that caused them.
 */
package io.braid.broker.queue.session;
