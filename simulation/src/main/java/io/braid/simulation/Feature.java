package io.braid.simulation;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;

/** The features that a run combines: all of them by default. To add one, write a {@link Workload} and list it here. */
public enum Feature {
    TRANSACTIONS(TransactionWorkload::new),
    /** Has an effect only together with {@link #TRANSACTIONS}. */
    OFFSETS(OffsetWorkload::new),
    TOPICS(TopicWorkload::new),
    /** Has an effect only together with {@link #TOPICS}. */
    EMPTY_TOPICS(EmptyTopicWorkload::new),
    RETENTION(RetentionWorkload::new),
    COMPACTION(CompactionWorkload::new),
    VIEWS(ViewWorkload::new),
    CONDITIONS(ConditionWorkload::new),
    GATEWAYS(GatewayWorkload::new),
    STREAMS(StreamsWorkload::new),
    TOKENS(TokenWorkload::new),
    MIRRORING(MirrorWorkload::new),
    QUEUES(QueueWorkload::new),
    ARCHIVE(ArchiveWorkload::new),
    MOVES(MoveWorkload::new),
    CLOCK_JUMPS(ClockJumps::new);

    @SuppressWarnings("ImmutableEnumChecker") // Constructor references have no state.
    private final Function<SimCluster, Workload> workload;

    Feature(Function<SimCluster, Workload> workload) {
        this.workload = workload;
    }

    public static Set<Feature> all() {
        return EnumSet.allOf(Feature.class);
    }

    /** Returns the name on the command line. */
    public String option() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Workload workload(SimCluster cluster) {
        return workload.apply(cluster);
    }
}
