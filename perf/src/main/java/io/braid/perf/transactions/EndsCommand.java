package io.braid.perf.transactions;

import io.braid.perf.measure.BrokerOptions;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PartitionReadiness;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf transactions ends}: measures transaction latency. */
@Command(
        name = "ends",
        description = "Run transactions sequentially on one producer and time each from its start until the commit"
                + " returns.")
final class EndsCommand extends PerfCommand {
    private static final Set<TransactionState> UNENDED =
            Set.of(TransactionState.ONGOING, TransactionState.PREPARE_COMMIT, TransactionState.PREPARE_ABORT);

    @Mixin
    private BrokerOptions options;

    @Option(
            names = "--records",
            defaultValue = "10",
            description = "Records per transaction (default: ${DEFAULT-VALUE}).")
    private int records;

    @Option(
            names = "--partitions",
            defaultValue = "3",
            description = "Partitions, written round-robin (default: ${DEFAULT-VALUE}).")
    private int partitions;

    @Option(
            names = "--per-topic",
            defaultValue = "1000",
            description = "Maximum partitions per topic (default: ${DEFAULT-VALUE}).")
    private int perTopic;

    @Option(names = "--replicas", defaultValue = "1", description = "Replication factor (default: ${DEFAULT-VALUE}).")
    private int replicas;

    @Option(names = "--size", defaultValue = "100", description = "Value size in bytes (default: ${DEFAULT-VALUE}).")
    private int size;

    @Option(
            names = "--await-end",
            description = "After each commit, wait until the coordinator has written all markers, and report that"
                    + " latency too (endedP50Ms, ...).")
    private boolean awaitEnd;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "5",
            description = "Warm-up time (default: ${DEFAULT-VALUE}).")
    private int warmUpSeconds;

    @Option(names = "--seconds", defaultValue = "20", description = "Measurement time (default: ${DEFAULT-VALUE}).")
    private int seconds;

    private final LatencyRecorder committed = new LatencyRecorder();
    private final LatencyRecorder ended = new LatencyRecorder();

    @Override
    public Integer call() throws Exception {
        require(
                records >= 1 && partitions >= 1 && perTopic >= 1 && replicas >= 1 && seconds >= 1 && warmUpSeconds >= 0,
                "counts and --seconds must be positive; the warm-up must not be negative");
        String run = "transactions-" + Long.toString(System.nanoTime(), 36);
        LoadTopics topics = new LoadTopics(run, partitions, Math.min(perTopic, partitions), replicas);
        Map<String, Object> client = options.brokers().forKafka();
        try (Admin admin = Admin.create(client)) {
            ResultLine line = options.line("transactions-ends", admin)
                    .put("records", records)
                    .put("partitions", partitions)
                    .put("replicas", replicas);
            topics.create(admin);
            PartitionReadiness.await(options.brokers(), topics);
            client.put("transactional.id", run);
            try (KafkaProducer<byte[], byte[]> producer =
                    new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
                producer.initTransactions();
                run(producer, topics, admin, run, warmUpSeconds, false);
                UsageWindow window = UsageWindow.start(options.pids());
                run(producer, topics, admin, run, seconds, true);
                UsageWindow.Usage usage = window.stop();
                line.put("seconds", usage.seconds())
                        .put("transactions", committed.count())
                        .put("transactionsPerS", committed.count() / usage.seconds())
                        .put("cpuMsPerTransaction", usage.brokerCpuSeconds() * 1e3 / committed.count())
                        .put("clientCpuMsPerTransaction", usage.clientCpuSeconds() * 1e3 / committed.count());
            }
            topics.delete(admin);
            committed.putInto(line, "");
            if (awaitEnd) {
                ended.putInto(line, "ended");
            }
            print(line);
            return 0;
        }
    }

    /** Runs transactions for the given time, and at least one. */
    private void run(
            KafkaProducer<byte[], byte[]> producer,
            LoadTopics topics,
            Admin admin,
            String id,
            int forSeconds,
            boolean counts)
            throws ExecutionException, InterruptedException, TimeoutException {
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
            while (awaitEnd && !hasEnded(admin, id)) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
            if (counts) {
                committed.record(committedNs - startNs);
                ended.record(System.nanoTime() - startNs);
            }
        } while (System.nanoTime() - untilNs < 0);
    }

    private static boolean hasEnded(Admin admin, String id)
            throws ExecutionException, InterruptedException, TimeoutException {
        return admin
                .listTransactions(new ListTransactionsOptions().filterStates(UNENDED))
                .all()
                .get(60, TimeUnit.SECONDS)
                .stream()
                .noneMatch(one -> one.transactionalId().equals(id));
    }
}
