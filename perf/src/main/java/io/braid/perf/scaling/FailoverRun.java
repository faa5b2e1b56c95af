package io.braid.perf.scaling;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Sample;
import io.braid.perf.measure.load.Acknowledgments;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.LoadProducer;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.PartitionReadiness;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.measure.load.SteadyLoad;
import io.braid.perf.nodes.Testbed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;

/**
 * Kills one or two of three nodes while some partitions are under a steady load and many others are idle. Measures the
 * write pause of each loaded partition and, if the nodes are restarted, their recovery time. Owned by one thread.
 */
record FailoverRun(Testbed nodes, FailoverOptions plan, Consumer<String> progress) {
    private static final int REPLICAS = 3;
    private static final int BATCH_BYTES = 4096;
    private static final long BUFFER_BYTES = 256L << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Kafka's producer leaves a silent broker only when a request times out, by default after 30 s. */
    private static final Map<String, String> SHORT_TIMEOUT = Map.of("request.timeout.ms", "1000");

    private static final int VALUE_BYTES = 100;

    /**
     * Creates the topics, runs the load, kills the nodes and adds the results to the line.
     *
     * @param partitions the number of idle partitions, which may be 0
     */
    void run(int partitions, int perTopic, ResultLine line) throws Exception {
        LoadTopics topic = new LoadTopics("failover", plan.loaded, plan.loaded, REPLICAS);
        Admin admin = nodes.adminClient();
        if (partitions > 0) {
            LoadTopics idle = new LoadTopics("idle", partitions, perTopic, REPLICAS);
            idle.create(admin, Map.of(), created -> progress.accept(created + " partitions created"));
            PartitionReadiness.probe(nodes.brokers(), List.of(idle), 100, TIMEOUT, new Random(1));
        }
        topic.createReady(admin, nodes.brokers());
        Map<Integer, Integer> leaders = new HashMap<>();
        AdminCalls.partitions(admin, topic.topic(0))
                .forEach(info -> leaders.put(info.partition(), info.leader().id()));
        int controller = AdminCalls.activeController(admin);
        int victim = plan.killsController ? controller : victim(leaders, controller);
        long victimLed = Collections.frequency(leaders.values(), victim);
        line.put("loadedPartitions", plan.loaded)
                .put("replicas", REPLICAS)
                .put("rate", plan.rate)
                .put("victimLed", victimLed)
                .put("silent", plan.silent)
                .put("victimIsController", victim == controller);
        long records = MetadataProbe.logEnd(admin);
        load(topic, leaders, victims(victim, nodes.size(), plan.kills), line);
        if (plan.downSeconds > 0) {
            line.put("metadataRecords", MetadataProbe.logEnd(admin) - records);
        }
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
        Comparator<Integer> byPartitions = Comparator.comparingInt(id -> Collections.frequency(leaders.values(), id));
        return leaders.values().stream()
                .filter(id -> id != controller)
                .max(byPartitions.thenComparing(id -> id))
                .orElseThrow(() -> new IllegalStateException("the active controller leads all partitions"));
    }

    private void load(LoadTopics topic, Map<Integer, Integer> leaders, List<Integer> victims, ResultLine line)
            throws InterruptedException, IOException {
        ProducerSettings settings = ProducerSettings.of(nodes.brokers())
                .with("client.id", "braid-perf-failover")
                .with("batch.size", BATCH_BYTES)
                .with("buffer.memory", BUFFER_BYTES)
                .with(plan.silent ? SHORT_TIMEOUT : Map.of())
                .withTimeouts(TIMEOUT);
        Driver restarts = new Driver();
        try (LoadProducer producer = ClientKind.parse(plan.client).producer(settings)) {
            SteadyLoad load = new SteadyLoad(producer, topic.topic(0), plan.loaded, plan.rate, VALUE_BYTES);
            Acknowledgments ledger = load.ledger();
            int beforeKill = load.sendFor(plan.beforeSeconds);
            long killedNs = System.nanoTime();
            for (int node : victims) {
                if (plan.silent) {
                    nodes.pause(node); // keeps its connections open
                } else {
                    nodes.kill(node);
                }
            }
            progress.accept((plan.silent ? "suspended nodes " : "killed nodes ") + victims);
            load.sendFor(plan.downSeconds);
            long launchedNs = System.nanoTime();
            List<Recovery> recoveries = plan.downSeconds > 0 ? restart(victims, restarts) : List.of();
            int sent = load.sendFor(plan.afterSeconds - plan.downSeconds);
            long endNs = System.nanoTime();
            List<Double> lost = new ArrayList<>();
            List<Double> others = new ArrayList<>();
            leaders.forEach((partition, leader) ->
                    (victims.contains(leader) ? lost : others).add(ledger.longestGapMs(partition, killedNs, endNs)));
            put(line, "lost", lost);
            put(line, "other", others);
            if (plan.downSeconds > 0) {
                restarts.finish();
                putRecovery(line, recoveries, launchedNs, ledger);
            }
            producer.flush();
            line.put("sent", sent).put("acknowledged", ledger.count()).put("failed", ledger.failed());
            ledger.latencies(beforeKill / 2, beforeKill).putInto(line, "steady");
        } finally {
            restarts.interrupt();
        }
    }

    /** The time at which a restarted node was ready, and the CPU time that it had used. */
    private record Recovery(boolean ready, long atNs, long cpuMs) {}

    /** Restarts the nodes together. The driver's threads wait for them, and fill the returned list. */
    private List<Recovery> restart(List<Integer> victims, Driver driver) throws IOException {
        List<Recovery> recoveries = new CopyOnWriteArrayList<>();
        for (int node : victims) {
            nodes.launch(node);
            driver.start("awaits-node", () -> {
                boolean ready = nodes.awaitReady(node, TIMEOUT);
                recoveries.add(new Recovery(ready, System.nanoTime(), ProcessStats.cpuMs(nodes.pid(node))));
            });
        }
        progress.accept("restarted the killed nodes");
        return recoveries;
    }

    /** Adds the time until the last node was ready, and from then until every partition accepted a write. */
    private static void putRecovery(
            ResultLine line, List<Recovery> recoveries, long launchedNs, Acknowledgments writes) {
        if (!recoveries.stream().allMatch(Recovery::ready)) {
            line.put("stopped", "a restarted node did not become ready");
            return;
        }
        double readyMs =
                Sample.of(recoveries, each -> (each.atNs() - launchedNs) / 1e6).max();
        line.put("readyMs", readyMs)
                .put("readyCpuMs", (long) Sample.of(recoveries, Recovery::cpuMs).max())
                .put("allWrittenAfterReadyMs", writes.allWrittenMs(launchedNs) - readyMs);
    }

    private static void put(ResultLine line, String name, List<Double> gaps) {
        double[] sorted =
                gaps.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        line.put(name + "GapMedianMs", sorted.length == 0 ? Double.NaN : sorted[sorted.length / 2])
                .put(name + "GapMinMs", Arrays.stream(sorted).min().orElse(Double.NaN))
                .put(name + "GapMaxMs", Arrays.stream(sorted).max().orElse(Double.NaN));
    }
}
