package io.braid.chaos.mix;

import static io.braid.chaos.mix.MixClients.Route.DIRECT;
import static io.braid.chaos.mix.MixClients.Route.GATEWAY;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.chaos.mix.SeekingReader.Style;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;

/** Runs the workloads of the feature mix. A new feature adds its {@link Workload} to {@link #workloads}. Used by one thread. */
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

    private final MixClients clients;
    private final List<QueueGroup> queues;
    private final List<Workload> running = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private int viewPartitions;

    /**
     * Creates no topics yet.
     *
     * @param direct the bootstrap addresses for half of the clients
     * @param gateways the bootstrap addresses for the other half
     */
    public Mix(String direct, String gateways, HistoryFile history) {
        this.clients = new MixClients(direct, gateways, history);
        List<String> topics = List.of(MixTopics.JOBS, MixTopics.KEPT_LOG, MixTopics.EXPIRING_LOG);
        this.queues = List.of(
                new QueueGroup(clients, "topic-queue", topics, topics),
                new QueueGroup(clients, "view-queue", List.of(MixTopics.ALL_VIEW), List.of(MixTopics.PREFIX)));
    }

    private List<Workload> workloads(Random seeds, boolean transactions, boolean delaysIgnored) {
        List<Workload> all = new ArrayList<>();
        if (transactions) {
            all.add(new Transactions(clients, "txn-1", DIRECT, new Random(seeds.nextLong())));
            all.add(new Transactions(clients, "txn-2", GATEWAY, new Random(seeds.nextLong())));
        }
        all.add(new NewTopics(clients, "orders", DIRECT, new Random(seeds.nextLong())));
        all.add(new ConditionalAppends(clients, "ledger", new Random(seeds.nextLong())));
        List<Style> readers = List.of(
                new Style(MixTopics.ALL_VIEW, COMMITTED, GATEWAY, 16_000, 4_000),
                new Style(MixTopics.ALL_VIEW, UNCOMMITTED, DIRECT, RecordWrite.LARGE_BYTES, 4_000),
                new Style(MixTopics.EXPIRING_VIEW, COMMITTED, DIRECT, 16_000, 20),
                new Style(MixTopics.TABLE, COMMITTED, GATEWAY, 4_000, 2_000));
        for (int i = 0; i < readers.size(); i++) {
            all.add(new SeekingReader(clients, "seeker-" + (i + 1), readers.get(i), new Random(seeds.nextLong())));
        }
        all.add(new Jobs(clients, new Random(seeds.nextLong()), delaysIgnored));
        for (QueueGroup group : queues) {
            all.add(new QueueWorker(clients, group, DIRECT, new Random(seeds.nextLong())));
            all.add(new QueueWorker(clients, group, GATEWAY, new Random(seeds.nextLong())));
        }
        return all;
    }

    /**
     * Creates the topics, views and prefix configuration rules, and starts the workloads.
     *
     * @param queueSettings overrides the settings of the share groups
     */
    public void start(long seed, boolean transactions, Map<String, String> queueSettings) throws InterruptedException {
        for (QueueGroup group : queues) {
            group.create(queueSettings); // A leader that knows the topics then also knows these settings.
        }
        MixTopics.create(clients.admin());
        viewPartitions = MixTopics.partitionCount(clients.admin(), MixTopics.ALL_VIEW);
        boolean delaysIgnored = "false".equals(queueSettings.get("share.delay.enable"));
        for (Workload workload : workloads(new Random(seed), transactions, delaysIgnored)) {
            Thread thread = new Thread(() -> keepRunning(workload), "chaos-" + workload.name());
            thread.setDaemon(true);
            thread.start();
            running.add(workload);
            threads.add(thread);
        }
    }

    private void keepRunning(Workload workload) {
        try {
            while (!clients.stopping()) {
                try {
                    workload.run();
                } catch (KafkaException | IllegalStateException e) {
                    // A transactional producer reports some of its failures as an illegal state.
                    clients.error(workload.name(), e);
                    Thread.sleep(200);
                }
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            clients.history().note(Op.Note.Kind.STUCK, workload.name(), "the workload failed: " + e);
        }
    }

    /** Asks the workloads to stop after their current operations. */
    public void stop() {
        clients.stop();
    }

    /** Waits for the workloads, then reads everything once more. Call it after all faults are healed. */
    public void readAll(Duration timeout) throws InterruptedException {
        stop();
        for (Thread thread : threads) {
            thread.join(timeout.toMillis());
            if (thread.isAlive()) {
                clients.history().note(Op.Note.Kind.STUCK, thread.getName(), "the workload did not finish");
            }
        }
        new FinalRead(clients, viewPartitions, timeout).run(running);
    }

    @Override
    public void close() {
        clients.close();
    }
}
