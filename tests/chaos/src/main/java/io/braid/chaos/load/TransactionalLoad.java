package io.braid.chaos.load;

import io.braid.chaos.history.Errors;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.perf.measure.Wait;
import io.braid.perf.measure.load.ClientKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * The transactional load. Two producers write transactions to a dedicated topic, and two
 * group members copy them exactly once to a result topic. Used by one thread; each client has a dedicated thread.
 */
public final class TransactionalLoad implements AutoCloseable {
    static final String INPUT = "chaos-transactions";
    static final String OUTPUT = "chaos-results";
    static final int MEAN_POLLS_BEFORE_CRASH = 60;

    /** The topics to create before {@link #start}, each with {@link #PARTITIONS} partitions. */
    public static final List<String> TOPICS = List.of(INPUT, OUTPUT);

    public static final int PARTITIONS = 6;
    public static final String GROUP = "group-transactions";
    private static final int CLIENTS = 2;
    /** The first transactional producer's number; greater than those of all non-transactional producers. */
    private static final int FIRST_NUMBER = 60_000;

    private final ClientKind client;
    private final Clients clients;
    private final HistoryFile history;
    private final List<TransactionWriter> writers = new ArrayList<>();
    private final List<Workload> transformers = new ArrayList<>();
    /** The offset of the last record that the final read returned from each partition. */
    private final Map<TopicPartition, Long> lastRecord = new HashMap<>();

    /**
     * Creates a load without starting it.
     *
     * @param client the library of one group member; all other clients use kafka-clients
     */
    public TransactionalLoad(ClientKind client, Clients clients, long seed) {
        this.client = client;
        this.clients = clients;
        this.history = clients.history();
        for (int i = 0; i < CLIENTS; i++) {
            writers.add(new TransactionWriter(clients, FIRST_NUMBER + i, seed + i));
            transformers.add(
                    i == 0 && client == ClientKind.BRAID
                            ? new ScanningTransformer(clients, "x" + i, seed + CLIENTS + i)
                            : new KafkaTransformer(clients, "x" + i, seed + CLIENTS + i));
        }
    }

    /** Returns a load for another cluster, with the same transactional ids and new values. Call after {@link #close}. */
    public TransactionalLoad successor(Clients next, long seed) {
        TransactionalLoad load = new TransactionalLoad(client, next, seed);
        for (int i = 0; i < CLIENTS; i++) {
            load.writers.get(i).continueAfter(writers.get(i));
        }
        return load;
    }

    /** Interrupts the clients, so that {@link #close} does not wait for a cluster that no longer exists. */
    public void abandon() {
        writers.forEach(Workload::abandon);
        transformers.forEach(Workload::abandon);
    }

    /**
     * Adds a producer that commits one record after another to the returned partition. Call before {@link #start}.
     *
     * @param onCommitted receives the time of each commit
     */
    public TopicPartition addBusyWriter(LongConsumer onCommitted) {
        writers.add(new TransactionWriter(clients, FIRST_NUMBER + writers.size(), 0).busy(onCommitted));
        return new TopicPartition(INPUT, 0);
    }

    public void start() {
        writers.forEach(Workload::start);
        transformers.forEach(Workload::start);
    }

    /**
     * Stops the producers, waits until every record is transformed, and reads both topics to the end. Call after all
     * faults are healed.
     */
    public void readAll(Duration timeout) {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        Workload.stopAll(writers);
        try (KafkaConsumer<byte[], byte[]> reader = member(clients, Op.FINAL_READER)) {
            read(reader, INPUT, false, deadlineNs);
            if (!Wait.until(Duration.ofNanos(deadlineNs - System.nanoTime()), 200, () -> isTransformed(reader))) {
                history.stuck(GROUP, "did not reach the end of " + INPUT);
            }
            Workload.stopAll(transformers);
            read(reader, OUTPUT, true, System.nanoTime() + timeout.toNanos());
        }
    }

    /** Whether the group's committed offsets cover every record that the reader has read. */
    private boolean isTransformed(KafkaConsumer<byte[], byte[]> reader) {
        try {
            Map<TopicPartition, OffsetAndMetadata> committed = reader.committed(reader.assignment());
            // A transaction marker also occupies an offset, which the group reads past but does not commit.
            return lastRecord.keySet().stream()
                    .allMatch(each ->
                            committed.get(each) != null && committed.get(each).offset() > lastRecord.get(each));
        } catch (KafkaException e) {
            return false;
        }
    }

    private void read(KafkaConsumer<byte[], byte[]> reader, String from, boolean results, long deadlineNs) {
        Map<Integer, List<Long>> found = new TreeMap<>();
        List<TopicPartition> all = Clients.partitions(from, PARTITIONS);
        try (KafkaConsumer<byte[], byte[]> any =
                clients.consumer(Op.FINAL_READER, Map.of("default.api.timeout.ms", 60_000))) {
            reader.assign(all);
            reader.seekToBeginning(all);
            Map<TopicPartition, Long> ends = any.endOffsets(all);
            while (all.stream().anyMatch(partition -> reader.position(partition) < ends.get(partition))) {
                if (System.nanoTime() > deadlineNs) {
                    history.stuck(Op.FINAL_READER, "an open transaction blocks readers of " + from);
                    break;
                }
                reader.poll(Duration.ofMillis(200)).forEach(record -> keep(record, found));
            }
        } catch (KafkaException e) {
            history.stuck(Op.FINAL_READER, "cannot read " + from + ": " + Errors.text(e));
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

    /** Stops all clients. */
    @Override
    public void close() {
        transformers.forEach(Workload::stop);
        Workload.stopAll(writers);
        Workload.stopAll(transformers);
    }

    static KafkaConsumer<byte[], byte[]> member(Clients clients, String name) {
        return clients.member(name, GROUP, "classic", Map.of("isolation.level", "read_committed"));
    }
}
