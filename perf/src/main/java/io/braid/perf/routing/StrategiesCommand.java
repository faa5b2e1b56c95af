package io.braid.perf.routing;

import io.braid.client.producer.ProducerRecord;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Results;
import io.braid.perf.measure.Sample;
import io.braid.perf.measure.load.Acknowledgments;
import io.braid.perf.measure.load.BraidLoadProducer;
import io.braid.perf.measure.load.LoadProducer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf routing strategies}. Exits with 1 if a record fails. */
@Command(
        name = "strategies",
        description = {
            "Compare three routing strategies: direct with metadata refresh on errors, direct with the"
                    + " metadata watch, and through a gateway.",
            "Starts three brokers and a controller. Prints one JSON line per strategy to standard output"
                    + " and a table to standard error."
        })
final class StrategiesCommand extends RoutingExperiment {
    private static final int VICTIM = RoutingCluster.NODES; // Not the gateway node.
    private static final long OUTAGE_MS = 5_000;
    private static final int BATCH_BYTES = 128 << 10;
    private static final int REQUEST_BYTES = 1 << 20;

    @Option(
            names = "--only",
            paramLabel = "direct|watch|gateway,...",
            split = ",",
            defaultValue = "direct,watch,gateway",
            description = "Strategies to run, in order.")
    private List<String> only = new ArrayList<>();

    @Option(names = "--seconds", description = "Duration of each measurement on the healthy cluster.")
    private int seconds = 4;

    @Option(names = "--turns", description = "Measurements per strategy on the healthy cluster, after one warm-up.")
    private int turns = 5;

    @Option(names = "--rate", description = "Records per second in the latency measurements.")
    private int rate = 500;

    @Override
    protected void run() throws Exception {
        require(size >= 1, "--size must be at least 1");
        List<RoutingMode> known = List.of(RoutingMode.ERROR, RoutingMode.WATCH, RoutingMode.GATEWAY);
        List<RoutingMode> chosen = only.stream()
                .map(name -> choose(name, RoutingMode::strategy, known))
                .toList();
        startCluster(true);
        moveLeadersTo(VICTIM);
        log("healthy cluster");
        List<ResultLine> healthy = Results.alternate(chosen, turns, (strategy, turn) -> measureHealthy(strategy));
        List<ResultLine> results = new ArrayList<>();
        for (RoutingMode strategy : chosen) {
            ResultLine line = line(rate).put("strategy", strategy.strategy());
            for (String field : List.of("p50Ms", "p99Ms", "cpuMicrosPerRequest", "mbPerS")) {
                line.put(field, Results.median(Results.where(healthy, "workload", strategy.strategy()), field));
            }
            measureFailures(strategy, line);
            print(line);
            results.add(line);
        }
        err().println(table("strategies table", "strategy", results));
    }

    /** Measures the throughput of large batches, and then the latency and broker CPU time of single records. */
    private ResultLine measureHealthy(RoutingMode strategy) throws Exception {
        ResultLine line = new ResultLine(strategy.strategy()).put("mbPerS", mbPerS(strategy));
        try (LoadProducer producer =
                new BraidLoadProducer(builder(strategy, client -> {}).build())) {
            sendDuring(
                    producer,
                    rate,
                    () -> TimeUnit.SECONDS.sleep(1)); // Connect, and let the brokers finish the bulk load.
            double cpuBefore = cluster.cpuSeconds();
            double[] ms = sendDuring(producer, rate, () -> TimeUnit.SECONDS.sleep(seconds))
                    .ascendingMs();
            return line.put("cpuMicrosPerRequest", (cluster.cpuSeconds() - cpuBefore) * 1e6 / Math.max(1, ms.length))
                    .put("p50Ms", Sample.percentile(ms, 50))
                    .put("p99Ms", Sample.percentile(ms, 99));
        }
    }

    /** Returns the throughput from the first send to the last acknowledgment. */
    private double mbPerS(RoutingMode strategy) {
        byte[] value = new byte[size];
        try (var producer = builder(strategy, client -> {})
                .batchBytes(BATCH_BYTES)
                .maxRequestBytes(REQUEST_BYTES)
                .linger(Duration.ofMillis(5))
                .build()) {
            long startNs = System.nanoTime();
            long records = 0;
            while (System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(seconds)) {
                int partition = (int) (records++ % partitions);
                var unused = producer.send(new ProducerRecord<>(cluster.topic(), partition, null, value));
            }
            producer.flush();
            return records * size * 1e3 / (System.nanoTime() - startNs);
        }
    }

    /** Runs the failure scenarios. The cluster is healthy before and after. */
    private void measureFailures(RoutingMode strategy, ResultLine line) throws Exception {
        log(strategy.strategy() + ", with node failures");
        moveLeadersTo(VICTIM); // Its failure then affects every record.
        try (LoadProducer producer =
                new BraidLoadProducer(builder(strategy, client -> {}).build())) {
            sendDuring(producer, rate, () -> TimeUnit.SECONDS.sleep(1));
            measureEvent("killed", producer, line, () -> {
                cluster.nodes.kill(VICTIM);
                TimeUnit.MILLISECONDS.sleep(OUTAGE_MS);
            });
            cluster.restart(VICTIM);
            cluster.electAll();
            measureEvent("restarted", producer, line, () -> {
                cluster.nodes.stop(VICTIM);
                cluster.restart(VICTIM);
            });
            measureEvent("alone", producer, line, () -> cluster.killControllerFor(OUTAGE_MS));
            moveLeadersTo(VICTIM - 1); // The producer is idle, so its metadata becomes stale.
            measureEvent("oldMap", producer, line, () -> TimeUnit.SECONDS.sleep(1));
        }
    }

    private void measureEvent(String name, LoadProducer producer, ResultLine line, Driver.Task event) throws Exception {
        Acknowledgments sent = sendDuring(producer, rate, event);
        line.put(name + "Failed", sent.failed()).put(name + "LongestMs", Sample.percentile(sent.ascendingMs(), 100));
        check(sent.failed() == 0);
    }

    private void moveLeadersTo(int node) throws IOException, InterruptedException {
        cluster.prefer(node - 1);
        cluster.electAll();
    }
}
