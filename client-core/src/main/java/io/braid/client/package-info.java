/**
 * The code shared by Braid's clients: connections to brokers, and a routing table that is kept current by the metadata
 * watch (Braid) or by Metadata requests (Kafka). Read {@link io.braid.client.ClusterClient} first. Each client runs on
 * one event loop, which by default all clients in a process share.
 */
package io.braid.client;
