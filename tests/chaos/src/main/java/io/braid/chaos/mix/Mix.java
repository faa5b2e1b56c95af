package io.braid.chaos.mix;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Value;
import io.braid.chaos.load.Clients;
import io.braid.chaos.load.Workload;
import io.braid.chaos.mix.MixWorkload.Route;
import io.braid.chaos.mix.SeekingReader.Style;
import io.braid.perf.measure.Brokers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;

/** Runs the workloads of the feature mix. A new feature adds its {@link MixWorkload} to {@link #workloads}. Used by one thread. */
public final class Mix implements AutoCloseable {
    /** Prefix of the topics that are created and deleted throughout a run. */
    public static final String TRANSIENT_PREFIX = MixTopics.PREFIX;

    /** The partition counts of the movable topics that a view covers. Expiring records stay in the view's first partitions, where readers check them in time. */
    public static final SortedMap<String, Integer> VIEWED_TOPICS = Collections.unmodifiableSortedMap(new TreeMap<>(
            Map.of(MixTopics.JOBS, MixTopics.JOBS_PARTITIONS, MixTopics.KEPT_LOG, MixTopics.KEPT_PARTITIONS)));

    /** Like {@link #VIEWED_TOPICS}, for the topics outside the views. */
    public static final Map<String, Integer> OTHER_TOPICS = Map.of(MixTopics.TABLE, MixTopics.TABLE_PARTITIONS);

    /** Makes retention, compaction, segment merges and share group rebalances run many times in a short run. */
    public static final Map<String, String> NODE_SETTINGS = Map.of(
            "log.retention.check.interval.ms",
            "300",
            "log.cleaner.backoff.ms",
            "2000",
            "log.rewrite.interval.ms",
            "5000",
            "group.share.min.heartbeat.interval.ms",
            "500",
            "group.share.heartbeat.interval.ms",
            "500",
            "group.share.min.session.timeout.ms",
            "4000",
            "group.share.session.timeout.ms",
            "4000");

    private static final String COMMITTED = "read_committed";
    private static final String UNCOMMITTED = "read_uncommitted";

    /** Distinguishes the values of the mix from the other values in a history. */
    private static final int PRODUCER_NUMBER = 61_000;

    /** A producer re-creates the deleted topics whose metadata it still requests. */
    private static final Map<String, Object> PRODUCER_SETTINGS = Map.of("metadata.max.idle.ms", 5_000);

    private final Route direct;
    private final Route gateway;
    private final List<QueueGroup> queues;
    private List<MixWorkload> running = List.of();
    private int viewPartitions;

    /** Creates no topics yet. Half of the clients connect to the gateways. */
    public Mix(Brokers brokers, Brokers gateways, HistoryFile history, long seed) {
        Clients clients = new Clients(brokers, history, PRODUCER_SETTINGS);
        Admin admin = Admin.create(
                clients.settings("mix-admin", Map.of("request.timeout.ms", 5_000, "default.api.timeout.ms", 10_000)));
        AtomicInteger sequence = new AtomicInteger();
        direct = new Route(
                clients, admin, () -> Value.of(PRODUCER_NUMBER, sequence.getAndIncrement()), new Random(seed));
        gateway = new Route(new Clients(gateways, history, PRODUCER_SETTINGS), admin, direct.values(), direct.seeds());
        List<String> topics = List.of(MixTopics.JOBS, MixTopics.KEPT_LOG, MixTopics.EXPIRING_LOG);
        this.queues = List.of(
                new QueueGroup(direct, "topic-queue", topics, topics),
                new QueueGroup(direct, "view-queue", List.of(MixTopics.ALL_VIEW), List.of(MixTopics.PREFIX)));
    }

    private List<MixWorkload> workloads(boolean transactions, boolean delaysIgnored) {
        List<MixWorkload> all = new ArrayList<>();
        if (transactions) {
            all.add(new Transactions(direct, "txn-1"));
            all.add(new Transactions(gateway, "txn-2"));
        }
        all.addAll(List.of(
                new NewTopics(direct, "orders"),
                new ConditionalAppends(direct, "ledger", gateway),
                new SeekingReader(gateway, "seeker-1", new Style(MixTopics.ALL_VIEW, COMMITTED, 16_000, 4_000)),
                new SeekingReader(
                        direct, "seeker-2", new Style(MixTopics.ALL_VIEW, UNCOMMITTED, RecordWrite.LARGE_BYTES, 4_000)),
                new SeekingReader(direct, "seeker-3", new Style(MixTopics.EXPIRING_VIEW, COMMITTED, 16_000, 20)),
                new SeekingReader(gateway, "seeker-4", new Style(MixTopics.TABLE, COMMITTED, 4_000, 2_000)),
                new Jobs(direct, "jobs", delaysIgnored)));
        for (QueueGroup group : queues) {
            all.add(new QueueWorker(direct, group.name + "-direct", group));
            all.add(new QueueWorker(gateway, group.name + "-gateway", group));
        }
        return all;
    }

    /**
     * Creates the topics, views and prefix configuration rules, and starts the workloads.
     *
     * @param queueSettings overrides the settings of the share groups
     */
    public void start(boolean transactions, Map<String, String> queueSettings) {
        // A leader that knows the topics then also knows these settings.
        queues.forEach(group -> group.create(queueSettings));
        MixTopics.create(direct.admin());
        viewPartitions = MixTopics.partitionCount(direct.admin(), MixTopics.ALL_VIEW);
        boolean delaysIgnored = "false".equals(queueSettings.get("share.delay.enable"));
        running = workloads(transactions, delaysIgnored);
        running.forEach(Workload::start);
    }

    /** Asks the workloads to stop after their current operations. */
    public void stop() {
        running.forEach(Workload::stop);
    }

    /** Waits for the workloads, then reads everything once more. Call it after all faults are healed. */
    public void readAll(Duration timeout) {
        stop();
        for (Workload workload : running) {
            if (!workload.join(timeout)) {
                direct.clients().history().stuck(workload.name, "the workload did not finish");
            }
        }
        new FinalRead(direct, viewPartitions, timeout).run(running);
    }

    @Override
    public void close() {
        stop();
        direct.admin().close(Duration.ZERO);
    }
}
