package io.braid.broker;

import io.braid.broker.component.Component;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.fetch.FetchHandler;
import io.braid.broker.fetch.FetchLimits;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.LeaderEpochs;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.http.cluster.RecentTraffic;
import io.braid.broker.keyread.KeyLoads;
import io.braid.broker.keyread.LastRecordSearch;
import io.braid.broker.keyread.LeaderProof;
import io.braid.broker.keyread.ReadKeysHandler;
import io.braid.broker.metrics.Metric;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.broker.mqtt.MqttServer;
import io.braid.broker.offset.DeleteRecordsHandler;
import io.braid.broker.offset.DescribeProducersHandler;
import io.braid.broker.offset.ListOffsetsHandler;
import io.braid.broker.offset.OffsetForLeaderEpochHandler;
import io.braid.broker.offset.PartitionLookup;
import io.braid.broker.produce.Appends;
import io.braid.broker.produce.ConfiguredTopicRules;
import io.braid.broker.produce.ProduceHandler;
import io.braid.broker.produce.SchemaValidator;
import io.braid.broker.quota.AlterClientQuotasHandler;
import io.braid.broker.quota.DescribeClientQuotasHandler;
import io.braid.broker.quota.QuotaAccounts;
import io.braid.broker.quota.QuotaLevel;
import io.braid.broker.quota.QuotasPageHandler;
import io.braid.broker.quota.StoredLimits;
import io.braid.broker.resource.ClientMemory;
import io.braid.broker.scan.ListMatchesHandler;
import io.braid.broker.scan.LocateOffsetsHandler;
import io.braid.broker.scan.ScanFetchHandler;
import io.braid.broker.scan.ScanService;
import io.braid.broker.view.SkippedRecords;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.TopicImage;
import io.braid.log.retention.RetentionHolds;
import io.braid.log.retention.RetentionPolicy;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.SharedBudget;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.scan.ScanApis;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.apache.kafka.common.protocol.ApiKeys;

/** Wires the requests that write and read records, their quotas, and retention. Thread-safe after construction. */
final class DataRole implements Component {
    private static final int MAX_FETCH_WAIT_MS = 5 * 60_000;
    private static final long TRAFFIC_INTERVAL_MS = 10_000;
    private static final long STORE_SCANS_INTERVAL_MS = 1_000;

    private final BrokerContext node;
    private final StoredLimits stored;
    private final QuotaAccounts quotas;
    private final Appends appends;
    private final KeyLoads loads;
    private final FetchHandler fetch;
    private final ScanService scans;
    private final ScanFetchHandler scan;
    private long publishedNs;

    private volatile CompletableFuture<?> storingScans =
            CompletableFuture.completedFuture(null); // owned by the timer thread
    private Function<IntPredicate, CompletableFuture<IntFunction<RetentionHolds>>> holds;

    DataRole(BrokerContext node, StoredLimits stored) {
        this.node = node;
        this.stored = stored;
        quotas = new QuotaAccounts(node.runtime()::nowNs, node.metrics().quotas());
        appends = new Appends(
                node.id(),
                node.shards(),
                node.metadata(),
                new ConfiguredTopicRules(node.topicSettings(), stored, MqttServer.OWNER_HEADER),
                Optional.of(new SchemaValidator(
                        node.schemas().parsed()::get,
                        node.schemas()::catchUp,
                        node.runtime()::wallMs,
                        node.metrics().requests()::onSchemaRejection)),
                node.authorizer(),
                node.pools().checkers(),
                (topic, partition, key) ->
                        LastRecordSearch.of(node.runtime(), node.pools().readers(), topic, partition, key),
                node.metrics().traffic(),
                node.clients().responses());
        fetch = new FetchHandler(
                node.id(),
                !node.config().get(NodeKeys.REPLICA_SELECTOR_CLASS).equals(NodeKeys.LEADER_SELECTOR),
                node.shards(),
                node.metadata(),
                node::hasLiveSession,
                node.pools().coldReads(),
                new FetchLimits(
                        node.config().get(NodeKeys.FETCH_MAX_BYTES),
                        node.clients().sessionSlots(),
                        node.clients().sessionHeap(),
                        MAX_FETCH_WAIT_MS,
                        node.memory().bytes(MemoryShare.FETCHED_RECORDS)),
                node.metrics().traffic(),
                node.authorizer(),
                quotas::readQuota);
        scans = new ScanService(
                node.shards(),
                node.metadata(),
                node.authorizer(),
                node.pools().coldReads(),
                fetch.limits(),
                fetch.budget(),
                node.clients().responses(),
                quotas::readQuota,
                node.metrics().traffic(),
                node.shards().expiryKeys(),
                fetch.skipped());
        scan = new ScanFetchHandler(scans);
        LeaderProof leadership = new LeaderProof(node::isRecent, node.shards()::confirmLeader);
        loads = new KeyLoads(node.id(), scans, leadership, node.topicSettings()::of);
        scans.expiryKeys().reportUnmarkedTo(fields -> fetch.skipped().report(SkippedRecords.Cause.UNVERIFIED, fields));
    }

    StoredLimits stored() {
        return stored;
    }

    QuotaAccounts quotas() {
        return quotas;
    }

