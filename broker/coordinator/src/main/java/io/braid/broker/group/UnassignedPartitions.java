package io.braid.broker.group;

import io.braid.broker.group.assignment.ClassicConsumerCodec;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.image.ClusterImage;
import io.braid.protocol.scan.RangeSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Detects subscribed partitions that a classic generation has not assigned, once its static leader has restarted. The
 * leader normally does this, but a restarted one does not know the partition counts that its predecessor used. Before
 * KIP-814, it does not even know that it leads. Not persisted; owned by the group.
 */
public final class UnassignedPartitions {
    static final long CHECK_INTERVAL_MS = 30_000;

    /** The assignors that assign every partition. Any other may omit some on purpose. */
    private static final Set<String> COMPLETE_ASSIGNORS = Set.of("range", "roundrobin", "sticky", "cooperative-sticky");

    private static final long UNKNOWN = -1;

    private final ClassicGroup group;

    /** The number of subscribed partitions for which the assignment is known to be current. */
    private long acceptedCount = UNKNOWN;

    private long nextCheckMs = Group.NEVER;

    UnassignedPartitions(ClassicGroup group) {
        this.group = group;
    }

    /** Stops the checks, because the leader computes a new assignment. */
    void onGeneration(ClusterImage image) {
        nextCheckMs = Group.NEVER;
        boolean staticLeader =
                group.member(group.leader()).filter(ClassicMember::isStatic).isPresent();
        acceptedCount =
                staticLeader && !assignsAll() ? SubscribedTopics.of(group).partitions(image) : UNKNOWN;
    }

    /** Makes a check due now, and periodically for the rest of the generation. */
    public void onLeaderRestarted(long nowMs) {
        nextCheckMs = nowMs;
        if (assignsAll()) {
            acceptedCount = UNKNOWN;
        }
    }

    /** Runs a check if one is due, and returns whether the group must rebalance. */
    public boolean check(DecisionContext context) {
        if (context.nowMs() < nextCheckMs || group.state() != ClassicState.STABLE) {
            return false;
        }
        nextCheckMs = context.nowMs() + CHECK_INTERVAL_MS;
        SubscribedTopics topics = SubscribedTopics.of(group);
        long count = topics.partitions(context.image());
        if (count > 0 && count != acceptedCount && assignsFewerThan(count, topics, context.image())) {
            return true;
        }
        acceptedCount = count;
        return false;
    }

    private boolean assignsAll() {
        return COMPLETE_ASSIGNORS.contains(group.protocol());
    }

    private boolean assignsFewerThan(long count, SubscribedTopics topics, ClusterImage image) {
        Map<Uuid, RangeSet> assigned = new HashMap<>();
        for (ClassicMember member : group.members()) {
            Optional<PartitionSet> decoded = ClassicConsumerCodec.validAssignment(member.assignment(), image);
            if (decoded.isEmpty()) {
                return false;
            }
            decoded.get().forEach((id, partitions) -> assigned.merge(id, partitions, RangeSet::union));
        }
        assigned.keySet()
                .removeIf(id -> !topics.contains(image.topic(id).orElseThrow().name()));
        return assigned.values().stream().mapToLong(RangeSet::size).sum() < count;
    }
}
