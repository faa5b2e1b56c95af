package io.braid.simulation.scale;

import io.braid.protocol.json.Fields;
import java.util.Map;

/**
 * The size of a simulated cluster.
 *
 * @param racks the number of racks, to which brokers are assigned round-robin
 * @param partitions the total partition count, divided evenly with at least one per topic
 * @param shards the number of shards in the single pool; each has three replicas, or one per broker if there are
 *     fewer brokers
 * @param clients the number of clients, assigned to brokers round-robin
 * @param topicsPerClient the number of topics that each client watches
 */
record ClusterSize(int brokers, int racks, int topics, long partitions, int shards, int clients, int topicsPerClient) {
    private static final int REPLICAS = 3;

    ClusterSize {
        if (brokers < 1 || racks < 1 || topics < 1 || shards < 1 || clients < 0 || topicsPerClient < 1) {
            throw new IllegalArgumentException("sizes must be positive");
        }
        if (partitions < topics) {
            throw new IllegalArgumentException(
                    topics + " topics require at least as many partitions, but got " + partitions);
        }
    }

    int partitionsPerTopic() {
        return Math.toIntExact(partitions / topics);
    }

    int replicationFactor() {
        return Math.min(REPLICAS, brokers);
    }

    ClusterSize withBrokers(int count) {
        return new ClusterSize(count, racks, topics, partitions, shards, clients, topicsPerClient);
    }

    ClusterSize withTopics(int count, long partitionCount) {
        return new ClusterSize(brokers, racks, count, partitionCount, shards, clients, topicsPerClient);
    }

    ClusterSize withShards(int count) {
        return new ClusterSize(brokers, racks, topics, partitions, count, clients, topicsPerClient);
    }

    ClusterSize withClients(int count) {
        return new ClusterSize(brokers, racks, topics, partitions, shards, count, topicsPerClient);
    }

    /** Returns the fields for a result line. */
    Map<String, Object> describe() {
        return Fields.of("brokers", brokers)
                .with("topics", topics)
                .with("partitions", partitions)
                .with("shards", shards)
                .with("replicationFactor", replicationFactor())
                .with("clients", clients);
    }
}
