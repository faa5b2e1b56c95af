package io.braid.perf.queue;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import java.io.IOException;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf queue-tenants}: measures the fairness of a queue over a view. */
@Command(
        name = "queue-tenants",
        description =
                "Measure how one tenant's backlog affects the others in a queue over a view. Starts a node, delivers a record of every topic, and then measures the other tenants' latency without and with the backlog.")
public final class QueueTenantsCommand extends QueueBenchmark {
    private static final String VIEW = "all-jobs";
    private static final String PREFIX = "jobs.";
    private static final int TOPICS_PER_REQUEST = 2_000;
    private static final int BACKLOG_BATCH = 10;

    @Option(names = "--topics", paramLabel = "N", description = "Topics in the view.")
    private int topics = 1_000_000;

    @Option(names = "--tenants", paramLabel = "N", description = "Tenants, which have equal numbers of topics.")
    private int tenants = 1_000;

    @Option(names = "--backlog", paramLabel = "N", description = "Records in the topics of the first tenant.")
    private int backlog = 1_000_000;

    @Option(
            names = "--workers",
            paramLabel = "N",
            description = "Members of the group. Each fetches one record at a time.")
    private int groupSize = 4;

    @Range(min = 0)
    @Option(names = "--work-ms", paramLabel = "N", description = "Time that a worker spends on each record.")
    private int workMs = 2;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Records per second to random topics of the other tenants.")
    private int rate = 200;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Duration of each measurement, and of the unmeasured load before it.")
    private int seconds = 12;

    private final SplittableRandom random = new SplittableRandom(1);
    private JobLedger ledger;

    @Override
    protected void run() throws Exception {
        require(tenants >= 2 && topics % tenants == 0, "--tenants must be at least 2, and divide --topics");

        properties.putIfAbsent("share.acquire.mode", "record_limit");
        properties.putIfAbsent("max.poll.records", "1");
        ledger = new JobLedger(topics);
        onBraid(this::measure);
    }

    private void measure() throws Exception {
        ResultLine line = line(groupSize)
                .put("topics", topics)
                .put("tenants", tenants)
                .put("backlog", backlog)
                .put("workMs", workMs)
                .put("rate", rate);
        createTopics();
        line.put("fillRecordsPerS", deliverFromEveryTopic());
        try (Workers workers = new Workers(VIEW, ledger, job -> work())) {
            workers.start(node, groupSize, properties);
            log("measuring without a backlog");
            loadOthers(workers);
            LatencyRecorder alone = loadOthers(workers);
            log("measuring with a backlog of " + backlog + " records");
            for (int i = 0; i < backlog; i++) {
                add(i / BACKLOG_BATCH % perTenant(), Job.UNTIMED);
            }
            writer.flush();
            LatencyRecorder onset = loadOthers(workers);
            LatencyRecorder beside = loadOthers(workers);
            long left = ledger.pending();
            alone.putInto(line, "alone");
            onset.putInto(line, "onset");
            beside.putInto(line, "beside");
            line.put("p50Ratio", beside.percentileMs(50) / alone.percentileMs(50))
                    .put("p99Ratio", beside.percentileMs(99) / alone.percentileMs(99))
                    .put("backlogLeft", left)
                    .put("heapAfterGcBytes", ProcessStats.heapAfterGc(node.pid(1)));
            if (left == 0) {
                line.put("problem", "the backlog ended before the measurement; raise --backlog or --work-ms");
            }
            report(line, ledger.putInto(line, true) && left > 0);
        }
    }

    private void createTopics() {
        log("creating " + topics + " topics");
        AdminCalls.createMissing(node.adminClient(), topics, TOPICS_PER_REQUEST, this::topic);
        createQueue(AdminCalls.view(VIEW, PREFIX), Map.of());
    }

    /** Returns the records per second, from the first write to the last delivery. */
    private double deliverFromEveryTopic() throws IOException, InterruptedException {
        log("delivering one record of each topic");
        try (Workers workers = new Workers(VIEW, ledger, job -> {})) {
            workers.start(node, 1, Map.of());
            long startNs = System.nanoTime();
            for (int number = 0; number < topics; number++) {
                add(number, Job.UNTIMED);
            }
            writer.flush();
            workers.awaitRecords(ledger::pending);
            return topics * 1e9 / (System.nanoTime() - startNs);
        }
    }

    private LatencyRecorder loadOthers(Workers workers) throws IOException, InterruptedException {
        return workers.measure(writer, rate, seconds, dueNs -> add(random.nextInt(perTenant(), topics), dueNs));
    }

    private void work() {
        try {
            TimeUnit.MILLISECONDS.sleep(workMs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void add(int topic, long dueNs) throws IOException, InterruptedException {
        writer.add(topic(topic), 0, ledger.next(topic, dueNs));
    }

    private int perTenant() {
        return topics / tenants;
    }

    private String topic(int number) {
        return PREFIX + "t" + number / perTenant() + "." + number % perTenant();
    }
}
