package io.braid.perf.view;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.FixedSchedule;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.measure.UsageWindow;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Measures the latency from the scheduled write of records to many topics until a group reads them through the view.
 * Used once, by one thread; a second thread consumes.
 */
final class ViewLatency {
    /** The number of topics to write to, limited because the producer first fetches the metadata of each. */
    private static final int TOPICS = 200;

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MIN_RECORD_BYTES = Long.BYTES;

    private final String bootstrap;
    private final String view;
    private final LoadTopics topics;
    private final int recordBytes;

    private final LatencyRecorder took = new LatencyRecorder();
    private final AtomicLong read = new AtomicLong();
    private final Driver reader = new Driver();
    private final SendFailures failures = new SendFailures();

    ViewLatency(String bootstrap, String view, LoadTopics topics, int recordBytes) {
        this.bootstrap = bootstrap;
        this.view = view;
        this.topics = topics;
        this.recordBytes = Math.max(MIN_RECORD_BYTES, recordBytes);
    }

    /** Writes at a fixed rate and adds the latency percentiles to the line, ignoring the first third of the records. */
    void run(int rate, int seconds, List<Long> pids, ResultLine line) throws InterruptedException {
        long all = (long) rate * seconds;
        long warmUp = all / 3;
        reader.start("view-reader", () -> read(warmUp));
        try (reader;
                LoadProducer producer = ClientKind.KAFKA.producer(
                        ProducerSettings.of(Brokers.at(bootstrap)).withKafkaSettings(Map.of("linger.ms", "0")))) {
            int some = Math.min(TOPICS, topics.topics());
            for (int i = 0; i < some; i++) {
                producer.partitionCount(topic(i, some));
            }
            awaitReader(producer, topic(0, some));
            UsageWindow window = UsageWindow.start(pids);
            FixedSchedule schedule = new FixedSchedule(System.nanoTime(), rate);
            for (long i = 0; i < all; i++) {
                send(producer, topic((int) (i % some), some), schedule.await(i));
            }
            producer.flush();
            failures.throwIfAny("a send failed");
            reader.awaitNone("records are missing", TIMEOUT, 5, () -> all - read.get());
            window.stop().putInto(line, all, all * recordBytes);
            took.putInto(line, "");
        }
    }

    private String topic(int i, int some) {
        return topics.topic((int) ((long) i * topics.topics() / some));
    }

    private void send(LoadProducer producer, String topic, long dueNs) {
        byte[] value = new byte[recordBytes];
        ByteBuffer.wrap(value).putLong(dueNs);
        producer.send(topic, 0, value, failures);
    }

    /** Writes probe records with timestamp 0 until the group receives one. */
    private void awaitReader(LoadProducer producer, String topic) throws InterruptedException {
        reader.awaitNone("probe record is missing", TIMEOUT, 50, () -> {
            send(producer, topic, 0);
            return 1 - read.get();
        });
        producer.flush();
        TimeUnit.MILLISECONDS.sleep(500); // Let in-flight probe records arrive before counting starts.
        read.set(0);
    }

    private void read(long warmUp) {
        String group = "views-" + Long.toString(System.nanoTime(), 36);
        try (var consumer = Brokers.at(bootstrap).consumer(Map.of("group.id", group, "auto.offset.reset", "latest"))) {
            consumer.subscribe(List.of(view));
            while (!reader.stopping()) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
                    long dueNs = ByteBuffer.wrap(record.value()).getLong();
                    if (read.getAndIncrement() >= warmUp && dueNs != 0) {
                        took.record(System.nanoTime() - dueNs);
                    }
                }
            }
        }
    }
}
