package io.braid.chaos.mix;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.chaos.history.Op;
import io.braid.chaos.history.Value;
import io.braid.chaos.load.Clients;
import io.braid.chaos.load.Payload;
import io.braid.perf.measure.AdminCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;

/** A share group with key order, delays, backoff and dead letters, and the knowledge that its workers share. Thread-safe. */
final class QueueGroup {
    static final int LOCK_MS = 2_000;
    private static final long FINAL_READ_MS = 30_000;

    private record Position(String topic, int partition, long offset) {
        static Position of(ConsumerRecord<?, ?> record) {
            return new Position(record.topic(), record.partition(), record.offset());
        }
    }

    final String name;
    final List<String> topics;
    private final List<String> prefixes;
    private final Clients clients;
    private final Admin admin;
    private final Set<Position> confirmed = ConcurrentHashMap.newKeySet();
    /** The highest delivered offset of each key. A move can continue a key in another partition of a view. */
    private final Map<String, Long> newestOffsets = new ConcurrentHashMap<>();

    private volatile boolean finished;

    /** @param prefixes the prefixes of the topics whose records the group receives */
    QueueGroup(MixWorkload.Route route, String name, List<String> topics, List<String> prefixes) {
        this.clients = route.clients();
        this.admin = route.admin();
        this.name = name;
        this.topics = topics;
        this.prefixes = prefixes;
    }

    private String deadLetterTopic() {
        return "dlq." + name;
    }

    void create(Map<String, String> overrides) {
        NewTopic deadLetters = AdminCalls.topic(deadLetterTopic(), 2);
        MixTopics.create(admin, deadLetters.configs(Map.of("errors.deadletterqueue.group.enable", "true")));
        Map<String, String> settings = new HashMap<>(Map.of(
                "share.auto.offset.reset", "earliest",
                "share.isolation.level", "read_committed",
                "share.record.lock.duration.ms", Integer.toString(LOCK_MS),
                "share.ordering", "key",
                "share.delay.enable", "true",
                "share.retry.backoff.ms", "50",
                "errors.deadletterqueue.topic.name", deadLetterTopic(),
                "errors.deadletterqueue.copy.record.enable", "true"));
        settings.putAll(overrides);
        MixTopics.configure(admin, ConfigResource.Type.GROUP, name, settings);
    }

    private static String orderOf(ConsumerRecord<byte[], byte[]> record) {
        return record.partition() + "/" + new String(record.key(), UTF_8);
    }

    void onDelivered(ConsumerRecord<byte[], byte[]> record) {
        if (record.key() != null) {
            newestOffsets.merge(orderOf(record), record.offset(), Math::max);
        }
    }

    /** Returns whether a worker has received a later record with the same key. */
    boolean isPassed(ConsumerRecord<byte[], byte[]> record) {
        return record.key() != null && newestOffsets.get(orderOf(record)) > record.offset();
    }

    void onConfirmed(ConsumerRecord<byte[], byte[]> record) {
        confirmed.add(Position.of(record));
    }

    boolean isConfirmed(ConsumerRecord<byte[], byte[]> record) {
        return confirmed.contains(Position.of(record));
    }

    boolean isFinished() {
        return finished;
    }

    /** Polls until the group has finished all records, then records its dead letters. */
    void finish(Runnable poll) {
        long deadlineMs = clients.history().nowMs() + FINAL_READ_MS;
        KafkaConsumer<byte[], byte[]> reader = clients.consumer(name, Map.of("auto.offset.reset", "earliest"));
        try {
            Map<TopicPartition, Long> unfinished = ends(reader, topics);
            while (!unfinished.isEmpty()) {
                checkDeadline(deadlineMs, unfinished);
                poll.run();
                var offsets = admin.listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec()));
                AdminCalls.get(offsets.partitionsToOffsetInfo(name)).forEach((partition, start) -> {
                    if (start != null && start.startOffset() >= unfinished.getOrDefault(partition, 0L)) {
                        unfinished.remove(partition);
                    }
                });
            }
            readDeadLetters(reader, deadlineMs);
            finished = true;
        } finally {
            reader.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private void readDeadLetters(KafkaConsumer<byte[], byte[]> reader, long deadlineMs) {
        List<String> rejected = new ArrayList<>();
        List<String> exhausted = new ArrayList<>();
        Map<TopicPartition, Long> unread = ends(reader, List.of(deadLetterTopic()));
        reader.assign(unread.keySet());
        while (!unread.isEmpty()) {
            checkDeadline(deadlineMs, unread);
            for (ConsumerRecord<byte[], byte[]> letter : reader.poll(Duration.ofMillis(100))) {
                if (letter.value() != null) { // The dead letter of a deleted record has no copy.
                    Header reason = letter.headers().lastHeader("__dlq.errors.message");
                    List<String> values = new String(reason.value(), UTF_8).contains("rejected") ? rejected : exhausted;
                    valueOf(letter).ifPresent(value -> values.add(Value.text(value)));
                }
            }
            unread.entrySet().removeIf(end -> reader.position(end.getKey()) >= end.getValue());
        }
        Map<String, Object> fields =
                Map.of("group", name, "prefixes", prefixes, "rejected", rejected, "exhausted", exhausted);
        clients.history().event(name, "dead-letters", fields);
    }

    /** Returns a record's unique value, or reports that the record is corrupt. */
    OptionalLong valueOf(ConsumerRecord<byte[], byte[]> record) {
        OptionalLong value = Payload.read(record.value());
        if (value.isEmpty()) {
            clients.history().note(Op.Note.Kind.CORRUPT, name, "unexpected bytes in " + Position.of(record));
        }
        return value;
    }

    /** Returns the end offsets of the partitions that have had records. */
    private static Map<TopicPartition, Long> ends(KafkaConsumer<byte[], byte[]> reader, List<String> names) {
        Map<TopicPartition, Long> ends = new HashMap<>(reader.endOffsets(names.stream()
                .flatMap(topic -> Clients.partitions(reader, topic).stream())
                .toList()));
        ends.values().removeIf(end -> end == 0);
        return ends;
    }

    private void checkDeadline(long deadlineMs, Map<TopicPartition, Long> ends) {
        if (clients.history().nowMs() > deadlineMs) {
            throw new TimeoutException("the share group " + name + " has not reached the offsets " + ends);
        }
    }
}
