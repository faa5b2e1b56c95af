package io.braid.controller.balance;

import java.util.Locale;

/**
 * The description of one move of the automatic balancer.
 *
 * @param topic the topic of a partition move, otherwise ""
 * @param partition the partition of a partition move, otherwise -1
 * @param from a shard for a partition move, otherwise a broker; likewise {@code to}
 * @param bytes the size of the data to copy
 * @param reason the explanation, which names no topic because not every operator may see all topics
 */
public record Remedy(Kind kind, int shardId, String topic, int partition, int from, int to, long bytes, String reason) {
    /** The subject of a move, cheapest first. */
    public enum Kind {
        LEADERSHIP,
        REPLICA,
        PARTITION;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Remedy withTopic(String name) {
        return new Remedy(kind, shardId, name, partition, from, to, bytes, reason);
    }

    /** Returns the move as an imperative phrase. */
    public String action() {
        String brokers = "shard " + shardId + " from broker " + from + " to broker " + to;
        return switch (kind) {
            case LEADERSHIP -> "move the leadership of " + brokers;
            case REPLICA -> "move a replica of " + brokers;
            case PARTITION ->
                "move partition " + partition + " of " + topic + " from shard " + from + " to shard " + to;
        };
    }
}
