package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.RecordFormat;
import io.braid.broker.coordinator.RecordLayout;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.UnknownFormatException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Kafka's layout for transaction records (TransactionLogKey, and version 1 of TransactionLogValue), used because tools
 * read this topic. Kafka's partition list is null; the shards are in tagged fields that its readers skip.
 * Stateless.
 *
 * <pre>
 * key      int16 0, transactional id (int16 length, UTF-8)
 * value    int16 1, producer id int64, producer epoch int16, timeout ms int32, status int8, 0 (null partition list),
 *          last update ms int64, start ms int64 (-1 for none), tagged fields
 * </pre>
 *
 * <p>The status is 0 Empty, 1 Ongoing, 2 PrepareCommit, 3 PrepareAbort, 4 CompleteCommit or 5 CompleteAbort.
 *
 * <pre>
 * Tag   Content
 * 0, 1  Previous and next producer id (int64) after epoch exhaustion, as in Kafka
 * 2     The client's transaction.version (int16), as in Kafka
 * 1000  Participating shards: a count, then ascending delta-encoded ids, all varints
 * 1001  Participating partitions of __consumer_offsets, encoded likewise
 * 1002  The previous producer epoch (int16), while a retry or a timed-out producer may still use it
 * 1003  Deferred markers (level 9): a list of DeferredMarker, as in Marker.schema. UnavailableShardTest pins the bytes
 * </pre>
 */
final class TransactionRecordFormat implements RecordFormat<TransactionRecord>, RecordLayout<TransactionRecord> {
    private static final short KEY_VERSION = 0;
    private static final short VALUE_VERSION = 1;

    /** A tagged field, which is omitted while it has the value {@code absent}. */
    private record Tag<T>(int number, T absent, BiConsumer<ByteWriter, T> writer, Function<ByteReader, T> reader) {
        void put(Map<Integer, byte[]> tags, T value) {
            if (!Objects.deepEquals(value, absent)) {
                ByteWriter field = new ByteWriter(Long.BYTES);
                writer.accept(field, value);
                tags.put(number, field.toByteArray());
            }
        }

        T get(Map<Integer, byte[]> tags) {
            return tags.containsKey(number) ? reader.apply(new ByteReader(tags.get(number))) : absent;
        }
    }

    private static final Tag<Long> PREVIOUS_PRODUCER =
            new Tag<>(0, TransactionState.NO_PRODUCER, ByteWriter::writeLong, ByteReader::readLong);
    private static final Tag<Long> NEXT_PRODUCER =
            new Tag<>(1, TransactionState.NO_PRODUCER, ByteWriter::writeLong, ByteReader::readLong);
    private static final Tag<Short> CLIENT_VERSION =
            new Tag<>(2, (short) 0, ByteWriter::writeInt16, ByteReader::readInt16);
    private static final Tag<int[]> SHARDS =
            new Tag<>(1000, new int[0], TransactionRecordFormat::writeIds, TransactionRecordFormat::readIds);
    private static final Tag<int[]> OFFSETS =
            new Tag<>(1001, new int[0], TransactionRecordFormat::writeIds, TransactionRecordFormat::readIds);
    private static final Tag<Short> LAST_EPOCH =
            new Tag<>(1002, TransactionState.NO_EPOCH, ByteWriter::writeInt16, ByteReader::readInt16);
    private static final Tag<List<DeferredMarker>> DEFERRED_MARKERS = new Tag<>(
            1003,
            List.of(),
            (out, markers) -> out.writeList(markers, MarkerCodecs::writeDeferredMarker),
            in -> in.readList(MarkerCodecs::readDeferredMarker));

    /** The {@code transaction.version} of clients that bump the epoch with every transaction. */
    private static final short EPOCH_BUMP_VERSION = 2;

    @Override
    public RecordLayout<TransactionRecord> layout() {
        return this;
    }

    // ---- writing

