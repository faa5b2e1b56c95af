package io.braid.perf.load;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Wait;
import io.braid.perf.measure.load.ClusterBenchmark;
import io.braid.perf.measure.load.FixedSchedule;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the time from a write at the source until a consumer of the standby reads the record. */
@Command(
        name = "standby",
        description = "Measure the lag of a standby cluster with many topics, of which few are active. Create a mirror"
                + " link for the prefix first.")
public final class StandbyCommand extends ClusterBenchmark {
    private static final int TOPICS_PER_REQUEST = 5_000;
    private static final long WARM_UP = Long.MIN_VALUE;

    @Option(
            names = "--standby",
            required = true,
            paramLabel = "HOST:PORT,...",
            description = "Brokers of the standby, without authentication.")
    private String standby;

    @Option(names = "--prefix", description = "Prefix of the topics.")
    private String prefix = "standby.";

    @Option(names = "--topics", description = "Topics to create at the source.")
    private int topics = 1_000_000;

    @Option(names = "--active", description = "Topics that receive records.")
    private int active = 1_000;

    @Option(names = "--rate", description = "Records per second, in all.")
    private int rate = 1_000;

    @Option(names = "--seconds", description = "Duration of the measurement.")
    private int seconds = 60;

    @Option(names = "--timeout", description = "Seconds to wait for the standby in each step.")
    private int timeoutS = 900;

    @Override
    protected void run() {
        require(topics >= active, "--active must not exceed --topics");
        List<TopicPartition> partitions = IntStream.range(0, active)
                .mapToObj(i -> new TopicPartition(name((int) (topics - 1 - (long) i * topics / active)), 0))
                .toList();
        Map<String, Object> reading =
                Brokers.at(standby).with(Map.of("allow.auto.create.topics", false, "auto.offset.reset", "earliest"));
        try (var producer =
                        new KafkaProducer<>(cluster.brokers().forKafka(), new LongSerializer(), new LongSerializer());
                var consumer = new KafkaConsumer<>(reading, new LongDeserializer(), new LongDeserializer())) {
            long startNs = System.nanoTime();
            AdminCalls.createMissing(admin(), topics, TOPICS_PER_REQUEST, this::name);
            log("waiting for the standby to copy the topics");
            String last = name(topics - 1);
            if (!Wait.until(
                    Duration.ofSeconds(timeoutS),
                    200,
                    () -> !consumer.partitionsFor(last).isEmpty())) {
                throw new KafkaException("the standby has no topic " + last + "; create a mirror link for " + prefix);
            }
            consumer.assign(partitions);
            long run = System.nanoTime(); // the key, which tells this run's records from those of earlier runs
            for (TopicPartition partition : partitions) {
                var unused = producer.send(new ProducerRecord<>(partition.topic(), run, WARM_UP));
            }
            read(consumer, run, active, timeoutS);
            long readyNs = System.nanoTime();

            log("measuring for " + seconds + " s");
            long records = (long) rate * seconds;
            Driver writer = new Driver().start("perf-writer", () -> write(producer, partitions, run, records));
            LatencyRecorder lags = read(consumer, run, records, (long) seconds + timeoutS);
            writer.finish();
            ResultLine line = line("standby")
                    .put("topics", topics)
                    .put("active", active)
                    .put("records", lags.count())
                    .put("setup_s", (readyNs - startNs) / 1e9);
            lags.putInto(line, "");
            print(line);
        }
    }

    private String name(int topic) {
        return String.format(Locale.ROOT, "%s%09d", prefix, topic);
    }

    /** Writes to the topics in turn. A record's value is the time at which it was due, so a late send counts as lag. */
    private void write(KafkaProducer<Long, Long> producer, List<TopicPartition> partitions, long run, long records) {
        FixedSchedule schedule = new FixedSchedule(System.nanoTime(), rate);
        for (long i = 0; i < records; i++) {
            long dueNs = schedule.await(i);
            var unused = producer.send(
                    new ProducerRecord<>(partitions.get((int) (i % active)).topic(), run, dueNs));
        }
    }

    private static LatencyRecorder read(KafkaConsumer<Long, Long> consumer, long run, long records, long timeoutS) {
        LatencyRecorder lags = new LatencyRecorder();
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutS);
        long left = records;
        while (left > 0) {
            if (System.nanoTime() - deadlineNs >= 0) {
                throw new KafkaException(left + " of " + records + " records did not reach the standby in time");
            }
            for (ConsumerRecord<Long, Long> record : consumer.poll(Duration.ofMillis(100))) {
                if (record.key() != null && record.key() == run) {
                    left--;
                    lags.record(record.value() == WARM_UP ? 0 : System.nanoTime() - record.value());
                }
            }
        }
        return lags;
    }
}
