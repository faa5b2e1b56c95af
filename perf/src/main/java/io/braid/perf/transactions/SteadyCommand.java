package io.braid.perf.transactions;

import io.braid.perf.measure.CoordinatorCommand;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf transactions steady}: measures the throughput cost of transactions. */
@Command(
        name = "steady",
        description = "Produce at full speed and commit at a fixed interval. Prints one JSON line per interval.")
final class SteadyCommand extends CoordinatorCommand {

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

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Warm-up time.")
    private int warmUpSeconds = 5;

    @Option(names = "--seconds", description = "Measurement time.")
    private int seconds = 15;

    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder failed = new LongAdder();

    @Override
    public Integer call() throws Exception {
        boolean positive = partitions > 0 && replicas > 0 && size > 0 && batch > 0 && reps > 0 && seconds > 0;
        require(
                positive && warmUpSeconds >= 0 && intervalsMs.stream().noneMatch(ms -> ms < 0),
                "counts and --seconds must be positive; the warm-up and intervals must not be negative");
        for (int rep = 0; rep < reps; rep++) {
            for (int intervalMs : intervalsMs) {
                report(line -> measure(line, intervalMs));
            }
        }
        return failed.sum() == 0 ? 0 : 1;
    }

    private boolean measure(ResultLine line, int intervalMs) {
        line.put("commitEveryMs", intervalMs)
                .put("partitions", partitions)
                .put("replicas", replicas)
                .put("size", size);
        String topic = createTopics(partitions, partitions, replicas).topic(0);
        Map<String, Object> settings = new HashMap<>(Map.of("batch.size", batch, "buffer.memory", 64 << 20));
        if (intervalMs > 0) {
            settings.put("transactional.id", run);
        }
        try (var producer = options.brokers().producer(settings)) {
            if (intervalMs > 0) {
                producer.initTransactions();
            }
            send(producer, topic, intervalMs, warmUpSeconds);
            acknowledged.reset();
            UsageWindow window = UsageWindow.start(options.pids());
            line.put("transactions", send(producer, topic, intervalMs, seconds));
            UsageWindow.Usage usage = window.stop();
            long records = acknowledged.sum();
            line.putRate(records, usage.seconds()).put("mbPerS", records * (double) size / 1e6 / usage.seconds());
            usage.putInto(line, records, records * size);
        }
        line.put("failed", failed.sum());
        return failed.sum() == 0;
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
