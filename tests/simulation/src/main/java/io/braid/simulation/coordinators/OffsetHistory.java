package io.braid.simulation.coordinators;

import io.braid.simulation.cluster.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** The offsets that one group may have, given the results of its requests. */
final class OffsetHistory {
    static final long NONE = -1;

    private final World world;
    private final String group;
    private final Map<TopicPartition, Long> acknowledged = new HashMap<>();
    private final Set<TopicPartition> expiring = new HashSet<>();
    private final Set<List<?>> requested = new HashSet<>();
    private final Set<List<?>> doubtful = new HashSet<>();

    OffsetHistory(World world, String group) {
        this.world = world;
        this.group = group;
    }

    /** Records a commit or, with {@link #NONE}, a deletion. A request that failed may take effect at any later time. */
    void onChange(TopicPartition partition, long offset, boolean succeeded) {
        requested.add(List.of(partition, offset));
        if (succeeded) {
            acknowledged.put(partition, offset);
            expiring.remove(partition);
        } else {
            doubtful.add(List.of(partition, offset));
        }
    }

    /** Records that the acknowledged offset must disappear soon. */
    void onExpiring(TopicPartition partition) {
        expiring.add(partition);
    }

    /** Checks a stable offset, and returns whether it may remain. */
    boolean check(TopicPartition partition, long offset) {
        if (partition.topic().startsWith("restored-")) {
            // A restore with groups commits the offsets of its point to the new topic.
            String name = partition.topic().substring(partition.topic().indexOf('.') + 1);
            world.check(
                    offset == NONE
                            || requested.contains(List.of(new TopicPartition(name, partition.partition()), offset)),
                    "a restore copies a committed offset",
                    () -> group + " has " + offset + " in " + partition);
            return true;
        }
        long expected = acknowledged.getOrDefault(partition, NONE);
        if (offset == NONE && expiring.contains(partition)) {
            world.tally.count("offsets expired");
            onChange(partition, NONE, true);
        } else {
            world.check(
                    offset == expected || doubtful.contains(List.of(partition, offset)),
                    "the stable offset is the newest committed one",
                    () -> group + " has " + offset + " instead of " + expected + " in " + partition);
        }
        return offset != expected || !expiring.contains(partition);
    }
}
