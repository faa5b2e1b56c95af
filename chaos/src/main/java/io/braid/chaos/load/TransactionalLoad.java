package io.braid.chaos.load;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.perf.measure.ClientKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The transactional load. Two producers write transactions to a dedicated topic, and two
 * group members copy them exactly once to a result topic. Used by one thread; each client has a dedicated thread.
 */
public final class TransactionalLoad implements AutoCloseable {
    static final int PARTITIONS = 6;
    public static final String GROUP = "group-transactions";
    private static final int CLIENTS = 2;
    /** The first transactional producer's number; greater than those of all non-transactional producers. */
    private static final int FIRST_NUMBER = 60_000;

    private final ClientKind client;
    private final String bootstrap;
    private final String topic;
    private final HistoryFile history;
    private final List<TransactionWriter> writers = new ArrayList<>();
    private final List<Transformer> transformers = new ArrayList<>();
    private final List<Thread> writing = new ArrayList<>();
    private final List<Thread> transforming = new ArrayList<>();
    /** The offset of the last record that the final read returned from each partition. */
    private final Map<TopicPartition, Long> lastRecord = new HashMap<>();

    /**
     * Creates a load whose topic names start with {@code topic}.
     *
     * @param client the library of one group member; all other clients use kafka-clients
     */
    public TransactionalLoad(ClientKind client, String bootstrap, String topic, HistoryFile history, long seed) {
        this.client = client;
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.history = history;
        for (int i = 0; i < CLIENTS; i++) {
            writers.add(new TransactionWriter(this, history, FIRST_NUMBER + i, seed + i));
            transformers.add(
                    i == 0 && client == ClientKind.BRAID
                            ? new ScanningTransformer(this, history, "x" + i, seed + CLIENTS + i)
                            : new KafkaTransformer(this, history, "x" + i, seed + CLIENTS + i));
        }
    }

    /** Returns a load for another cluster, with the same transactional ids and new values. Call after {@link #close}. */
    public TransactionalLoad successor(String nextBootstrap, long seed) {
        TransactionalLoad load = new TransactionalLoad(client, nextBootstrap, topic, history, seed);
        for (int i = 0; i < CLIENTS; i++) {
            load.writers.get(i).continueAfter(writers.get(i));
        }
        return load;
    }

    /** Interrupts the clients, so that {@link #close} does not wait for a cluster that no longer exists. */
    public void abandon() {
        writers.forEach(TransactionWriter::stop);
        transformers.forEach(Transformer::stop);
        writing.forEach(Thread::interrupt);
        transforming.forEach(Thread::interrupt);
    }

    /** The topics to create before {@link #start}, each with {@link #PARTITIONS} partitions. */
    public List<String> topics() {
        return List.of(inputTopic(), outputTopic());
    }

    public int partitions() {
        return PARTITIONS;
    }

    String bootstrap() {
        return bootstrap;
    }

    String inputTopic() {
        return topic + "-transactions";
    }

    String outputTopic() {
        return topic + "-results";
    }

    /**
     * Adds a producer that commits one record after another to the returned partition. Call before {@link #start}.
     *
     * @param onCommitted receives the time of each commit
     */
    public TopicPartition addBusyWriter(LongConsumer onCommitted) {
        writers.add(new TransactionWriter(this, history, FIRST_NUMBER + writers.size(), 0).busy(onCommitted));
        return new TopicPartition(inputTopic(), 0);
    }

    public void start() {
        writers.forEach(writer -> writing.add(start(writer)));
        transformers.forEach(transformer -> transforming.add(start(transformer)));
    }

