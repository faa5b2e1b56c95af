package io.braid.simulation.scale;

import java.util.ArrayList;
import java.util.List;

/** Cluster sizes that each differ from a baseline in one dimension, to show how costs scale. Stateless. */
final class Series {
    /** One size in a series, which is named after the dimension that varies. */
    record Point(String series, ClusterSize size) {}

    private static final int SPREAD_TOPICS = 1_000;

    private Series() {}

    /**
     * Returns one series per dimension, up to the full size. The other dimensions stay at a baseline of about a tenth
     * of the full size.
     */
    static List<Point> below(ClusterSize full) {
        int perTopic = full.partitionsPerTopic();
        int middleTopics = Math.min(full.topics(), 10_000);
        ClusterSize middle = full.withBrokers(Math.max(1, full.brokers() / 10))
                .withTopics(middleTopics, (long) middleTopics * perTopic)
                .withShards(Math.max(1, full.shards() / 10))
                .withClients(full.clients() / 10);
        List<Point> points = new ArrayList<>();
        for (int brokers : new int[] {10, 30, 100, 300, 1_000}) {
            if (brokers <= full.brokers()) {
                points.add(new Point("brokers", middle.withBrokers(brokers)));
            }
        }
        for (int topics : new int[] {100, 1_000, 10_000, 100_000, 200_000}) {
            if (topics <= full.topics()) {
                points.add(new Point("topics", middle.withTopics(topics, (long) topics * perTopic)));
            }
        }
        for (long partitions : new long[] {10_000, 100_000, 1_000_000, 10_000_000, 100_000_000}) {
            if (partitions <= full.partitions()) {
                points.add(new Point("partitions", middle.withTopics(SPREAD_TOPICS, partitions)));
            }
        }
        for (int shards : new int[] {64, 640, 6_400, 64_000}) {
            if (shards <= full.shards()) {
                points.add(new Point("shards", middle.withShards(shards)));
            }
        }
        return points;
    }
}
