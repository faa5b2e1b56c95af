package io.braid.simulation.run;

import io.braid.simulation.archive.ArchiveWorkload;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.coordinators.GroupWorkload;
import io.braid.simulation.coordinators.OffsetWorkload;
import io.braid.simulation.coordinators.StreamsWorkload;
import io.braid.simulation.coordinators.TokenWorkload;
import io.braid.simulation.coordinators.TransactionWorkload;
import io.braid.simulation.faults.ClockJumps;
import io.braid.simulation.faults.DiskFaults;
import io.braid.simulation.mirror.MirrorWorkload;
import io.braid.simulation.operators.OperatorWorkload;
import io.braid.simulation.queues.QueueWorkload;
import io.braid.simulation.records.ConditionWorkload;
import io.braid.simulation.records.GatewayWorkload;
import io.braid.simulation.records.SchemaWorkload;
import io.braid.simulation.replication.ColdStateWorkload;
import io.braid.simulation.replication.PlacementWorkload;
import io.braid.simulation.replication.UncleanElections;
import io.braid.simulation.topics.BalancerWorkload;
import io.braid.simulation.topics.CompactionWorkload;
import io.braid.simulation.topics.EmptyTopicWorkload;
import io.braid.simulation.topics.MoveWorkload;
import io.braid.simulation.topics.RetentionWorkload;
import io.braid.simulation.topics.TopicWorkload;
import io.braid.simulation.views.ViewWorkload;
import java.util.Locale;
import java.util.function.Function;

/** The features that a run combines, in the order in which they start. To add one, write a {@link Workload} and list it here. */
public enum Feature {
    RETENTION(RetentionWorkload::new),
    COMPACTION(CompactionWorkload::new),
    MOVES(MoveWorkload::new),
    VIEWS(ViewWorkload::new),
    TOPICS(TopicWorkload::new),
    EMPTY_TOPICS(EmptyTopicWorkload::new),
    BALANCER(BalancerWorkload::new),
    COLD_STATE(ColdStateWorkload::new),
    PLACEMENT(PlacementWorkload::new),
    UNCLEAN_ELECTIONS(UncleanElections::new),
    DISKS(DiskFaults::new),
    CLOCK_JUMPS(ClockJumps::new),
    QUEUES(QueueWorkload::new),
    MIRRORING(MirrorWorkload::new),
    ARCHIVE(ArchiveWorkload::new),
    TRANSACTIONS(TransactionWorkload::new),
    OFFSETS(OffsetWorkload::new),
    GROUPS(GroupWorkload::new),
    STREAMS(StreamsWorkload::new),
    TOKENS(TokenWorkload::new),
    CONDITIONS(ConditionWorkload::new),
    GATEWAYS(GatewayWorkload::new),
    OPERATORS(OperatorWorkload::new),
    SCHEMAS(SchemaWorkload::new),
    ;

    @SuppressWarnings("ImmutableEnumChecker") // Constructor references have no state.
    final Function<Cluster, Workload> workload;

    Feature(Function<Cluster, Workload> workload) {
        this.workload = workload;
    }

    /** Returns the name on the command line. */
    public String option() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
