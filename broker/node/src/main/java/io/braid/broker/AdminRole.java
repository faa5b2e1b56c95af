package io.braid.broker;

import io.braid.broker.access.Authorizer;
import io.braid.broker.admin.AdminHandlers;
import io.braid.broker.admin.InitProducerIdHandler;
import io.braid.broker.archive.erasure.ErasureService;
import io.braid.broker.archive.online.RestoreIssues;
import io.braid.broker.audit.ChangeAudit;
import io.braid.broker.component.Component;
import io.braid.broker.delegation.TokenHandlers;
import io.braid.broker.handler.GatewayView;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.metadata.DirectBrokersHandler;
import io.braid.broker.metadata.WatchHandler;
import io.braid.broker.metrics.HealthChecks;
import io.braid.broker.metrics.Metric;
import io.braid.broker.metrics.SecurityGaps;
import io.braid.broker.mirror.feed.FeedHandlers;
import io.braid.broker.move.MoveEnvironment;
import io.braid.broker.operate.DescribeBalancerHandler;
import io.braid.broker.operate.OperatorHandlers;
import io.braid.broker.operate.VoterChanges;
import io.braid.broker.operator.CertificateIssues;
import io.braid.broker.operator.HealthIssue;
import io.braid.broker.operator.ViewIssues;
import io.braid.broker.quota.QuotaAccounts;
import io.braid.broker.resource.LogDisks;
import io.braid.broker.shard.ConditionalDeletions;
import io.braid.broker.shard.ShardChanges;
import io.braid.broker.topic.LogDirs;
import io.braid.broker.transaction.api.CoordinatedProducers;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.watch.WatchApi;
import java.util.List;
import java.util.stream.Stream;

/** Wires the requests that describe, watch and change the cluster. Thread-safe after construction. */
final class AdminRole implements Component {
    private final BrokerContext node;
    private final CoordinatorRole coordinators;
    private final QuotaAccounts quotas;
    private final MoveEnvironment moves;
    private final RecoveryRole recovery;
    private final HealthChecks health;
    private final WatchHandler watch;

    AdminRole(
            BrokerContext node,
            CoordinatorRole coordinators,
            QuotaAccounts quotas,
            MoveEnvironment moves,
            RecoveryRole recovery) {
        this.node = node;
        this.coordinators = coordinators;
        this.quotas = quotas;
        this.moves = moves;
        this.recovery = recovery;
        health = node.metrics().healthChecks(node.id(), coordinators.memory()::isNearlyFull);
        watch = new WatchHandler(
                node.metadata(), node.authorizer(), node.pools().background(), GatewayView.of(node.config()));
    }

    @Override
    public void addTo(HandlerTable.Builder table) {
        SessionMetadata metadata = node.metadata();
        Authorizer authorizer = node.authorizer();
        LogDirs logDirs =
                new ShardLogDirs(node.logs(), node.shards(), node.pools().readers());
        new AdminHandlers(
                        node.config(),
                        metadata,
                        node.shards()::acceptsWrites,
                        authorizer,
                        logDirs,
                        new ConditionalDeletions(node.shards(), metadata::image, metadata::submit)::delete,
                        metadata::quorum,
                        new InitProducerIdHandler(
                                authorizer,
                                coordinators.producerIds(),
                                new CoordinatedProducers(
                                        coordinators.transactions().coordinator(), ChangeAudit::writeForcedAbort)),
                        node.pools().background())
                .addTo(table);
        coordinators.addStreamsTo(table, quotas);
        new OperatorHandlers(
                        node.id(),
                        metadata,
                        authorizer,
                        AdminHandlers.poolPolicy(node.config()),
                        node.shards()::statuses,
                        moves::send,
                        (image, topic) -> node.topicSettings().of(image, topic).acksAll(),
                        metadata::quorum,
                        () -> Stream.of(
                                        health.issues(),
                                        recovery.issues(),
                                        controllerCertificates(),
                                        new SecurityGaps(node.config(), metadata::image, node.runtime()::wallMs)
                                                .issues(),
                                        ViewIssues.of(metadata.image()),
                                        ErasureService.issues(metadata.image()),
                                        RestoreIssues.of(metadata.image(), node.id()))
                                .flatMap(List::stream)
                                .toList(),
                        new LogDisks(node.logs())::fullestPercent,
                        GatewayView.of(node.config()).listeners(),
                        node.pools().background())
                .addTo(table);
        new VoterChanges(metadata, metadata::alterQuorum).addTo(table);
        new DescribeBalancerHandler(authorizer, metadata::describeBalancer).addTo(table);
        new TokenHandlers(node.values(), metadata, authorizer, node.pools().background()).addTo(table);
        addWatchesTo(table);
    }

    private void addWatchesTo(HandlerTable.Builder table) {
        SessionMetadata metadata = node.metadata();
        Authorizer authorizer = node.authorizer();
        table.vendor(WatchApi.api(WatchApi.KEY), watch);
        table.vendor(
                WatchApi.api(WatchApi.DIRECT_KEY),
                new DirectBrokersHandler(metadata, authorizer, DirectBrokersHandler.listeners(node.config())));
        new FeedHandlers(
                        node.config(),
                        metadata,
                        node::hasLiveSession,
                        watch.history(),
                        authorizer,
                        new ShardChanges(node.shards()),
                        coordinators.groups(),
                        node.heap().loan(MemoryShare.CHANGE_JOURNALS),
                        node.pools().background(),
                        node.pools().readers())
                .addTo(table);
    }

    @Override
    public void monitor(Scheduler scheduler) {
        node.metrics().bind(Metric.PURGATORY, watch::waiting, "watch");
        new ClusterGauges(node.id(), node.metadata()::image).bind(node.metrics());
        scheduler.every(HealthChecks.SAMPLE_INTERVAL_MS, health::sample);
    }

    private List<HealthIssue> controllerCertificates() {
        long nowMs = node.runtime().wallMs();
        return node.metadata().session().certificateExpiryMs().entrySet().stream()
                .flatMap(one ->
                        CertificateIssues.of(
                                "controller " + one.getKey(), "a certificate", (one.getValue() - nowMs) / 1000)
                                .stream())
                .toList();
    }

    /** Ends all metadata watches. */
    @Override
    public void close() {
        watch.stop();
    }
}
