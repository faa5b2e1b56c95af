package io.braid.perf.scaling;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.FixedSchedule;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;

/**
 * Kills one or two of three nodes while some partitions are under a steady load and many others are idle. Measures the
 * write pause of each loaded partition and, if the nodes are restarted, their recovery time. Owned by one thread.
 */
final class FailoverRun {
    private static final int REPLICAS = 3;
    private static final int BATCH_BYTES = 4096;
    private static final long BUFFER_BYTES = 256L << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Kafka's producer leaves a silent broker only when a request times out, by default after 30 s. */
    private static final Map<String, String> SHORT_TIMEOUT = Map.of("request.timeout.ms", "1000");

    private static final int VALUE_BYTES = 100;
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The parameters of a run.
     *
     * @param loaded the number of partitions under load
     * @param rate the total records per second
     * @param beforeSeconds the load duration before the kill
     * @param afterSeconds the load duration after the kill
     * @param kills the number of nodes killed together
     * @param downSeconds the delay before the restart, or 0 for no restart
     * @param silent whether to suspend the nodes instead of killing them
     */
    record Plan(
            int loaded,
            int rate,
            int beforeSeconds,
            int afterSeconds,
            int perTopic,
            int kills,
            boolean killsController,
            int downSeconds,
            boolean silent) {}

    private final LocalCluster nodes;
    private final ClientKind client;
    private final Plan plan;
    private final Consumer<String> progress;

    /** Requires three running nodes without topics. */
    FailoverRun(LocalCluster nodes, ClientKind client, Plan plan, Consumer<String> progress) {
        this.nodes = nodes;
        this.client = client;
        this.plan = plan;
        this.progress = progress;
    }

    /**
     * Creates the topics, runs the load, kills the nodes and adds the results to the line.
     *
     * @param partitions the number of idle partitions, which may be 0
     */
    Void run(int partitions, ResultLine line) throws Exception {
        LoadTopics topic = new LoadTopics("failover", plan.loaded(), plan.loaded(), REPLICAS);
        try (Admin admin = nodes.brokers().admin()) {
            if (partitions > 0) {
                LoadTopics idle = new LoadTopics("idle", partitions, plan.perTopic(), REPLICAS);
                idle.create(admin, created -> progress.accept(created + " partitions created"));
                Probe.run(nodes.bootstrap(), List.of(idle), 100, TIMEOUT, new Random(1));
            }
            topic.createReady(admin, Brokers.at(nodes.bootstrap()));
            Map<Integer, Integer> leaders = new HashMap<>();
            AdminCalls.partitions(admin, topic.topic(0))
                    .forEach(info -> leaders.put(info.partition(), info.leader().id()));
            int controller = AdminCalls.activeController(admin);
            int victim = plan.killsController() ? controller : victim(leaders, controller);
            line.put("loadedPartitions", plan.loaded())
                    .put("replicas", REPLICAS)
                    .put("rate", plan.rate())
                    .put(
                            "victimLed",
                            leaders.values().stream().filter(id -> id == victim).count())
                    .put("silent", plan.silent())
                    .put("victimIsController", victim == controller);
            long records = MetadataProbe.logEnd(admin);
            load(topic, leaders, victims(victim, nodes.size(), plan.kills()), line);
            if (plan.downSeconds() > 0) {
                line.put("metadataRecords", MetadataProbe.logEnd(admin) - records);
            }
        }
        return null;
    }

    /** Returns {@code count} consecutive node ids starting at {@code first}, wrapping around. */
    static List<Integer> victims(int first, int nodes, int count) {
        return IntStream.range(0, count)
                .map(i -> (first - 1 + i) % nodes + 1)
                .boxed()
                .toList();
    }

