package io.braid.simulation.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.client.producer.ProducerRecord;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** One record that a client sent. Its value starts with a number that identifies it. */
public final class Write {
    /** What the writer knows about the record's transaction. A record outside a transaction counts as committed. */
    public enum Decision {
        OPEN,
        UNKNOWN,
        COMMITTED,
        ABORTED
    }

    /** The header that identifies the write of a tombstone. */
    public static final String TOMBSTONE = "tombstone";

    public final int id;
    public final TopicHistory topic;
    public final int partition;
    /** Records of one writer and partition must be stored in the order of their ids. */
    public final String writer;

    public final String key;
    public final String value;
    public final long sentMs;
    public Supplier<Decision> decision = () -> Decision.COMMITTED;
    /** Runs when a {@code read_committed} consumer receives the record. */
    public Runnable onReadCommitted = () -> {};

    long offset = -1;
    boolean rejected;
    boolean destroyed;

    Write(int id, TopicHistory topic, int partition, String writer, String key, int padding, long sentMs) {
        this.id = id;
        this.topic = topic;
        this.partition = partition;
        this.writer = writer;
        this.key = key;
        this.sentMs = sentMs;
        value = id + ":" + "x".repeat(padding);
    }

    /** Returns the value by which the ledger knows a record. */
    public static String valueOf(ConsumerRecord<String, String> record) {
        return record.value() != null
                ? record.value()
                : new String(record.headers().lastHeader(TOMBSTONE).value(), UTF_8);
    }

    /** Returns the offset that an acknowledgment or a reader revealed, or -1. */
    public long offset() {
        return offset;
    }

    /** Returns whether an error has promised that this record is not stored. */
    public boolean isRejected() {
        return rejected;
    }

    /** Returns whether the record's transaction has committed, or has ended with an unknown outcome. */
    public boolean mayBeCommitted() {
        return decision.get() == Decision.COMMITTED || decision.get() == Decision.UNKNOWN;
    }

    /** Returns whether every reader must receive this record. */
    public boolean isOwed() {
        return offset >= 0 && decision.get() == Decision.COMMITTED && !destroyed && !topic.mayDelete(this);
    }

    public ProducerRecord<String, String> toBraid() {
        return new ProducerRecord<>(topic.name, partition, key, value);
    }

    public org.apache.kafka.clients.producer.ProducerRecord<String, String> toKafka() {
        return new org.apache.kafka.clients.producer.ProducerRecord<>(topic.name, partition, key, value);
    }

    @Override
    public boolean equals(Object other) {
        return this == other;
    }

    /** All identity hash codes are equal in a simulation, which would make large sets slow. */
    @Override
    public int hashCode() {
        return id;
    }

    @Override
    public String toString() {
        return "record " + id + " of " + writer + " at " + topic.name + "-" + partition + "@" + offset;
    }
}
