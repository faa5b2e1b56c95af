package io.braid.perf.scaling;

import io.braid.perf.measure.Driver;
import io.braid.perf.measure.NodeTimer;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.PartitionReadiness;
import io.braid.perf.nodes.DiskUse;
import io.braid.perf.nodes.FailureDiagnosis;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeLimits;
import io.braid.perf.nodes.Steps;
import io.braid.perf.nodes.Steps.StepFailed;
import io.braid.perf.wire.Filler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;

/**
 * Grows one node through a series of partition counts. At each count, it creates the partitions, writes a record to
 * each, describes them and measures the node. It then restarts the node twice: cleanly, and after kill -9 with
 * unflushed writes. Owned by one thread.
 */
final class PartitionSeries {
    private static final int NODE = 1;
    private static final int PROBES_AFTER_CREATE = 100;
    private static final int PROBES_AFTER_START = 200;

    private final LocalCluster node;
    private final SeriesPlan plan;
    private final Steps steps;
    private final Random random = new Random(1);
    private final List<Filler> filled = new ArrayList<>();
    private long heapEmptyBytes;

    /** Requires a running single-node cluster without topics. */
    PartitionSeries(LocalCluster node, SeriesPlan plan, Steps steps) {
        this.node = node;
        this.plan = plan;
        this.steps = steps;
    }

    /**
     * Runs the partition counts in order until a step fails.
     *
     * @param line creates the result line for a partition count
     * @param out receives the result lines; if a step fails, the last line gives the reason
     */
    void run(IntFunction<ResultLine> line, Consumer<ResultLine> out) throws IOException, InterruptedException {
        heapEmptyBytes = ProcessStats.heapAfterGc(node.pid(NODE));
        try (NodeLimits limits = new NodeLimits(() -> node.pid(NODE))) {
            for (int count : plan.counts()) {
                ResultLine result = line.apply(count);
                AtomicInteger created = new AtomicInteger(partitions());
                try {
                    grow(count, created, result);
                    out.accept(result);
                } catch (StepFailed e) {
                    FailureDiagnosis stop = FailureDiagnosis.of(e, node, limits);
                    out.accept(stop.putInto(result.put("partitionsMade", created.get()))
                            .put("fds", limits.seen().mostFds())
                            .put("fdLimit", limits.seen().fdLimit())
                            .put("maps", limits.seen().mostMaps())
                            .put("mapLimit", limits.seen().mapLimit()));
                    return;
                }
            }
        }
    }

    private int partitions() {
        return filled.stream().mapToInt(one -> one.topics().partitions()).sum();
    }

    private void grow(int count, AtomicInteger created, ResultLine line) throws StepFailed {
        int before = partitions();
        LoadTopics topics = new LoadTopics("series-" + count, count - before, plan.perTopic(), 1);
        var fill = new Filler(node.address(NODE), topics, plan.recordBytes(), Filler.Pipelining.DEFAULT, true, false);
        steps.run("creating partitions", () -> create(topics, before, created, line));
        filled.add(fill);
        steps.run("writing a record to every partition", () -> fill(fill, line));
        steps.run("describing all topics", () -> MetadataProbe.describe(node.address(NODE), line));
        steps.run("measuring", () -> measure(count, line));
        if (plan.restarts()) {
            line.put("cleanStopMs", 1e3 * steps.run("stopping", () -> node.stop(NODE)));
            steps.run("restarting after a clean stop", () -> restart("clean", line));
            steps.run("writing again", this::writeAgain);
            steps.run("killing", () -> node.kill(NODE));
            steps.run("restarting after kill -9", () -> restart("killed", line));
        }
    }

    private void create(LoadTopics topics, int before, AtomicInteger made, ResultLine line) throws Exception {
        try (Admin admin = node.brokers().admin()) {
            long logBefore = MetadataProbe.logEnd(admin);
            NodeTimer timer = new NodeTimer(node.pid(NODE));
            topics.create(admin, Map.of(), created -> made.set(before + created));
            line.put("newPartitions", topics.partitions())
                    .put("newTopics", topics.topics())
                    .put("createMs", timer.elapsedMs());
            PartitionReadiness.probe(node.brokers(), List.of(topics), PROBES_AFTER_CREATE, plan.limit(), random);
            line.put("createdMs", timer.elapsedMs()).put("createCpuMs", timer.cpuMs());
            long logAfter = MetadataProbe.logEnd(admin);
            if (logBefore >= 0 && logAfter >= 0) {
                line.put("metadataRecords", logAfter - logBefore);
            }
        }
    }

    /** Writes one record to every partition, and reports the timing of the attempt that succeeded. */
    private void fill(Filler fill, ResultLine line) throws IOException, InterruptedException {
        NodeTimer timer = new NodeTimer(node.pid(NODE));
        AtomicInteger attempts = new AtomicInteger(1);
        fill.fillWhenReady(0, plan.limit(), () -> {
            attempts.incrementAndGet();
            timer.restart();
        });
        double ms = timer.elapsedMs();
        line.put("fillMs", ms)
                .put("fillRecordsPerS", fill.topics().partitions() / ms * 1000)
                .put("fillCpuMs", timer.cpuMs())
                .put("fillAttempts", attempts.get());
    }

    /** Writes the next round. Topics have received one round for each count since their creation. */
    private void writeAgain() throws IOException {
        for (int i = 0; i < filled.size(); i++) {
            filled.get(i).fill(filled.size() - i, 1);
        }
    }

    private void measure(int count, ResultLine line) throws IOException, InterruptedException {
        long heap = ProcessStats.heapAfterGc(node.pid(NODE));
        line.put("heapAfterGcBytes", heap)
                .put("heapBytesPerPartition", (double) (heap - heapEmptyBytes) / count)
                .putAll(ProcessStats.process(node.pid(NODE)));
        DiskUse.putInto(line, node.data(NODE));
    }

    /**
     * Restarts the stopped node.
     *
     * @param name the prefix of the field names
     */
    private void restart(String name, ResultLine line) throws Exception {
        long startedNs = System.nanoTime();
        List<LoadTopics> topics = filled.stream().map(Filler::topics).toList();
        node.launch(NODE);
        Driver probe = new Driver()
                .start(
                        "probe",
                        () -> PartitionReadiness.probe(
                                node.brokers(), topics, PROBES_AFTER_START, plan.limit(), random));
        try {
            node.requireReady(NODE, plan.limit());
            line.put(name + "ReadyLineMs", msSince(startedNs));
            probe.finish();
        } finally {
            probe.interrupt();
        }
        line.put(name + "ReadyMs", msSince(startedNs)).put(name + "CpuMs", ProcessStats.cpuMs(node.pid(NODE)));
        line.put("rssAfterStartBytes", ProcessStats.process(node.pid(NODE)).getOrDefault("rssBytes", 0L));
    }

    private static double msSince(long startedNs) {
        return (System.nanoTime() - startedNs) / 1e6;
    }
}
