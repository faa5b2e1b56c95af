package io.braid.perf.view;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.FixedSchedule;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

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
    private final AtomicBoolean stop = new AtomicBoolean();
    private final AtomicReference<Exception> failure = new AtomicReference<>();

    ViewLatency(String bootstrap, String view, LoadTopics topics, int recordBytes) {
        this.bootstrap = bootstrap;
        this.view = view;
        this.topics = topics;
        this.recordBytes = Math.max(MIN_RECORD_BYTES, recordBytes);
    }

    /** Writes at a fixed rate and adds the latency percentiles to the line, ignoring the first third of the records. */
    void run(int rate, int seconds, List<Long> pids, ResultLine line) throws IOException, InterruptedException {
        long all = (long) rate * seconds;
        long warmUp = all / 3;
        Thread reader = new Thread(() -> read(warmUp), "view-reader");
        reader.start();
        try (LoadProducer producer = ClientKind.KAFKA.producer(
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
            await(all);
            window.stop().putInto(line, all, all * recordBytes);
            took.putInto(line, "");
        } finally {
            stop.set(true);
            reader.join();
        }
    }

    private String topic(int i, int some) {
        return topics.topic((int) ((long) i * topics.topics() / some));
    }

    private void send(LoadProducer producer, String topic, long dueNs) {
        byte[] value = new byte[recordBytes];
        ByteBuffer.wrap(value).putLong(dueNs);
        producer.send(topic, 0, value, (offset, problem) -> {
            if (problem != null) {
                failure.compareAndSet(null, problem);
            }
        });
    }

    /** Writes probe records with timestamp 0 until the group receives one. */
    private void awaitReader(LoadProducer producer, String topic) throws IOException, InterruptedException {
        long startedNs = System.nanoTime();
        while (read.get() == 0) {
            checkOn(startedNs);
            send(producer, topic, 0);
            TimeUnit.MILLISECONDS.sleep(50);
        }
        producer.flush();
        TimeUnit.MILLISECONDS.sleep(500); // Let in-flight probe records arrive before counting starts.
        read.set(0);
    }

    private void await(long records) throws IOException, InterruptedException {
        long startedNs = System.nanoTime();
        while (read.get() < records) {
            checkOn(startedNs);
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    private void checkOn(long startedNs) throws IOException {
        if (failure.get() != null || System.nanoTime() - startedNs > TIMEOUT.toNanos()) {
            throw new IOException("the view stopped delivering after " + read.get() + " records", failure.get());
        }
    }

    private void read(long warmUp) {
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "group.id",
                        "views-" + Long.toString(System.nanoTime(), 36),
                        "auto.offset.reset",
                        "latest"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(view));
            while (!stop.get()) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
                    long dueNs = ByteBuffer.wrap(record.value()).getLong();
                    if (read.getAndIncrement() >= warmUp && dueNs != 0) {
                        took.record(System.nanoTime() - dueNs);
                    }
                }
            }
        } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }
}
