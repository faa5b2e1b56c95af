/** The cluster over HTTP: an overview with what needs attention, brokers, shards, the quorum and the configuration. */
package io.braid.broker.http.cluster;