    @Override
    public byte[] key(TransactionRecord record) {
        byte[] id = record.transactionalId().getBytes(StandardCharsets.UTF_8);
        ByteWriter out = new ByteWriter(4 + id.length);
        out.writeInt16(KEY_VERSION);
        out.writeInt16((short) id.length);
        out.writeRaw(id);
        return out.toByteArray();
    }

    @Override
    public byte[] value(TransactionRecord record) {
        if (record.state().isEmpty()) {
            return null;
        }
        TransactionState state = record.state().get();
        ByteWriter out = new ByteWriter(64);
        out.writeInt16(VALUE_VERSION);
        out.writeLong(state.producerId());
        out.writeInt16(state.producerEpoch());
        out.writeInt32(state.timeoutMs());
        out.writeByte(state.status().id());
        out.writeVarint(0); // a null partition list
        out.writeLong(state.updatedMs());
        out.writeLong(state.startedMs());
        writeTags(out, state);
        return out.toByteArray();
    }

    private static void writeTags(ByteWriter out, TransactionState state) {
        Map<Integer, byte[]> tags = new TreeMap<>();
        PREVIOUS_PRODUCER.put(tags, state.previousProducerId());
        NEXT_PRODUCER.put(tags, state.nextProducerId());
        CLIENT_VERSION.put(tags, state.bumpsEpoch() ? EPOCH_BUMP_VERSION : 0);
        SHARDS.put(tags, state.participants().shards());
        OFFSETS.put(tags, state.participants().offsets());
        LAST_EPOCH.put(tags, state.lastEpoch());
        DEFERRED_MARKERS.put(tags, state.deferred());
        out.writeMap(tags, ByteWriter::writeVarint, ByteWriter::writeBytes);
    }

    /** Writes sorted ids as deltas. */
    private static void writeIds(ByteWriter out, int[] ids) {
        out.writeVarint(ids.length);
        int before = 0;
        for (int id : ids) {
            out.writeVarint(id - before);
            before = id;
        }
    }

    // ---- reading

    @Override
    public TransactionRecord read(byte[] key, byte[] value) {
        ByteReader keyIn = new ByteReader(key);
        expect(keyIn.readInt16(), KEY_VERSION);
        String id = new String(keyIn.readRaw(keyIn.readInt16()), StandardCharsets.UTF_8);
        keyIn.expectEnd();
        if (value == null) {
            return new TransactionRecord(id, Optional.empty());
        }
        ByteReader in = new ByteReader(value);
        expect(in.readInt16(), VALUE_VERSION);
        TransactionState state = readState(in);
        in.expectEnd();
        return new TransactionRecord(id, Optional.of(state));
    }

    private static TransactionState readState(ByteReader in) {
        long producerId = in.readLong();
        short epoch = in.readInt16();
        int timeoutMs = in.readInt32();
        TransactionStatus status = TransactionStatus.of(in.readByte());
        expect((short) in.readVarint(), (short) 0);
        long updatedMs = in.readLong();
        long startedMs = in.readLong();
        // Tags from a newer version are ignored.
        Map<Integer, byte[]> tags = in.readMap(ByteReader::readVarint, ByteReader::readBytes);
        return new TransactionState(
                producerId,
                PREVIOUS_PRODUCER.get(tags),
                NEXT_PRODUCER.get(tags),
                epoch,
                LAST_EPOCH.get(tags),
                timeoutMs,
                status,
                Participants.of(SHARDS.get(tags), OFFSETS.get(tags)),
                updatedMs,
                startedMs,
                CLIENT_VERSION.get(tags) >= EPOCH_BUMP_VERSION,
                DEFERRED_MARKERS.get(tags));
    }

    private static int[] readIds(ByteReader in) {
        int count = in.readVarint();
        if (count < 0 || count > in.remaining()) {
            throw new MalformedException("invalid id count " + count);
        }
        int[] ids = new int[count];
        int before = 0;
        for (int i = 0; i < count; i++) {
            before += in.readVarint();
            ids[i] = before;
        }
        return ids;
    }

    private static void expect(short version, short known) {
        if (version != known) {
            throw new UnknownFormatException("transaction record", version, known);
        }
    }
}
