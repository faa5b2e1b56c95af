package io.braid.simulation;

import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that a group's stable offset is the one from its newest committed transaction. Each transaction commits its
 * own number as the offset.
 */
final class OffsetOracle {
    private static final String INVARIANT = "offsets follow their transaction";

    private final SimCluster cluster;
    /** By group: the transactions whose offset commit the coordinator has acknowledged. */
    private final Map<String, TreeSet<Integer>> added = new TreeMap<>();
    /** By group: the last stable offset that was fetched. */
    private final Map<String, Long> fetched = new HashMap<>();

    OffsetOracle(SimCluster cluster) {
        this.cluster = cluster;
    }

    void onAdded(String group, int transaction) {
        added.computeIfAbsent(group, any -> new TreeSet<>()).add(transaction);
    }

    /** Returns the newest transaction that committed an offset for the group and is known to have succeeded, or -1. */
    long newestCommitted(String group) {
        return added.getOrDefault(group, new TreeSet<>()).descendingSet().stream()
                .filter(number ->
                        cluster.oracle.transactions().committed(number).orElse(false))
                .findFirst()
                .orElse(-1);
    }

    /**
     * Checks a stable offset. Ignores a coordinator that has been replaced but does not know it yet, because it may
     * return a stale offset, as in Kafka.
     *
     * @param expected the result of {@link #newestCommitted} when the request arrived
     */
    void onFetched(SimBroker broker, String group, long expected, long offset) {
        ShardImage shard = shardOf(group);
        SimShard replica = broker.shard(shard.id());
        if (!guaranteed(group) || replica == null || replica.leaderEpoch() != shard.leaderEpoch()) {
            return;
        }
        cluster.tally.count("stable offsets checked");
        fetched.put(group, offset);
        if (offset < expected) {
            throw Oracle.violation(
                    INVARIANT,
                    "group %s has offset %d at broker %d, but transaction %d is committed",
                    group,
                    offset,
                    broker.id(),
                    expected);
        }
        if (offset >= 0) {
            cluster.oracle.transactions().decided((int) offset, true, "group " + group);
        }
    }

    List<String> missing() {
        return added.keySet().stream()
                .filter(group ->
                        guaranteed(group) && fetched.getOrDefault(group, Long.MIN_VALUE) < newestCommitted(group))
                .map(group -> "a stable offset of group " + group)
                .toList();
    }

    private boolean guaranteed(String group) {
        return !cluster.oracle.shard(shardOf(group).id()).lost()
                && cluster.oracle.transactions().guaranteed(group);
    }

    private ShardImage shardOf(String group) {
        ClusterImage image = cluster.oracle.newestImage();
        TopicImage topic = image.topic(OffsetWorkload.TOPIC).orElseThrow();
        return image.shardOf(topic, CoordinatorTopic.partitionOf(group, topic));
    }
}
