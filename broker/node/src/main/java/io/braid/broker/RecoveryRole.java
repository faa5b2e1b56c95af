package io.braid.broker;

import io.braid.broker.component.Component;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.metrics.Metric;
import io.braid.broker.operator.Alert;
import io.braid.broker.operator.HealthIssue;
import io.braid.broker.operator.SimilarIssues;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.replication.ShardRecovery;
import io.braid.broker.shard.ShardReplication;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Wires the recovery of shards that have lost a log, and reports what needs an operator. Thread-safe after construction. */
final class RecoveryRole implements Component {
    private final BrokerContext node;
    private final ShardReplication shards;
    private final ShardRecovery recovery;

    RecoveryRole(BrokerContext node) {
        this.node = node;
        shards = node.shards().replication();
        recovery = new ShardRecovery(
                node.id(), node.metadata(), shards, node.peers(), node.pools().readers());
        LongAdder unverified = node.metrics().unverifiedLogs();
        node.metrics().bind(Metric.MISSING_LOG_ELECTIONS, () -> recovery.missingLogElections() + unverified.sum());
        node.metrics().bind(Metric.REPLICAS_REFUSING, () -> shards.refusing().size());
    }

    @Override
    public void addTo(PeerHandlers handlers) {
        recovery.addTo(handlers);
    }

    @Override
    public void schedule(Scheduler scheduler) {
        recovery.schedule(scheduler);
    }

    List<HealthIssue> issues() {
        List<HealthIssue> refusals = shards.refusing().stream()
                .map(id -> Alert.LEADER_LACKS_RECORDS.issue(
                        "shard " + id,
                        "broker " + node.id()
                                + " has committed records that the leader lacks, so it keeps its log and does not follow",
                        "compare the logs with braid shards replicas " + id
                                + ", and choose one with braid shards elect " + id + " --unclean --replica BROKER"))
                .toList();
        return Stream.of(recovery.issues(), SimilarIssues.first(refusals))
                .flatMap(List::stream)
                .toList();
    }
}
