package io.braid.perf.transactions;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Timing;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.ClusterBenchmark;
import io.braid.perf.measure.load.LoadTopics;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf transactions ends}: measures transaction latency. */
@Command(
        name = "ends",
        description = "Run transactions sequentially on one producer and time each from its start until the commit"
                + " returns.")
final class EndsCommand extends ClusterBenchmark {
    private static final Set<TransactionState> UNENDED =
            Set.of(TransactionState.ONGOING, TransactionState.PREPARE_COMMIT, TransactionState.PREPARE_ABORT);

    @Option(names = "--records", description = "Records per transaction.")
    private int records = 10;

    @Option(names = "--partitions", description = "Partitions, written round-robin.")
    private int partitions = 3;

    @Option(names = "--per-topic", description = "Maximum partitions per topic.")
    private int perTopic = 1_000;

    @Option(names = "--replicas", description = "Replication factor.")
    private int replicas = 1;

    @Range(min = 0)
    @Option(names = "--size", description = "Value size in bytes.")
    private int size = 100;

    @Option(
            names = "--await-end",
            description = "After each commit, wait until the coordinator has written all markers, and report that"
                    + " latency too (endedP50Ms, ...).")
    private boolean awaitEnd;

    @Mixin
    private Timing time = new Timing(5, 20);

    private final LatencyRecorder committed = new LatencyRecorder();
    private final LatencyRecorder ended = new LatencyRecorder();

    @Override
    protected void run() throws Exception {
        ResultLine line = line("transactions-ends")
                .put("records", records)
                .put("partitions", partitions)
                .put("replicas", replicas);
        LoadTopics topics =
                createTopics(new LoadTopics(newName(), partitions, Math.min(perTopic, partitions), replicas));
        try (var producer = cluster.brokers().producer(Map.of("transactional.id", topics.prefix()))) {
            producer.initTransactions();
            transact(producer, topics, time.warmUpSeconds, false);
            UsageWindow window = UsageWindow.start(cluster.pids());
            transact(producer, topics, time.seconds, true);
            UsageWindow.Usage usage = window.stop();
            line.put("seconds", usage.seconds())
                    .put("transactions", committed.count())
                    .put("transactionsPerS", committed.count() / usage.seconds())
                    .put("cpuMsPerTransaction", usage.brokerCpuSeconds() * 1e3 / committed.count())
                    .put("clientCpuMsPerTransaction", usage.clientCpuSeconds() * 1e3 / committed.count());
        }
        committed.putInto(line, "");
        if (awaitEnd) {
            ended.putInto(line, "ended");
        }
        print(line);
    }

    /** Runs transactions for the given time, and at least one. */
    private void transact(KafkaProducer<byte[], byte[]> producer, LoadTopics topics, int forSeconds, boolean counts)
            throws InterruptedException {
        byte[] value = new byte[size];
        long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(forSeconds);
        do {
            long startNs = System.nanoTime();
            producer.beginTransaction();
            for (int i = 0; i < records; i++) {
                int partition = i % partitions;
                var unused = producer.send(
                        new ProducerRecord<>(topics.topicOf(partition), topics.partitionOf(partition), null, value));
            }
            producer.commitTransaction(); // Throws if a record failed.
            long committedNs = System.nanoTime();
            while (awaitEnd && !hasEnded(topics.prefix())) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
            if (counts) {
                committed.record(committedNs - startNs);
                ended.record(System.nanoTime() - startNs);
            }
        } while (System.nanoTime() - untilNs < 0);
    }

    private boolean hasEnded(String id) {
        var unended = admin().listTransactions(new ListTransactionsOptions().filterStates(UNENDED));
        return AdminCalls.get(unended.all()).stream()
                .noneMatch(one -> one.transactionalId().equals(id));
    }
}
