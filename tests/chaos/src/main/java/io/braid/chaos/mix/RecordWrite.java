package io.braid.chaos.mix;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Outcome;
import io.braid.chaos.history.Value;
import io.braid.chaos.load.Payload;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The write of one record with a unique value. Adds a {@code write} event to the history when the outcome is known, on
 * any thread.
 */
final class RecordWrite {
    /** The header that carries a tombstone's unique value, because a tombstone has no payload. */
    static final String TOMBSTONE_HEADER = "tombstone";

    /** Size of every fourth record. It exceeds the smallest fetch limit of the readers. */
    static final int LARGE_BYTES = 1_500;

    private static final int SMALL_BYTES = 80;

    private final HistoryFile history;
    private final String process;
    private final String topic;
    private final int partition;
    private final long value;
    private final Map<String, Object> fields = new HashMap<>();
    private final CompletableFuture<Outcome> done = new CompletableFuture<>();
    private byte[] key;
    private boolean tombstone;
    private long delayMs;

    RecordWrite(HistoryFile history, String process, String topic, int partition, long value) {
        this.history = history;
        this.process = process;
        this.topic = topic;
        this.partition = partition;
        this.value = value;
        fields.putAll(Map.of("s", history.nowMs(), "topic", topic, "k", partition, "v", Value.text(value)));
        if (topic.startsWith(MixTopics.EXPIRING)) {
            fields.put("kept-ms", MixTopics.KEPT_MS);
        }
    }

    /** Adds a field to the event. */
    RecordWrite with(String field, Object content) {
        fields.put(field, content);
        return this;
    }

    /** Gives the record a key, for a compacted topic. Only one process may write a key. */
    RecordWrite keyed(String name, boolean deletes) {
        key = name.getBytes(StandardCharsets.UTF_8);
        tombstone = deletes;
        return (deletes ? with("kept-ms", 0) : this).with("key", name);
    }

    /** Gives the record a key, for a topic that is not compacted. */
    void orderBy(String name) {
        key = name.getBytes(StandardCharsets.UTF_8);
    }

    /** Delays the record's delivery in queues. */
    void delayBy(long ms) {
        delayMs = ms;
        with("due", history.nowMs() + ms - MixTopics.CLOCK_ERROR_MS);
    }

    byte[] payload() {
        return Payload.of(value, value % 4 == 0 ? LARGE_BYTES : SMALL_BYTES);
    }

    /** Sends the record with kafka-clients. The future completes after the event is in the history. */
    CompletableFuture<Outcome> send(KafkaProducer<byte[], byte[]> producer) {
        ProducerRecord<byte[], byte[]> record =
                new ProducerRecord<>(topic, partition, key, tombstone ? null : payload());
        if (tombstone) {
            record.headers().add(TOMBSTONE_HEADER, Payload.of(value, 0));
        }
        if (delayMs > 0) {
            record.headers().add("braid.deliver.after", Long.toString(delayMs).getBytes(StandardCharsets.UTF_8));
        }
        try {
            var unused = producer.send(record, (metadata, error) -> {
                if (error == null) {
                    complete(Outcome.OK, metadata.offset());
                } else {
                    complete(Outcome.INFO, -1);
                }
            });
        } catch (RuntimeException e) {
            complete(Outcome.INFO, -1); // The producer may have queued the record before it threw.
            throw e;
        }
        return done;
    }

    /** Records the first outcome and ignores later ones. The offset is -1 if the broker reported none. */
    synchronized void complete(Outcome outcome, long offset) {
        if (!done.isDone()) {
            with("r", outcome.text()).with("o", offset);
            history.event(process, "write", fields);
            done.complete(outcome);
        }
    }
}
