package io.braid.broker.node;

import static io.braid.broker.node.Waits.FAST_POLL;
import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * An idempotent producer that sends numbered records round-robin until it is stopped. Checks that every acknowledged
 * record is stored exactly once, at the acknowledged offset and in order.
 */
public final class NumberedRecords implements AutoCloseable {
    /** An acknowledged record, with its position and the time of the acknowledgment. */
    public record Acked(long number, int partition, long offset, long atNs) {}

    private final String topic;
    private final int partitions;
    private final long pauseMs;
    private final KafkaProducer<byte[], byte[]> producer;
    private final ConcurrentLinkedQueue<Acked> acked = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Exception> failed = new ConcurrentLinkedQueue<>();
    private final AtomicLong acks = new AtomicLong();
    private final AtomicBoolean stop = new AtomicBoolean();
    private final Thread sender = new Thread(this::send);
    private final int valueBytes;
    private volatile long sent;

    /** @param pauseMs the pause between rounds over the partitions, or 0 for none */
    public NumberedRecords(Properties client, String topic, int partitions, long pauseMs) {
        this(client, topic, partitions, pauseMs, 100);
    }

    public NumberedRecords(Properties client, String topic, int partitions, long pauseMs, int valueBytes) {
        this.valueBytes = valueBytes;
        this.topic = topic;
        this.partitions = partitions;
        this.pauseMs = pauseMs;
        this.producer = new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
    }

    public void start() {
        sender.start();
    }

    /** Returns client settings that tolerate every failure that the tests inject. */
    public static Properties resilientClient(String bootstrap) {
        Properties client = new Properties();
        client.put("bootstrap.servers", bootstrap);
        client.put("acks", "all");
        client.put("enable.idempotence", "true");
        client.put("delivery.timeout.ms", "600000");
        client.put("max.block.ms", "600000");
        client.put("reconnect.backoff.max.ms", "100");
        return client;
    }

    private void send() {
        try {
            sendUntilStopped();
        } catch (KafkaException e) {
            if (!stop.get()) {
                failed.add(e);
            }
        }
    }

    private void sendUntilStopped() {
        long number = 0;
        while (!stop.get()) {
            long n = number++;
            byte[] value = ByteBuffer.allocate(valueBytes).putLong(n).array();
            var unused = producer.send(new ProducerRecord<>(topic, (int) (n % partitions), null, value), (m, e) -> {
                if (e != null) {
                    failed.add(e);
                } else {
                    acked.add(new Acked(n, m.partition(), m.offset(), System.nanoTime()));
                    acks.incrementAndGet();
                }
            });
            sent = number;
            if (pauseMs > 0 && number % partitions == 0) {
                pause();
            }
        }
    }

    private void pause() {
        try {
            Thread.sleep(pauseMs);
        } catch (InterruptedException e) {
            stop.set(true);
        }
    }

    public long acks() {
        return acks.get();
    }

    /** Returns the number of records that the producer retried after an error. */
    public long retries() {
        return producer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("record-retry-total")
                        && metric.getKey().group().equals("producer-metrics"))
                .mapToLong(metric -> ((Double) metric.getValue().metricValue()).longValue())
                .sum();
    }

    public void awaitAcks(long count) {
        awaitLong(count + " records are acknowledged")
                .pollInterval(FAST_POLL)
                .failFast(() -> assertThat(failed).isEmpty())
                .until(() -> acks.get() >= count);
    }

    /**
     * Waits until every partition has acknowledged a record sent after this call. Returns the time at which the last
     * partition did so.
     */
    public long awaitEveryPartition() {
        long fromNumber = sent;
        long fromNs = System.nanoTime();
        Map<Integer, Long> firstAckNs = awaitLong("every partition has acknowledged a new record")
                .failFast(() -> assertThat(failed).isEmpty())
                .until(
                        () -> acked.stream()
                                .filter(a -> a.number() > fromNumber)
                                .collect(Collectors.toMap(Acked::partition, a -> a.atNs() - fromNs, Math::min)),
                        first -> first.size() == partitions);
        return fromNs + Math.max(0, Collections.max(firstAckNs.values()));
    }

    /** Stops sending and waits for the records in flight. */
    public void finish() throws InterruptedException {
        stop.set(true);
        sender.join();
        producer.flush();
        assertThat(failed).isEmpty();
        assertThat(acked).hasSize((int) sent);
    }

    /** Returns the records acknowledged so far. */
    public List<Acked> acked() {
        return List.copyOf(acked);
    }

    long sent() {
        return sent;
    }

    /** Reads the topic and compares it with the acknowledged records. */
    public void check(Properties client) {
        long[][] numbers = new long[partitions][];
        List<TopicPartition> all = new ArrayList<>();
        for (int p = 0; p < partitions; p++) {
            all.add(new TopicPartition(topic, p));
        }
        BitSet seen = new BitSet((int) sent);
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(all);
            consumer.seekToBeginning(all);
            Map<TopicPartition, Long> ends = consumer.endOffsets(all);
            long total = 0;
            for (int p = 0; p < partitions; p++) {
                numbers[p] = new long[ends.get(all.get(p)).intValue()];
                total += numbers[p].length;
            }
            assertThat(total).isEqualTo(sent);
            long got = 0;
            while (got < total) {
                for (ConsumerRecord<byte[], byte[]> r : consumer.poll(Duration.ofSeconds(1))) {
                    long number = ByteBuffer.wrap(r.value()).getLong();
                    assertThat(seen.get((int) number))
                            .as("record %d is duplicated", number)
                            .isFalse();
                    seen.set((int) number);
                    numbers[r.partition()][(int) r.offset()] = number;
                    got++;
                }
            }
        }
        for (int p = 0; p < partitions; p++) {
            for (int i = 1; i < numbers[p].length; i++) {
                assertThat(numbers[p][i]).as("order in partition %d", p).isGreaterThan(numbers[p][i - 1]);
            }
        }
        for (Acked a : acked) {
            assertThat(numbers[a.partition()][(int) a.offset()]).isEqualTo(a.number());
        }
    }

    @Override
    public void close() {
        stop.set(true);
        producer.close(Duration.ZERO);
    }
}
