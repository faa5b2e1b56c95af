/**
 * Gateway listeners, on which one broker represents the cluster: a client connects to one address, and the broker
 * forwards requests to the leaders and coordinators.
 *
 * <p>{@link io.braid.broker.gateway.Gateway} handles the requests of such a listener. A
 * {@link io.braid.broker.gateway.Routing} per API splits requests by broker and merges the responses.
 * {@link io.braid.broker.gateway.RequestPipeline} preserves the order of one connection's requests and holds them during leader
 * changes, and {@link io.braid.broker.gateway.SplitSession} splits fetches. These classes have no clock or network
 * dependencies. {@link io.braid.broker.gateway.PeerLinks} sends the requests, and
 * {@link io.braid.broker.gateway.RemoteClients} receives them on the other broker. Each client's state is owned by its
 * connection's event loop.
 */
package io.braid.broker.gateway;
