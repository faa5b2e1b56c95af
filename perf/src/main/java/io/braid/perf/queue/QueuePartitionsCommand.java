package io.braid.perf.queue;

import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.ShareConsumer;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Wait;
import io.braid.perf.nodes.NodeMetrics;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf queue-partitions}: measures the memory of a queue whose partitions are mostly idle. */
@Command(
        name = "queue-partitions",
        description =
                "Compare the memory of a queue on a wide topic with that of a queue on only its active partitions. Starts a node for each, and uses Braid's share consumer.")
public final class QueuePartitionsCommand extends QueueBenchmark {
    private static final String QUEUE = "wide";
    private static final int MAX_RATIO = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_MS = 20;

    @Option(names = "--partitions", paramLabel = "N", description = "Partitions of the wide topic.")
    private int partitions = 1_000_000;

    @Option(names = "--active", paramLabel = "N", description = "Partitions that receive one record per second.")
    private int active = 1_000;

    @Option(names = "--seconds", paramLabel = "N", description = "Duration of the load.")
    private int seconds = 10;

    private double baselineBytes;

    @Override
    protected void run() throws Exception {
        require(active <= partitions, "--active must not exceed --partitions");
        for (int count : List.of(active, partitions)) {
            onBraid(() -> measure(count));
        }
    }

    private void measure(int count) throws Exception {
        createQueue(new NewTopic(QUEUE, count, (short) 1), Map.of());
        int[] targets =
                new SplittableRandom(1).ints(0, count).distinct().limit(active).toArray();
        JobLedger ledger = new JobLedger(1);
        ResultLine line =
                line(1).put("client", "braid").put("partitions", count).put("active", active);
        try (var worker = ShareConsumer.builder(node.bootstrap(), Deserializer.bytes(), Deserializer.bytes())
                .group(QUEUE)
                .build()) {
            long startNs = System.nanoTime();
            worker.subscribe(
                    List.of(QUEUE),
                    delivery -> ledger.onDelivered(Job.of(delivery.record().value())));
            runRound(ledger, targets);
            line.put("firstRoundSeconds", (System.nanoTime() - startNs) / 1e9);
            for (int i = 0; i < seconds; i++) {
                runRound(ledger, targets);
                TimeUnit.SECONDS.sleep(1);
            }
            NodeMetrics metrics = NodeMetrics.scrape(node.admin(1));
            double stateBytes = metrics.value("braid_coordinator_state_bytes");
            double sessionBytes = metrics.value("braid_fetch_sessions_bytes");
            baselineBytes = count == active ? stateBytes + sessionBytes : baselineBytes;
            double ratio = (stateBytes + sessionBytes) / baselineBytes;
            line.put("stateBytes", (long) stateBytes)
                    .put("sessionBytes", (long) sessionBytes)
                    .put("ratio", ratio)
                    .put("heapAfterGcBytes", ProcessStats.heapAfterGc(node.pid(1)));
            report(line, ledger.putInto(line, false) && ratio <= MAX_RATIO);
        }
    }

    /** Writes one record to each partition, and waits for their deliveries. */
    private void runRound(JobLedger ledger, int[] targets) throws IOException, InterruptedException {
        for (int partition : targets) {
            writer.add(QUEUE, partition, ledger.next(0, Job.UNTIMED));
        }
        writer.flush();
        Wait.forNone("records are missing", TIMEOUT, POLL_MS, ledger::pending);
    }
}
