package io.braid.broker.group.streams;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.protocol.scan.RangeSet;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * Represents tasks as a {@link PartitionSet}. In place of a topic id, a key holds the role and the position of the
 * subtopology in the topology, which cannot change while the group has members. The keys are stored in records.
 * Stateless.
 */
final class Tasks {
    private static final long ACTIVE = 0;
    private static final long STANDBY = 1;

    private Tasks() {}

    static Uuid active(int subtopology) {
        return new Uuid(ACTIVE, subtopology);
    }

    static Uuid standby(int subtopology) {
        return new Uuid(STANDBY, subtopology);
    }

    static boolean isActive(Uuid key) {
        return key.getMostSignificantBits() == ACTIVE;
    }

    static int subtopology(Uuid key) {
        return (int) key.getLeastSignificantBits();
    }

    static PartitionSet actives(PartitionSet tasks) {
        return tasks.ofTopics(Tasks::isActive);
    }

    static PartitionSet standbys(PartitionSet tasks) {
        return tasks.ofTopics(key -> !isActive(key));
    }

    /** Returns the same tasks with active and standby exchanged. */
    static PartitionSet inOtherRole(PartitionSet tasks) {
        Map<Uuid, RangeSet> exchanged = new HashMap<>();
        tasks.forEach((key, ranges) ->
                exchanged.put(isActive(key) ? standby(subtopology(key)) : active(subtopology(key)), ranges));
        return PartitionSet.of(exchanged);
    }
}
