/**
 * The messages between brokers on {@code inter.broker.listener}: Braid's own API keys on Kafka's framing. Read
 * {@link io.braid.broker.peer.ReplicationApis} for the list. A message is owned by one thread at a time.
 *
 * <p>A message consists of the length of its fields (int32), the fields, tagged fields, and then each shard's entries
 * exactly as stored in the leader's log.
 *
 * <p>ClientRequest has the client (connection number, listener, principal, address and client id), the API key and
 * version, and the gateway's metadata version, followed by the original request. The response has an outcome, a
 * throttle time and the original response. Each client's requests are served in order, but responses can be sent in any
 * order.
 */
package io.braid.broker.peer;
