package io.braid.chaos.mix;

import io.braid.chaos.history.Outcome;
import io.braid.chaos.history.Value;
import io.braid.chaos.load.Clients;
import io.braid.chaos.load.TransactionWriter;
import io.braid.perf.measure.AdminCalls;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs transactions that each commit offsets and write to a permanent topic, expiring topics, a compacted topic and
 * empty topics that are about to be deleted. The producer is idle most of the time, so a fault usually hits the first
 * batches of a transaction, which wait for the coordinator.
 */
final class Transactions extends MixWorkload {
    private static final int KEYS = 12;
    /** The number of rarely written topics. With this many, a topic is often deleted between two writes. */
    private static final int RARE_TOPICS = 40;

    /**
     * The number of partitions for which each transaction commits its offset. The window advances by one partition per
     * transaction, so each partition's offset is overwritten a few times and then left alone. The final offsets
     * therefore reveal a commit that was lost long before.
     */
    private static final int OFFSET_PARTITIONS = 3;

    private record EmptyTopic(String name, long createdMs) {}

    private final Deque<EmptyTopic> emptyTopics = new ArrayDeque<>();
    private int created;
    private long offset = OFFSET_PARTITIONS;

    Transactions(Route route, String name) {
        super(route, name);
    }

    @Override
    public void run() throws InterruptedException {
        KafkaProducer<byte[], byte[]> producer = clients.producer(
                name,
                Map.of(
                        "transactional.id", name,
                        "transaction.timeout.ms", 15_000,
                        "delivery.timeout.ms", 30_000,
                        "linger.ms", 20,
                        "retry.backoff.ms", 20));
        try {
            producer.initTransactions();
            while (!stopping()) {
                transact(producer, chooseWrites(producer));
                createEmptyTopics();
                Thread.sleep(200 + random.nextInt(600));
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    /** Picks a transaction's records and fetches their topics' metadata, so that the batches leave together. */
    private List<RecordWrite> chooseWrites(KafkaProducer<byte[], byte[]> producer) {
        List<RecordWrite> writes = new ArrayList<>();
        writes.add(write(producer, MixTopics.KEPT_LOG));
        for (int i = 0; i < 5; i++) {
            writes.add(write(producer, MixTopics.EXPIRING_LOG));
        }
        writes.add(write(producer, MixTopics.EXPIRING + random.nextInt(RARE_TOPICS)));
        int key = random.nextInt(KEYS);
        int partitions = producer.partitionsFor(MixTopics.TABLE).size();
        writes.add(write(MixTopics.TABLE, key % partitions).keyed(name + "/" + key, random.nextInt(4) == 0));
        long dueMs = history.nowMs() - MixTopics.EMPTY_RETENTION_MS + 600 - random.nextInt(1_200);
        while (!emptyTopics.isEmpty() && emptyTopics.peek().createdMs() <= dueMs) {
            writes.add(write(producer, emptyTopics.remove().name()));
        }
        return writes;
    }

    private RecordWrite write(KafkaProducer<byte[], byte[]> producer, String topic) {
        return write(topic, random.nextInt(producer.partitionsFor(topic).size()));
    }

    private void transact(KafkaProducer<byte[], byte[]> producer, List<RecordWrite> writes) {
        String id = Value.text(values.getAsLong());
        Outcome outcome = Outcome.FAIL; // Only a commit request can commit the transaction.
        long commitMs = -1;
        offset++;
        List<Long> partitions = LongStream.range(offset - OFFSET_PARTITIONS, offset)
                .mapToObj(index -> index % MixTopics.INPUT_PARTITIONS)
                .toList();
        try {
            producer.beginTransaction();
            for (RecordWrite write : writes) {
                var unused = write.with("transaction", id).send(producer);
            }
            producer.flush();
            sendOffsets(producer, partitions);
            if (random.nextInt(3) == 0) {
                producer.abortTransaction();
            } else {
                outcome = Outcome.INFO;
                commitMs = history.nowMs();
                TransactionWriter.commit(producer);
                outcome = Outcome.OK;
            }
        } finally {
            Map<String, Object> fields = new HashMap<>(Map.of("group", name, "k", partitions, "o", offset));
            fields.putAll(Map.of("transaction", id, "s", commitMs, "r", outcome.text()));
            history.event(name, "transaction", fields);
        }
    }

    @SuppressWarnings("removal") // The group has no consumer that could provide its metadata.
    private void sendOffsets(KafkaProducer<byte[], byte[]> producer, List<Long> partitions) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        partitions.forEach(partition ->
                offsets.put(new TopicPartition(MixTopics.INPUT, partition.intValue()), new OffsetAndMetadata(offset)));
        producer.sendOffsetsToTransaction(offsets, new ConsumerGroupMetadata(name));
    }

    /**
     * Records the group's final offsets. The consumer requests stable offsets, so it waits for transactions that are
     * still completing.
     */
    @Override
    public void readFinalState() {
        Set<TopicPartition> all = Set.copyOf(Clients.partitions(MixTopics.INPUT, MixTopics.INPUT_PARTITIONS));
        List<Long> partitions = new ArrayList<>();
        List<Long> offsets = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(name, Map.of("group.id", name))) {
            consumer.committed(all).forEach((partition, committed) -> {
                if (committed != null) {
                    partitions.add((long) partition.partition());
                    offsets.add(committed.offset());
                }
            });
        }
        Map<String, Object> fields = Map.of("group", name, "k", partitions, "o", offsets);
        history.event(name, "group-offsets", fields);
    }

    /** Requests two new topics without waiting. If the request fails, the producer creates them later. */
    private void createEmptyTopics() {
        List<String> names = List.of(nextTopic(), nextTopic());
        admin.createTopics(
                names.stream().map(topic -> AdminCalls.topic(topic, 1)).toList());
        names.forEach(topic -> emptyTopics.add(new EmptyTopic(topic, history.nowMs())));
    }

    private String nextTopic() {
        return MixTopics.PREFIX + name + "." + created++;
    }
}
