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
 *
 * <p>Each network thread of a gateway has one connection per broker. Once a new connection sends ClientLink, the broker
 * drops the unread requests of the old one. A broker that does not yet know that it leads waits up to 500 ms for the
 * gateway's metadata version. A broker without memory for a request also rejects all later ones until a ClientNotice
 * confirms the rejection, so that a small request cannot overtake a large one.
 *
 * <p>A share session belongs to its connection. Its limits apply to all leaders together, and the gateway returns their
 * surplus. A gateway needs 256 bytes for each partition of a share session, even an idle one. Each broker's part of a
 * list or description is limited to 100 MiB.
 */
package io.braid.broker.gateway;
