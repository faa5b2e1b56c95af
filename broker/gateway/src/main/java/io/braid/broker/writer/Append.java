package io.braid.broker.writer;

import io.braid.broker.data.Write;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.stream.StreamChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * One or more records that a partition stores atomically.
 *
 * @param expectedEnd the offset at which the partition must end
 * @param expectedEpoch the leader epoch in which it must end there, or -1 for any
 * @param expectedVersion the version that the records' only key must have
 * @param keys the conditions on any keys of the partition, instead of {@code expectedVersion}
 */
public record Append(
        TopicImage topic,
        int partition,
        List<SimpleRecord> records,
        StreamChange change,
        OptionalLong expectedEnd,
        int expectedEpoch,
        Optional<KeyVersion> expectedVersion,
        List<KeyRequirement> keys) {
    public static Append of(TopicImage topic, int partition, List<SimpleRecord> records) {
        return new Append(
                topic, partition, records, StreamChange.NONE, OptionalLong.empty(), -1, Optional.empty(), List.of());
    }

    /** Returns an append of one record, whose key must have a version. */
    public static Append ofKey(TopicImage topic, int partition, SimpleRecord record, KeyVersion version) {
        return new Append(
                topic,
                partition,
                List.of(record),
                StreamChange.NONE,
                OptionalLong.empty(),
                -1,
                Optional.of(version),
                List.of());
    }

    /** Returns an append of which only the batch's header matters. */
    static Append placeholder(TopicImage topic, int partition, long timestampMs) {
        return of(topic, partition, List.of(new SimpleRecord(timestampMs, new byte[0])));
    }

    public Append with(StreamChange other) {
        return new Append(topic, partition, records, other, expectedEnd, expectedEpoch, expectedVersion, keys);
    }

    /** Returns an append that the leader validates like this one, but never stores. If it is valid, its result has an end offset. */
    public Append rehearsal() {
        return new Append(
                topic, partition, records, change, OptionalLong.of(Long.MAX_VALUE), -1, expectedVersion, keys);
    }

    Append requiring(List<KeyRequirement> others) {
        return new Append(topic, partition, records, change, expectedEnd, expectedEpoch, expectedVersion, others);
    }

    boolean dependsOnKeys() {
        return expectedVersion.isPresent() || !keys.isEmpty();
    }

    Write toWrite(ByteBuffer batch, Optional<String> transactionalId) {
        return new Write(topic, partition, batch, expectedEnd, expectedEpoch, expectedVersion, keys, transactionalId);
    }

    /**
     * Returns whether one batch can serve both appends, given that they are for the same partition. Appends with conditions must also
     * have different {@link #touchedKeys}.
     */
    boolean mergesWith(Append other) {
        if (change.isQuery()) {
            return change.equals(other.change);
        }
        return (isPlain() && other.isPlain()) || (dependsOnlyOnKeys() && other.dependsOnlyOnKeys());
    }

    /** Excludes a mere check of existence, which concurrent appends to the key pass only in a separate batch. */
    boolean dependsOnlyOnKeys() {
        return change.isNone()
                && expectedEnd.isEmpty()
                && dependsOnKeys()
                && expectedVersion.filter(KeyVersion::isAnyRecord).isEmpty();
    }

    /** Returns the conditions on keys in the form that allows several. */
    List<KeyRequirement> requirements() {
        return expectedVersion.isEmpty()
                ? keys
                : List.of(new KeyRequirement(Utils.toArray(records.get(0).key()), expectedVersion));
    }

    /** Returns the keys that the append writes or checks. */
    List<ByteBuffer> touchedKeys() {
        List<ByteBuffer> touched = new ArrayList<>(records.size() + keys.size());
        records.forEach(record -> touched.add(record.key()));
        keys.forEach(required -> touched.add(ByteBuffer.wrap(required.key())));
        return touched;
    }

    /** Combines appends that {@linkplain #mergesWith merge}. */
    static Append merge(List<Append> parts) {
        Append first = parts.get(0);
        if (parts.size() == 1 || first.change.isQuery()) {
            return first;
        }
        List<SimpleRecord> records = new ArrayList<>(parts.size());
        List<KeyRequirement> required = new ArrayList<>(0);
        for (Append part : parts) {
            records.addAll(part.records);
            required.addAll(part.requirements());
        }
        return of(first.topic, first.partition, records).requiring(required);
    }

    private boolean isPlain() {
        return change.isNone() && expectedEnd.isEmpty() && !dependsOnKeys();
    }
}