    Appends appends() {
        return appends;
    }

    KeyLoads loads() {
        return loads;
    }

    FetchHandler fetch() {
        return fetch;
    }

    /** Makes a client's waiting fetch or scan respond immediately. Call on the event loop of its connection. */
    void endWait(ConnectionState client) {
        fetch.endWait(client);
        scan.endWait(client);
    }

    @Override
    public void addTo(HandlerTable.Builder table) {
        PartitionLookup lookup = new PartitionLookup(
                node.shards(), node.metadata(), node.authorizer(), node.pools().coldReads());
        table.kafka(ApiKeys.PRODUCE, new ProduceHandler(appends))
                .kafka(ApiKeys.FETCH, fetch)
                .kafka(ApiKeys.LIST_OFFSETS, new ListOffsetsHandler(lookup))
                .kafka(
                        ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                        new OffsetForLeaderEpochHandler(
                                lookup, shardId -> node.shards().confirmLeader(shardId, LeaderEpochs.MAX_WAIT_MS)))
                .kafka(ApiKeys.DESCRIBE_PRODUCERS, new DescribeProducersHandler(lookup))
                .kafka(
                        ApiKeys.DELETE_RECORDS,
                        new DeleteRecordsHandler(node.runtime(), lookup, node.topicSettings()::of));
        table.vendor(ScanApis.api(ScanApis.SCAN_FETCH), scan)
                .vendor(ScanApis.api(ScanApis.LOCATE_OFFSETS), new LocateOffsetsHandler(scans))
                .vendor(ScanApis.api(ScanApis.LIST_MATCHES), new ListMatchesHandler(scans));
        table.vendor(KeyApis.api(KeyApis.READ_KEYS), new ReadKeysHandler(scans, loads));
        table.kafka(ApiKeys.DESCRIBE_CLIENT_QUOTAS, new DescribeClientQuotasHandler(node.metadata()))
                .vendor(
                        PageApis.api(PageApis.QUOTAS),
                        new QuotasPageHandler(node.metadata(), node.pools().background()))
                .kafka(ApiKeys.ALTER_CLIENT_QUOTAS, new AlterClientQuotasHandler(node.metadata()));
    }

    @Override
    public void monitor(Scheduler scheduler) {
        NodeMetrics metrics = node.metrics();
        metrics.bind(Metric.PURGATORY, () -> (long) fetch.waiting() + scan.waiting(), "fetch");
        metrics.bind(Metric.PURGATORY, appends::waiting, "produce");
        metrics.bind(Metric.FETCH_BYTES_HELD, fetch::heldBytes);
        metrics.bind(Metric.FETCH_SESSIONS, fetch::sessions);
        ClientMemory clients = node.clients();
        metrics.bind(Metric.FETCH_SESSION_BYTES, clients.sessionHeap()::used);
        for (SharedBudget budget : List.of(clients.sessionSlots(), clients.sessionHeap())) {
            metrics.bind(
                    Metric.FETCH_SESSIONS_REJECTED, () -> fetch.rejections().count(budget), budget.setting());
        }
        for (SkippedRecords.Cause cause : SkippedRecords.Cause.values()) {
            metrics.bind(Metric.FETCH_INCOMPLETE, () -> fetch.skipped().count(cause), cause.label());
        }
        publishedNs = node.runtime().nowNs();
        scheduler.every(TRAFFIC_INTERVAL_MS, this::publishTraffic);
        scheduler.every(
                RecentTraffic.STEP_MS,
                () -> node.metrics().history().sample(node.runtime().wallMs()));
    }

    @Override
    public void schedule(Scheduler scheduler) {
        new RetentionSchedule(
                        node.runtime(), this::retain, node.metadata()::image, node.topicSettings(), scans.expiryKeys())
                .start(scheduler, node.config().get(NodeKeys.RETENTION_CHECK_INTERVAL_MS));
        scheduler.every(STORE_SCANS_INTERVAL_MS, this::storeScans);
    }

    /** Sets the source of the records that retention must spare, by shard id. Call it before {@link #schedule}. */
    void holdRecordsFor(Function<IntPredicate, CompletableFuture<IntFunction<RetentionHolds>>> readers) {
        holds = readers;
    }

    private void retain(RetentionPolicy policy, IntPredicate selected) {
        var unused = holds.apply(selected).thenAccept(byShard -> node.shards().retain(policy, selected, byShard));
    }

    private void storeScans() {
        if (storingScans.isDone()) {
            scans.expiryKeys()
                    .toStore(node.metadata().image(), node.runtime().wallMs())
                    .ifPresent(command -> storingScans = node.metadata().submit(command));
        }
    }

    /** Publishes the traffic since the previous call. */
    private void publishTraffic() {
        long nowNs = node.runtime().nowNs();
        node.metrics()
                .traffic()
                .publish(
                        nowNs - publishedNs,
                        id -> node.metadata().image().topic(id).map(TopicImage::name));
        node.metrics()
                .quotas()
                .publish(nowNs - publishedNs, QuotaLevel.of(node.metadata().image(), stored.stored()));
        publishedNs = nowNs;
    }

    @Override
    public void onImage(ClusterImage image, Optional<ImageChanges> changes) {
        quotas.onImage(image, changes);
    }
}