    private Thread start(Runnable work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (InterruptException e) {
                        // The client was abandoned.
                    } catch (RuntimeException | Error e) {
                        history.note(Op.Note.Kind.STUCK, "transactions", "a client failed: " + Errors.text(e));
                    }
                },
                "chaos-transactions");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /**
     * Stops the producers, waits until every record is transformed, and reads both topics to the end. Call after all
     * faults are healed.
     */
    public void readAll(Duration timeout) {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        writers.forEach(TransactionWriter::stop);
        writing.forEach(TransactionalLoad::join);
        try (KafkaConsumer<byte[], byte[]> reader = consumer(Op.FINAL_READER, GROUP)) {
            read(reader, inputTopic(), false, deadlineNs);
            while (!isTransformed(reader)) {
                if (System.nanoTime() > deadlineNs) {
                    history.note(Op.Note.Kind.STUCK, GROUP, "did not reach the end of " + inputTopic());
                    break;
                }
                pause(200);
            }
            transformers.forEach(Transformer::stop);
            transforming.forEach(TransactionalLoad::join);
            read(reader, outputTopic(), true, System.nanoTime() + timeout.toNanos());
        }
    }

    /** Whether the group's committed offsets cover every record that the reader has read. */
    private boolean isTransformed(KafkaConsumer<byte[], byte[]> reader) {
        try {
            Map<TopicPartition, OffsetAndMetadata> committed = reader.committed(Set.copyOf(partitions(inputTopic())));
            // A transaction marker also occupies an offset, which the group reads past but does not commit.
            return reader.assignment().stream()
                    .allMatch(partition -> lastRecord.getOrDefault(partition, -1L)
                            < (committed.get(partition) == null
                                    ? 0
                                    : committed.get(partition).offset()));
        } catch (KafkaException e) {
            return false;
        }
    }

    private void read(KafkaConsumer<byte[], byte[]> reader, String from, boolean results, long deadlineNs) {
        Map<Integer, List<Long>> found = new TreeMap<>();
        List<TopicPartition> all = partitions(from);
        try (KafkaConsumer<byte[], byte[]> any = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            reader.assign(all);
            reader.seekToBeginning(all);
            Map<TopicPartition, Long> ends = any.endOffsets(all);
            while (all.stream().anyMatch(partition -> reader.position(partition) < ends.get(partition))) {
                if (System.nanoTime() > deadlineNs) {
                    history.note(Op.Note.Kind.STUCK, Op.FINAL_READER, "an open transaction blocks readers of " + from);
                    break;
                }
                reader.poll(Duration.ofMillis(200)).forEach(record -> keep(record, found));
            }
        } catch (KafkaException e) {
            history.note(Op.Note.Kind.STUCK, Op.FINAL_READER, "cannot read " + from + ": " + Errors.text(e));
        }
        found.forEach((partition, values) -> history.add(new Op.Found(history.nowMs(), results, partition, values)));
    }

    private void keep(ConsumerRecord<byte[], byte[]> record, Map<Integer, List<Long>> found) {
        OptionalLong value = Payload.read(record.value());
        if (value.isPresent()) {
            found.computeIfAbsent(record.partition(), p -> new ArrayList<>()).add(value.getAsLong());
        } else {
            history.note(
                    Op.Note.Kind.CORRUPT,
                    Op.FINAL_READER,
                    record.topic() + "-" + record.partition() + " offset " + record.offset()
                            + " has a corrupt payload");
        }
        lastRecord.put(new TopicPartition(record.topic(), record.partition()), record.offset());
    }

    private static List<TopicPartition> partitions(String of) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(of, partition))
                .collect(Collectors.toList());
    }

    /** Stops all clients. */
    @Override
    public void close() {
        writers.forEach(TransactionWriter::stop);
        transformers.forEach(Transformer::stop);
        writing.forEach(TransactionalLoad::join);
        transforming.forEach(TransactionalLoad::join);
    }

    KafkaProducer<byte[], byte[]> producer(String transactionalId) {
        Map<String, Object> settings = common(transactionalId);
        settings.put("transactional.id", transactionalId);
        settings.put("transaction.timeout.ms", 15_000);
        settings.put("max.block.ms", 10_000);
        settings.put("delivery.timeout.ms", 60_000);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    KafkaConsumer<byte[], byte[]> consumer(String name, String group) {
        Map<String, Object> settings = common(name);
        settings.put("group.id", group);
        settings.put("session.timeout.ms", 6_000);
        settings.put("heartbeat.interval.ms", 1_000);
        settings.put("isolation.level", "read_committed");
        settings.put("enable.auto.commit", false);
        settings.put("auto.offset.reset", "earliest");
        settings.put("default.api.timeout.ms", 15_000);
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private Map<String, Object> common(String name) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("client.id", name);
        settings.put("request.timeout.ms", 8_000);
        settings.put("metadata.max.age.ms", 10_000);
        settings.put("reconnect.backoff.max.ms", 500);
        return settings;
    }

    static void pause(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join(120_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
