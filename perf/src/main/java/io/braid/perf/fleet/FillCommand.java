package io.braid.perf.fleet;

import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.LiveDirectory;
import io.braid.perf.measure.NodeTimer;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.Testbed;
import io.braid.perf.wire.Filler;
import io.braid.perf.wire.RecordPattern;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf fill}: fills the partitions of one large topic and verifies every record across restarts. */
@Command(
        name = "fill",
        description = "Start a node, write to every partition of one topic, and verify all records after the write,"
                + " a clean restart and kill -9. Prints one JSON line per step; exits with 1 if a record is"
                + " corrupt or missing. BRAID_HEAP sets the node's heap size.")
public final class FillCommand extends Benchmark {
    private static final int NODE = 1;
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);

    @Option(names = "--data", paramLabel = "DIR", required = true, description = "Empty data directory for the node.")
    private Path data;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Node configuration; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--partitions", description = "Partitions of the topic.")
    private int partitions = 1_000_000;

    @Range(min = 0)
    @Option(names = "--rounds", description = "Records per partition.")
    private int rounds = 1;

    @Range(min = RecordPattern.MIN_VALUE_BYTES)
    @Option(names = "--record-bytes", description = "Value size.")
    private int recordBytes = 1024;

    @Option(names = "--batch-partitions", description = "Partitions per request, one batch each.")
    private int partitionsPerRequest = 1_000;

    @Option(names = "--connections", description = "Concurrent connections.")
    private int connections = 2;

    @Option(names = "--in-flight", description = "In-flight requests per connection.")
    private int inFlight = 4;

    @Option(
            names = "--idempotent",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "Use an idempotent producer id per partition (default: ${DEFAULT-VALUE}).")
    private boolean idempotent;

    @Option(names = "--no-restarts", description = "Skip the restarts.")
    private boolean noRestarts;

    @Option(
            names = "--few",
            paramLabel = "N",
            description = "As a baseline, first write the same number of records to N partitions.")
    private Optional<Integer> few = Optional.empty();

    @Override
    protected void run() throws Exception {
        String heap = System.getenv().getOrDefault("BRAID_HEAP", "1g");
        Testbed node = Testbed.braid(data, 1, heap, settings).keepData(true);
        Filler filler = filler(node, "many", partitions);
        try (node) {
            start(node, "start");
            long heapEmpty = ProcessStats.heapAfterGc(node.pid(NODE));
            if (few.isPresent()) {
                fill(node, filler(node, "few", few.get()), (int) ((long) partitions * rounds / few.get()), "fill-few");
            }
            fill(node, filler, rounds, "fill");
            measure(node, heapEmpty);
            verify(node, filler.topics(), "check");
            if (!noRestarts) {
                node.stop(NODE);
                start(node, "restart-clean");
                measure(node, heapEmpty);
                verify(node, filler.topics(), "check-after-restart");
                filler.fill(rounds, 1);
                rounds++;
                node.kill(NODE);
                start(node, "restart-killed");
                measure(node, heapEmpty);
                verify(node, filler.topics(), "check-after-kill");
            }
        }
    }

    private Filler filler(LocalCluster node, String topic, int count) {
        var pipelining = new Filler.Pipelining(partitionsPerRequest, connections, inFlight);
        LoadTopics topics = new LoadTopics(topic, count, count, 1);
        return new Filler(node.address(NODE), topics, recordBytes, pipelining, idempotent, true);
    }

    private void start(LocalCluster node, String step) throws IOException, InterruptedException {
        long startedNs = System.nanoTime();
        node.start();
        print(line(step)
                .put("readyMs", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNs))
                .put("nodeCpuMs", ProcessStats.cpuMs(node.pid(NODE))));
    }

    private void fill(LocalCluster node, Filler filler, int times, String step)
            throws IOException, InterruptedException {
        filler.topics().create(node.brokers());
        NodeTimer timer = new NodeTimer(node.pid(NODE));
        filler.fill(0, times);
        long ms = Math.max(1, (long) timer.elapsedMs());
        print(line(step)
                .put("partitions", filler.topics().partitions())
                .put("records", (long) filler.topics().partitions() * times)
                .put("ms", ms)
                .put("recordsPerS", (long) filler.topics().partitions() * times * 1000 / ms)
                .put("nodeCpuMs", timer.cpuMs()));
    }

    private void measure(LocalCluster node, long heapEmpty) throws IOException, InterruptedException {
        long heap = ProcessStats.heapAfterGc(node.pid(NODE));
        print(line("measure")
                .put("heapAfterGcBytes", heap)
                .put("heapBytesPerPartition", (heap - heapEmpty) / partitions)
                .putAll(ProcessStats.process(node.pid(NODE)))
                .put("diskBytes", LiveDirectory.bytes(node.data(NODE))));
    }

    private void verify(LocalCluster node, LoadTopics topics, String step) throws InterruptedException {
        Ledger ledger = new Ledger(partitions);
        IntStream.range(0, rounds).forEach(round -> ledger.add(topics.range(0, partitions), 0));
        Router router = new Router(node.brokers(), topics, new Retries(RETRY_TIMEOUT));
        var reader = new FleetReader(router, ledger, new RecordPattern(recordBytes, null), Cleanup.of(Map.of()));
        NodeTimer timer = new NodeTimer(node.pid(NODE));
        try (router) {
            for (int from = 0; rounds > 0 && from < partitions; from += partitionsPerRequest) {
                reader.verifyFromZero(topics.range(from, partitionsPerRequest));
            }
        } catch (KafkaException e) {
            log(e.getMessage());
            check(false);
        }
        print(line(step)
                .put("good", reader.counted())
                .put("wanted", ledger.records())
                .put("ms", (long) timer.elapsedMs())
                .put("nodeCpuMs", timer.cpuMs()));
        check(reader.counted() == ledger.records());
    }

    private static ResultLine line(String step) {
        return new ResultLine("fill").put("broker", "braid").put("step", step);
    }
}
