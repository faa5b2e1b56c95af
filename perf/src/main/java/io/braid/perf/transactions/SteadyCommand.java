package io.braid.perf.transactions;

import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Timing;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.ClusterBenchmark;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf transactions steady}: measures the throughput cost of transactions. */
@Command(
        name = "steady",
        description = "Produce at full speed and commit at a fixed interval. Prints one JSON line per interval.")
final class SteadyCommand extends ClusterBenchmark {

    @Range(min = 0)
    @Option(
            names = "--commit-every",
            paramLabel = "MS,...",
            split = ",",
            defaultValue = "0,100",
            description = "Commit intervals; 0 disables transactions.")
    private List<Integer> intervalsMs;

    @Option(names = "--partitions", description = "Partitions of the topic.")
    private int partitions = 16;

    @Option(names = "--replicas", description = "Replication factor.")
    private int replicas = 1;

    @Option(names = "--size", description = "Value size in bytes.")
    private int size = 1024;

    @Option(names = "--batch", description = "Maximum batch size in bytes.")
    private int batch = 128 << 10;

    @Option(names = "--reps", description = "Repetitions, alternating between the intervals.")
    private int reps = 1;

    @Mixin
    private Timing time = new Timing(5, 15);

    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder failed = new LongAdder();

    @Override
    protected void run() throws Exception {
        for (int rep = 0; rep < reps; rep++) {
            for (int intervalMs : intervalsMs) {
                scoped(() -> measure(line("transactions-steady"), intervalMs));
            }
        }
        check(failed.sum() == 0);
    }

    private void measure(ResultLine line, int intervalMs) {
        line.put("commitEveryMs", intervalMs)
                .put("partitions", partitions)
                .put("replicas", replicas)
                .put("size", size);
        String topic = createReadyTopic(partitions, replicas);
        Map<String, Object> settings = new HashMap<>(Map.of("batch.size", batch, "buffer.memory", 64 << 20));
        if (intervalMs > 0) {
            settings.put("transactional.id", topic);
        }
        try (var producer = cluster.brokers().producer(settings)) {
            if (intervalMs > 0) {
                producer.initTransactions();
            }
            send(producer, topic, intervalMs, time.warmUpSeconds);
            acknowledged.reset();
            UsageWindow window = UsageWindow.start(cluster.pids());
            line.put("transactions", send(producer, topic, intervalMs, time.seconds));
            UsageWindow.Usage usage = window.stop();
            long records = acknowledged.sum();
            line.putRate(records, usage.seconds()).put("mbPerS", records * (double) size / 1e6 / usage.seconds());
            usage.putInto(line, records, records * size);
        }
        print(line.put("failed", failed.sum()));
    }

    /** Sends for the given time, waits for all acknowledgments, and returns the number of transactions. */
    private long send(KafkaProducer<byte[], byte[]> producer, String topic, int intervalMs, int forSeconds) {
        byte[] value = new byte[size];
        long intervalNs = TimeUnit.MILLISECONDS.toNanos(intervalMs);
        long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(forSeconds);
        long transactions = 0;
        while (System.nanoTime() - untilNs < 0) {
            long commitNs = intervalMs == 0 ? untilNs : Math.min(untilNs, System.nanoTime() + intervalNs);
            if (intervalMs > 0) {
                producer.beginTransaction();
            }
            do {
                var unused = producer.send(new ProducerRecord<>(topic, value), (at, failure) -> {
                    (failure == null ? acknowledged : failed).increment();
                });
            } while (System.nanoTime() - commitNs < 0);
            if (intervalMs > 0) {
                producer.commitTransaction();
                transactions++;
            }
        }
        producer.flush();
        return transactions;
    }
}