    /**
     * Returns the node that leads the most partitions. Skips the active controller, whose failure would be a different
     * experiment.
     */
    static int victim(Map<Integer, Integer> leaders, int controller) {
        Map<Integer, Integer> led = new HashMap<>();
        leaders.values().forEach(id -> led.merge(id, 1, Integer::sum));
        return led.entrySet().stream()
                .filter(one -> one.getKey() != controller)
                .max(Map.Entry.<Integer, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .orElseThrow(() -> new IllegalStateException("the active controller leads all partitions"))
                .getKey();
    }

    private void load(LoadTopics topic, Map<Integer, Integer> leaders, List<Integer> victims, ResultLine line)
            throws InterruptedException, IOException {
        AckGaps gaps = new AckGaps(plan.loaded());
        FirstWrites writes = new FirstWrites(plan.loaded());
        LatencyRecorder steady = new LatencyRecorder();
        AtomicLong failed = new AtomicLong();
        byte[] value = new byte[VALUE_BYTES];
        long sent = 0;
        long endNs;
        try (Outage outage = new Outage(nodes, victims);
                LoadProducer producer = client.producer(settings())) {
            FixedSchedule schedule = new FixedSchedule(System.nanoTime(), plan.rate());
            long killNs = schedule.startNs() + plan.beforeSeconds() * SECOND_NS;
            long steadyNs = schedule.startNs() + plan.beforeSeconds() * SECOND_NS / 2;
            endNs = killNs + plan.afterSeconds() * SECOND_NS;
            long backNs = plan.downSeconds() > 0 ? killNs + plan.downSeconds() * SECOND_NS : Long.MAX_VALUE;
            boolean killed = false;
            boolean back = false;
            for (long dueNs = schedule.await(0); dueNs - endNs < 0; dueNs = schedule.await(++sent)) {
                if (!killed && dueNs - killNs >= 0) {
                    gaps.countFrom(System.nanoTime());
                    outage.begin(plan.silent());
                    killed = true;
                    progress.accept((plan.silent() ? "suspended nodes " : "killed nodes ") + victims);
                }
                if (!back && backNs != Long.MAX_VALUE && dueNs - backNs >= 0) {
                    outage.end(TIMEOUT);
                    writes.begin();
                    back = true;
                    progress.accept("restarted the killed nodes");
                }
                int partition = (int) (sent % plan.loaded());
                long due = dueNs;
                boolean counts = !killed && dueNs - steadyNs >= 0;
                producer.send(topic.topicOf(partition), topic.partitionOf(partition), value, (offset, failure) -> {
                    if (failure != null) {
                        failed.incrementAndGet();
                        return;
                    }
                    long nowNs = System.nanoTime();
                    gaps.onAck(partition, nowNs);
                    writes.onAck(partition, nowNs);
                    if (counts) {
                        steady.record(nowNs - due);
                    }
                });
            }
            endNs = System.nanoTime();
            report(gaps.longestMs(endNs), leaders, victims, line);
            if (back) {
                outage.report(writes, line);
            }
            producer.flush();
        }
        line.put("sent", sent).put("acknowledged", gaps.acknowledged()).put("failed", failed.get());
        steady.putInto(line, "steady");
    }

    private ProducerSettings settings() {
        return new ProducerSettings(
                Brokers.at(nodes.bootstrap()),
                "braid-perf-failover",
                BATCH_BYTES,
                5,
                "none",
                BUFFER_BYTES,
                "all",
                TIMEOUT,
                TIMEOUT,
                plan.silent() && client == ClientKind.KAFKA ? SHORT_TIMEOUT : Map.of());
    }

    private static void report(double[] gapMs, Map<Integer, Integer> leaders, List<Integer> victims, ResultLine line) {
        List<Double> lost = new ArrayList<>();
        List<Double> others = new ArrayList<>();
        for (int partition = 0; partition < gapMs.length; partition++) {
            (victims.contains(leaders.get(partition)) ? lost : others).add(gapMs[partition]);
        }
        put(line, "lost", lost);
        put(line, "other", others);
    }

    private static void put(ResultLine line, String name, List<Double> gaps) {
        double[] sorted =
                gaps.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        line.put(name + "GapMedianMs", sorted.length == 0 ? Double.NaN : sorted[sorted.length / 2])
                .put(name + "GapMinMs", Arrays.stream(sorted).min().orElse(Double.NaN))
                .put(name + "GapMaxMs", Arrays.stream(sorted).max().orElse(Double.NaN));
    }
}
