package io.braid.protocol.stream;

import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * A change of a stream's state. It is the last header of a batch's last record, so it commits with the records and is part of
 * every copy. It applies only if the batch has {@link #BATCH_FLAG}, so an application that forwards the header changes nothing.
 * Compaction and erasure keep the change when they remove its record; see {@link #addedTo} and {@link #markerFor}.
 *
 * <pre>
 * flags int8, [producer id, epoch and sequence int64], [expiry time int64], [stream sequence], size of the value int16
 * </pre>
 *
 * @param producer null if there is none
 * @param expiresAtMs -1 if there is none
 * @param streamSeq empty if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // never modified
public record StreamChange(int flags, NamedProducer producer, long expiresAtMs, byte[] streamSeq) {
    public static final String HEADER = "braid.stream";

    /** A bit of the batch's attributes that Kafka does not use, and that its clients ignore. */
    public static final int BATCH_FLAG = 0x4000;

    public static final int MAX_STREAM_SEQ_BYTES = 1024;

    public static final int CLOSES = 1;

    /** Marks the append that completes a stream's creation, which is stored only once. */
    public static final int INITIAL = 2;

    /** The batch's only record is a placeholder. The leader stores a {@link #marker} instead, or nothing for a query. */
    public static final int NO_MESSAGES = 4;

    /** A query restarts the stream's time to live. */
    public static final int TOUCHES = 8;

    /** The producer's sequence may have gaps, because it spans partitions. */
    public static final int SPARSE = 16;

    private static final int HAS_PRODUCER = 32;
    private static final int HAS_EXPIRY = 64;
    private static final int MIN_BYTES = 1 + Short.BYTES;
    private static final byte[] EMPTY = {};
    private static final ByteBuffer HEADER_NAME = ByteBuffer.wrap(HEADER.getBytes(StandardCharsets.US_ASCII));

    /** No cluster allocates this id, so its markers end no transaction. */
    public static final long MARKER_PRODUCER_ID = Long.MAX_VALUE - 1;

    public static final StreamChange NONE = new StreamChange(0, null, -1, EMPTY);
    public static final StreamChange QUERY = NONE.with(NO_MESSAGES);
    public static final StreamChange TOUCH = QUERY.with(TOUCHES);

    /** Returns the change of an append. The producer and the stream sequence may be null. */
    public static StreamChange of(NamedProducer producer, byte[] streamSeq, boolean closes) {
        if (streamSeq != null && streamSeq.length > MAX_STREAM_SEQ_BYTES) {
            throw new InvalidRequestException(
                    "Stream-Seq has " + streamSeq.length + " bytes; use at most " + MAX_STREAM_SEQ_BYTES);
        }
        return new StreamChange(closes ? CLOSES : 0, producer, -1, streamSeq == null ? EMPTY : streamSeq);
    }

    public static StreamChange initial(long expiresAtMs, boolean closes) {
        return new StreamChange(closes ? INITIAL | CLOSES : INITIAL, null, expiresAtMs, EMPTY);
    }

    public StreamChange with(int flag) {
        return new StreamChange(flags | flag, producer, expiresAtMs, streamSeq);
    }

    /** Returns whether any of the flags is set. */
    public boolean has(int anyFlag) {
        return (flags & anyFlag) != 0;
    }

    public boolean isNone() {
        return flags == 0 && producer == null && streamSeq.length == 0;
    }

    /** Returns whether the batch only requests the stream's status. */
    public boolean isQuery() {
        return has(NO_MESSAGES) && !has(CLOSES | INITIAL);
    }

    public static boolean isFlagged(ByteBuffer buffer, int batch) {
        return (BatchHeader.attributes(buffer, batch) & BATCH_FLAG) != 0;
    }

    /** Returns the stream's final offset if a stored batch closes it, and otherwise -1. */
    public static long closedAt(ByteBuffer buffer, int batch) {
        StreamChange change = in(buffer, batch);
        return change.has(CLOSES) ? BatchHeader.lastOffset(buffer, batch) + (change.has(NO_MESSAGES) ? 0 : 1) : -1;
    }

    /** Returns whether a control batch is the {@linkplain #markerFor marker for} removed records. */
    public static boolean replacesRecords(ByteBuffer buffer, int batch) {
        StreamChange change = in(buffer, batch);
        return !change.isNone() && !change.has(NO_MESSAGES);
    }

    /** Returns a batch's change, or {@link #NONE} if it is absent or malformed. */
    public static StreamChange in(ByteBuffer buffer, int batch) {
        if (!isFlagged(buffer, batch)
                || BatchHeader.count(buffer, batch) <= 0
                || BatchHeader.compression(buffer, batch) != 0) {
            return NONE;
        }
        int batchBytes = BatchHeader.sizeInBytes(buffer, batch);
        if (batchBytes < BatchHeader.SIZE || batchBytes > buffer.limit() - batch) {
            return NONE;
        }
        int end = batch + batchBytes;
        int size = buffer.getShort(end - Short.BYTES);
        int name = end - size - ByteUtils.sizeOfVarint(size) - HEADER.length();
        return size >= MIN_BYTES
                        && name > batch + BatchHeader.SIZE
                        && buffer.slice(name, HEADER.length()).equals(HEADER_NAME)
                ? read(buffer.slice(end - size, size - Short.BYTES))
                : NONE;
    }

    private static StreamChange read(ByteBuffer in) {
        int flags = in.get();
        int seqBytes = in.remaining() - numberBytes(flags);
        int excluded = (flags & INITIAL) == 0 ? HAS_EXPIRY : HAS_PRODUCER;
        if (flags < 0 || (flags & excluded) != 0 || seqBytes < 0 || seqBytes > MAX_STREAM_SEQ_BYTES) {
            return NONE;
        }
        NamedProducer producer =
                (flags & HAS_PRODUCER) == 0 ? null : new NamedProducer(in.getLong(), in.getLong(), in.getLong());
        long expiresAtMs = (flags & HAS_EXPIRY) == 0 ? -1 : in.getLong();
        return new StreamChange(
                flags & ~(HAS_PRODUCER | HAS_EXPIRY), producer, expiresAtMs, seqBytes == 0 ? EMPTY : Utils.toArray(in));
    }

    private static int numberBytes(int flags) {
        return ((flags & HAS_PRODUCER) == 0 ? 0 : 3 * Long.BYTES) + ((flags & HAS_EXPIRY) == 0 ? 0 : Long.BYTES);
    }

    private byte[] encode() {
        int all = flags | (producer == null ? 0 : HAS_PRODUCER) | (expiresAtMs < 0 ? 0 : HAS_EXPIRY);
        ByteBuffer out = ByteBuffer.allocate(MIN_BYTES + numberBytes(all) + streamSeq.length)
                .put((byte) all);
        if (producer != null) {
            out.putLong(producer.id()).putLong(producer.epoch()).putLong(producer.sequence());
        }
        if (expiresAtMs >= 0) {
            out.putLong(expiresAtMs);
        }
        return out.put(streamSeq).putShort((short) out.capacity()).array();
    }

    /** Returns an uncompressed batch with this change and at least one record. Its base sequence is 0. */
    public ByteBuffer batch(long producerId, short epoch, List<SimpleRecord> records) {
        return batch(producerId, epoch, 0, false, records);
    }

    /** Like the other overload, with any base sequence. */
    public ByteBuffer batch(
            long producerId, short epoch, int sequence, boolean transactional, List<SimpleRecord> records) {
        SimpleRecord[] all = records.toArray(new SimpleRecord[0]);
        if (!isNone()) {
            SimpleRecord last = all[all.length - 1];
            Header[] headers = Arrays.copyOf(last.headers(), last.headers().length + 1, Header[].class);
            headers[headers.length - 1] = new RecordHeader(HEADER, encode());
            all[all.length - 1] = new SimpleRecord(last.timestamp(), last.key(), last.value(), headers);
        }
        ByteBuffer batch = (transactional
                        ? MemoryRecords.withTransactionalRecords(Compression.NONE, producerId, epoch, sequence, all)
                        : MemoryRecords.withIdempotentRecords(Compression.NONE, producerId, epoch, sequence, all))
                .buffer();
        if (!isNone()) {
            BatchHeader.set(batch, 0, (short) BATCH_FLAG, BatchHeader.maxTimestamp(batch, 0));
        }
        return batch;
    }

    /**
     * Returns a record's key, value and headers, with this change as a further header.
     *
     * @param fields the encoded record from the length of its key onward
     */
    public ByteBuffer addedTo(byte[] fields) {
        ByteBuffer in = ByteBuffer.wrap(fields);
        for (int field = 0; field < 2; field++) {
            int length = Math.max(0, ByteUtils.readVarint(in));
            in.position(in.position() + length);
        }
        byte[] value = encode();
        ByteBuffer out = ByteBuffer.allocate(fields.length + HEADER.length() + value.length + Long.BYTES)
                .put(fields, 0, in.position());
        ByteUtils.writeVarint(ByteUtils.readVarint(in) + 1, out);
        ByteUtils.writeVarint(HEADER.length(), out.put(in));
        ByteUtils.writeVarint(value.length, out.put(HEADER_NAME.duplicate()));
        return out.put(value).flip();
    }

    /** Returns a {@link #marker} that replaces a batch whose records are all removed. It keeps the batch's offsets. */
    public ByteBuffer markerFor(ByteBuffer buffer, int batch) {
        long timestampMs = Math.max(-1, BatchHeader.maxTimestamp(buffer, batch));
        ByteBuffer marker = recordOfMarker(timestampMs);
        BatchHeader.write(
                marker,
                0,
                marker.limit(),
                BatchHeader.baseOffset(buffer, batch),
                BatchHeader.leaderEpoch(buffer, batch),
                BatchHeader.lastOffset(buffer, batch),
                timestampMs,
                timestampMs,
                1);
        return asMarker(marker, timestampMs);
    }

    /** Returns a commit marker with this change, which every consumer skips. A closed stream needs no stream sequence. */
    public ByteBuffer marker(long timestampMs) {
        return asMarker(with(NO_MESSAGES).recordOfMarker(timestampMs), timestampMs);
    }

    private ByteBuffer recordOfMarker(long timestampMs) {
        byte[] commitKey = {0, 0, 0, 1};
        byte[] versionAndCoordinatorEpoch = new byte[Short.BYTES + Integer.BYTES];
        return new StreamChange(flags, producer, expiresAtMs, has(CLOSES) ? EMPTY : streamSeq)
                .batch(
                        MARKER_PRODUCER_ID,
                        (short) 0,
                        List.of(new SimpleRecord(timestampMs, commitKey, versionAndCoordinatorEpoch)));
    }

    private static ByteBuffer asMarker(ByteBuffer batch, long timestampMs) {
        BatchHeader.set(
                batch,
                0,
                (short) (BATCH_FLAG | BatchHeader.CONTROL_FLAG | BatchHeader.TRANSACTIONAL_FLAG),
                timestampMs);
        BatchHeader.setProducer(batch, 0, MARKER_PRODUCER_ID, (short) 0, -1);
        return batch;
    }
}
