/**
 * The REST routes for the cluster: an overview with health issues, brokers, shards, the quorum and the configuration.
 */
package io.braid.broker.http.cluster;
