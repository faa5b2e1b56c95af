package io.braid.broker.group.service;

import io.braid.broker.group.ClassicState;
import io.braid.broker.group.GroupOffsets;
import io.braid.broker.group.GroupState;
import io.braid.broker.group.IndexedOffsets;
import io.braid.broker.group.OffsetReads;
import io.braid.broker.group.page.GroupPartitionsPage.Committed;
import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.Uuid;

/**
 * A snapshot of this broker's groups, for metrics. Immutable.
 *
 * @param groups the number of groups by type and state
 * @param lags the lag in records by group and topic; at most {@link #MAX_LAGS} entries
 * @param unmeasured the groups whose lag is incomplete because some partition leaders did not respond, their first
 *     sweep has not finished, or their topics exceed {@link #MAX_LAGS}
 */
public record GroupStats(Map<Kind, Long> groups, List<Lag> lags, Set<String> unmeasured) {
    /** The maximum number of group and topic pairs whose lag is measured. */
    public static final int MAX_LAGS = 1000;

    public GroupStats {
        groups = Map.copyOf(groups);
        lags = List.copyOf(lags);
        unmeasured = Set.copyOf(unmeasured);
    }

    /** A group type and state, as ListGroups reports them. */
    public record Kind(String type, String state) {
        public Kind {
            Objects.requireNonNull(type);
            Objects.requireNonNull(state);
        }
    }

    /** A group's lag in a topic, summed over the partitions with a committed offset. */
    public record Lag(String group, String topic, long records) {
        public Lag {
            Objects.requireNonNull(group);
            Objects.requireNonNull(topic);
        }
    }

    /**
     * One group as read on its partition's thread.
     *
     * @param offsets all its offsets, if it has few
     * @param swept otherwise, the topics that the {@link LagSweeper} must measure
     * @param skipped whether the group has too many topics to be measured
     */
    record Counted(String groupId, Kind kind, List<Committed> offsets, List<Uuid> swept, boolean skipped) {}

    /**
     * Reads the groups of a partition and at most {@code maxOffsets} of their offsets. Runs on the partition's thread.
     * The results are complete once {@code reads} has delivered its values.
     */
    static List<Counted> count(GroupState state, ClusterImage image, int maxOffsets, OffsetReads reads) {
        List<Counted> counted = new ArrayList<>();
        long left = maxOffsets;
        int topicsLeft = MAX_LAGS;
        for (String groupId : state.groupIds()) {
            Kind kind = state.group(groupId)
                    .map(group -> new Kind(group.type().toString(), group.stateName()))
                    .orElseGet(() -> new Kind(GroupType.CLASSIC.toString(), ClassicState.EMPTY.protocolName()));
            List<Committed> offsets = new ArrayList<>();
            List<Uuid> swept = new ArrayList<>();
            GroupOffsets of = state.offsets(groupId);
            boolean indexed = of != null && of.overflow() == null;
            boolean skipped = false;
            if (indexed && of.size() <= left) {
                left -= of.size();
                for (String name : of.topics()) {
                    IndexedOffsets topic = of.of(name);
                    image.topic(topic.topicId())
                            .ifPresent(known -> offsets.add(reads.readRange(topic, known, 0, known.partitionCount())));
                }
            } else if (indexed && of.topicCount() <= topicsLeft) {
                topicsLeft -= of.topicCount();
                of.topics().forEach(name -> swept.add(of.of(name).topicId()));
            } else {
                skipped = of != null;
            }
            counted.add(new Counted(groupId, kind, offsets, swept, skipped));
        }
        return counted;
    }
}
