/** The REST routes for the cluster overview, health issues, brokers, shards, quorum and configuration. */
package io.braid.broker.http.cluster;
