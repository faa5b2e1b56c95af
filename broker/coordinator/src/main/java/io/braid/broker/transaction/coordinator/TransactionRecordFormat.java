package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.RecordFormat;
import io.braid.broker.coordinator.RecordLayout;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.UnknownFormatException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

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

    private static final int PREVIOUS_PRODUCER = 0;
    private static final int NEXT_PRODUCER = 1;
    private static final int CLIENT_VERSION = 2;
    private static final int SHARDS = 1000;
    private static final int OFFSETS = 1001;
    private static final int LAST_EPOCH = 1002;
    private static final int DEFERRED_MARKERS = 1003;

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
        ByteWriter tags = new ByteWriter(48);
        int count = 0;
        count += longTag(tags, PREVIOUS_PRODUCER, state.previousProducerId());
        count += longTag(tags, NEXT_PRODUCER, state.nextProducerId());
        count += shortTag(tags, CLIENT_VERSION, state.bumpsEpoch() ? EPOCH_BUMP_VERSION : 0, 0);
        count += idsTag(tags, SHARDS, state.participants().shards());
        count += idsTag(tags, OFFSETS, state.participants().offsets());
        count += shortTag(tags, LAST_EPOCH, state.lastEpoch(), TransactionState.NO_EPOCH);
        count += deferredTag(tags, state.deferred());
        out.writeVarint(count);
        out.writeRaw(tags.toByteArray());
    }

    private static int longTag(ByteWriter out, int tag, long value) {
        if (value == TransactionState.NO_PRODUCER) {
            return 0;
        }
        out.writeVarint(tag);
        out.writeVarint(Long.BYTES);
        out.writeLong(value);
        return 1;
    }

    private static int shortTag(ByteWriter out, int tag, short value, int none) {
        if (value == none) {
            return 0;
        }
        out.writeVarint(tag);
        out.writeVarint(Short.BYTES);
        out.writeInt16(value);
        return 1;
    }

    /** Writes sorted ids as deltas. */
    private static int idsTag(ByteWriter out, int tag, int[] ids) {
        if (ids.length == 0) {
            return 0;
        }
        ByteWriter list = new ByteWriter(2 * ids.length + 2);
        list.writeVarint(ids.length);
        int before = 0;
        for (int id : ids) {
            list.writeVarint(id - before);
            before = id;
        }
        out.writeVarint(tag);
        out.writeBytes(list.toByteArray());
        return 1;
    }

    private static int deferredTag(ByteWriter out, List<DeferredMarker> markers) {
        if (markers.isEmpty()) {
            return 0;
        }
        ByteWriter list = new ByteWriter(24 * markers.size());
        list.writeList(markers, MarkerCodecs::writeDeferredMarker);
        out.writeVarint(DEFERRED_MARKERS);
        out.writeBytes(list.toByteArray());
        return 1;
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
        long previous = TransactionState.NO_PRODUCER;
        long next = TransactionState.NO_PRODUCER;
        short lastEpoch = TransactionState.NO_EPOCH;
        short version = 0;
        int[] shards = {};
        int[] offsets = {};
        List<DeferredMarker> deferred = List.of();
        for (int left = in.readVarint(); left > 0; left--) {
            int tag = in.readVarint();
            ByteReader field = new ByteReader(in.readBytes());
            switch (tag) {
                case PREVIOUS_PRODUCER -> previous = field.readLong();
                case NEXT_PRODUCER -> next = field.readLong();
                case CLIENT_VERSION -> version = field.readInt16();
                case SHARDS -> shards = ids(field);
                case OFFSETS -> offsets = ids(field);
                case LAST_EPOCH -> lastEpoch = field.readInt16();
                case DEFERRED_MARKERS -> deferred = field.readList(MarkerCodecs::readDeferredMarker);
                default -> {} // a tag from a newer version
            }
        }
        return new TransactionState(
                producerId,
                previous,
                next,
                epoch,
                lastEpoch,
                timeoutMs,
                status,
                Participants.of(shards, offsets),
                updatedMs,
                startedMs,
                version >= EPOCH_BUMP_VERSION,
                deferred);
    }

    private static int[] ids(ByteReader in) {
        int count = in.readVarint();
        if (count < 0 || count > in.remaining()) {
            throw new io.braid.protocol.message.MalformedException("invalid id count " + count);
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
