/**
 * Listeners on which one broker answers for all: a client reaches one address, and the broker passes on what others lead or coordinate.
 *
 * <p>{@link io.braid.broker.gateway.Gateway} takes the requests of such a listener. A {@link io.braid.broker.gateway.Routing} says for each API
 * who gets which part of a request and how the answers are joined; {@link io.braid.broker.gateway.Lane} keeps the order of one connection's
 * requests and holds them while a leader changes; {@link io.braid.broker.gateway.FetchRouting} does the same for fetches. These decide and know
 * neither clocks nor sockets. {@link io.braid.broker.gateway.PeerLinks} moves the bytes, and {@link
 * io.braid.broker.gateway.RemoteClients} is the other end. All that belongs to a client is owned by the event loop of its connection.
 */
package io.braid.broker.gateway;
