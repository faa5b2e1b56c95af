package io.braid.broker.produce;

import io.braid.broker.produce.codec.BatchDecompressor;
import io.braid.broker.share.DelayHeader;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.Decompression;
import io.braid.protocol.records.DecompressionLimitException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.xerial.snappy.SnappyError;

/**
 * Scans the records of a batch, independently of its header, just enough to verify that each is intact.
 *
 * <pre>
 * length varint, attributes int8, timestamp delta varint, offset delta varint, key, value, number of headers varint, (key, value)*
 * keys and values: length varint (negative: null), bytes
 * </pre>
 *
 * <p>The scan also passes each record to the topic's {@link SchemaCheck}, unless that is null. It is a parameter instead of a
 * field, so that other topics allocate nothing for it. Used for one batch, by one thread.
 */
final class RecordScan {
    /** The timestamp of a record that has none. */
    static final long NO_TIMESTAMP = -1;

    private final long baseTimestamp;
    private final KeyScan keys;
    private final ReservedHeader reserved;
    private long maxTimestamp = NO_TIMESTAMP;
    private long minTimestamp = Long.MAX_VALUE;
    private boolean allKeyed = true;
    private boolean offsetsInOrder = true;
    private boolean hasDelays;
    private boolean hasReserved;

    private RecordScan(ByteBuffer batch, BatchRules rules) {
        baseTimestamp = BatchHeader.baseTimestamp(batch, batch.position());
        reserved = rules.reserved();
        keys = rules.keys() == null
                ? null
                : new KeyScan(rules.keys(), BatchHeader.count(batch, batch.position()), batch.remaining());
    }

    /**
     * Scans the records of a batch between position and limit, whose header is valid.
     *
     * @throws InvalidRecordException if the records are malformed or do not match the header
     */
    static RecordScan of(ByteBuffer batch, BatchRules rules, long nowMs) {
        startSchemaCheck(batch, rules, nowMs);
        int at = batch.position();
        RecordScan scan = new RecordScan(batch, rules);
        CompressionType codec = CompressionType.forId(BatchHeader.compression(batch, at));
        int count = BatchHeader.count(batch, at);
        int from = at + BatchHeader.SIZE;
        int end = batch.limit();
        try {
            if (codec == CompressionType.NONE) {
                scan.readUncompressed(batch, from, end, count, Integer.MAX_VALUE, rules.schemas());
            } else {
                scan.readCompressed(batch.duplicate().limit(end).position(from), codec, count, rules);
            }
        } catch (IndexOutOfBoundsException e) {
            throw new InvalidRecordException("the records are truncated", e);
        }
        if (!scan.offsetsInOrder) {
            throw new InvalidRecordException("the records' offset deltas are not consecutive from 0");
        }
        return scan;
    }

    /**
     * A faster {@link #of} for a compressed batch between position and limit, which never waits.
     *
     * @param maxBytes the decompressed size at which to give up
     * @return empty if the batch is invalid or needs {@link #of} for another reason
     */
    static Optional<RecordScan> inBuffer(ByteBuffer batch, BatchRules rules, long nowMs, int maxBytes) {
        startSchemaCheck(batch, rules, nowMs);
        int at = batch.position();
        CompressionType codec = CompressionType.forId(BatchHeader.compression(batch, at));
        ByteBuffer data = batch.duplicate().position(at + BatchHeader.SIZE);
        Optional<RecordScan> scanned = BatchDecompressor.read(codec, data, maxBytes, records -> {
            RecordScan scan = new RecordScan(batch, rules);
            scan.readUncompressed(
                    records, 0, records.limit(), BatchHeader.count(batch, at), rules.maxRecordBytes(), rules.schemas());
            return scan;
        });
        return scanned.filter(scan -> scan.offsetsInOrder);
    }

    private static void startSchemaCheck(ByteBuffer batch, BatchRules rules, long nowMs) {
        if (rules.schemas() != null) {
            rules.schemas().start(batch, nowMs);
        }
    }

    /** Returns the largest timestamp, or {@link #NO_TIMESTAMP} if no record has one. */
    long maxTimestamp() {
        return maxTimestamp;
    }

    /** Returns the smallest timestamp, or {@link Long#MAX_VALUE} if no record has one. */
    long minTimestamp() {
        return minTimestamp;
    }

    /** Returns null unless the rules require reading the keys. */
    KeyScan keys() {
        return keys;
    }

    boolean allKeyed() {
        return allKeyed;
    }

    boolean hasDelays() {
        return hasDelays;
    }

    boolean hasReserved() {
        return hasReserved;
    }

    void addHeaderName(ByteBuffer in, int at, int length) {
        hasReserved |= reserved != null && reserved.isName(in, at, length);
        hasDelays |= DelayHeader.isName(in, at, length);
    }

    private void readUncompressed(
            ByteBuffer records, int from, int end, int count, int maxRecordBytes, SchemaCheck schemas) {
        int at = from;
        for (int i = 0; i < count; i++) {
            int length = records.get(at);
            int body = at + 1;
            if (length < 0) {
                body = endOfVarint(records, at);
                length = varint(records, at, body);
            } else {
                length = (length >>> 1) ^ -(length & 1);
            }
            if (length < 0 || length > end - body || length > maxRecordBytes) {
                throw new InvalidRecordException("record " + i + " has the invalid length " + length + " with "
                        + (end - body) + " bytes remaining");
            }
            at = body + length;
            add(records, body, at, i, schemas);
        }
        if (at != end) {
            throw new InvalidRecordException("there are " + (end - at) + " bytes after the last record");
        }
    }

    private void readCompressed(ByteBuffer payload, CompressionType codec, int count, BatchRules rules) {
        try (InputStream decompressed =
                Decompression.open(codec, payload, Decompression.Source.REQUEST, BufferSupplier.NO_CACHING)) {
            new CompressedRecords(decompressed, rules.maxRecordBytes()).readInto(this, count, rules.schemas());
        } catch (DecompressionLimitException e) {
            throw new InvalidRecordException(e.getMessage(), e);
        } catch (InvalidRecordException e) {
            throw e;
        } catch (IOException | RuntimeException | SnappyError e) {
            throw new InvalidRecordException(
                    "the " + codec.name + " data cannot be decompressed: " + e.getMessage(), e);
        }
    }

    /** Scans a record that is entirely in the buffer, from after its length field to {@code end}. */
    void add(ByteBuffer in, int from, int end, int index, SchemaCheck schemas) {
        if (!addPlain(in, from, end, index, schemas)) {
            addAny(in, from, end, index, schemas);
        }
    }

    /**
     * A fast path for the common case: a record without headers whose varints have at most two bytes. Three times
     * faster than {@link #addAny}. Returns false, without side effects, for any other or invalid record.
     */
    private boolean addPlain(ByteBuffer in, int from, int end, int index, SchemaCheck schemas) {
        int at = from + 1;
        int timestampDelta = in.get(at++);
        if (timestampDelta < 0) {
            timestampDelta = (timestampDelta & 0x7f) | (in.get(at++) << 7);
        }
        int offsetDelta = in.get(at++);
        if (offsetDelta < 0) {
            offsetDelta = (offsetDelta & 0x7f) | (in.get(at++) << 7);
        }
        int key = in.get(at++);
        if (key < 0) {
            key = (key & 0x7f) | (in.get(at++) << 7);
        }
        int keyAt = at;
        at += (key & 1) == 0 ? key >> 1 : 0;
        if ((timestampDelta | offsetDelta | key) < 0 || at >= end) {
            return false;
        }
        int value = in.get(at++);
        if (value < 0) {
            value = (value & 0x7f) | (in.get(at++) << 7);
        }
        int valueAt = at;
        at += (value & 1) == 0 ? value >> 1 : 0;
        if (value < 0 || at != end - 1 || in.get(at) != 0) {
            return false;
        }
        addTimestamp(baseTimestamp + ((timestampDelta >>> 1) ^ -(timestampDelta & 1)));
        offsetsInOrder &= offsetDelta == index << 1;
        allKeyed &= isPresent(key);
        if (keys != null) {
            keys.onKey(in, keyAt, (key >> 1) ^ -(key & 1));
        }
        if (schemas != null) {
            schemas.onRecord(index, in, keyAt, (key >> 1) ^ -(key & 1), in, valueAt, (value >> 1) ^ -(value & 1));
        }
        return true;
    }

    private void addAny(ByteBuffer in, int from, int end, int index, SchemaCheck schemas) {
        int key = addNumbers(in, from, index);
        addKey(isPresent(in.get(key)));
        int value = skip(in, key, end);
        int headers = skip(in, value, end);
        int last = in.get(headers) == 0 ? headers + 1 : skipHeaders(in, headers, end, index, schemas);
        if (last != end) {
            throw new InvalidRecordException("the length of record " + index + " does not match its fields");
        }
        if (keys != null) {
            int keyAt = endOfVarint(in, key);
            keys.onKey(in, keyAt, varint(in, key, keyAt));
        }
        if (schemas != null) {
            int keyAt = endOfVarint(in, key);
            int valueAt = endOfVarint(in, value);
            schemas.onRecord(index, in, keyAt, varint(in, key, keyAt), in, valueAt, varint(in, value, valueAt));
        }
    }

    /** Scans the fields before the key, and returns the key's position. */
    int addNumbers(ByteBuffer in, int from, int index) {
        int delta = from + 1; // skip the attributes, none of which is defined
        int offsetDelta = endOfVarint(in, delta);
        int key = endOfVarint(in, offsetDelta);
        addTimestamp(baseTimestamp + varlong(in, delta, offsetDelta));
        offsetsInOrder &= varint(in, offsetDelta, key) == index;
        return key;
    }

    private void addTimestamp(long timestamp) {
        if (keys != null) {
            keys.onTimestamp(timestamp);
        }
        if (timestamp != NO_TIMESTAMP) {
            maxTimestamp = Math.max(maxTimestamp, timestamp);
            minTimestamp = Math.min(minTimestamp, timestamp);
        }
    }

    /** Any negative length means null; the lowest bit of a zigzag varint is its sign. */
    private static boolean isPresent(int firstByteOfLength) {
        return (firstByteOfLength & 1) == 0;
    }

    void addKey(boolean present) {
        allKeyed &= present;
    }

    private int skipHeaders(ByteBuffer in, int from, int end, int index, SchemaCheck schemas) {
        int at = endOfVarint(in, from);
        int headers = varint(in, from, at);
        checkHeaders(headers);
        for (int i = 0; i < headers; i++) {
            checkHeaderKey(isPresent(in.get(at)));
            int value = skip(in, at, end);
            int nameAt = endOfVarint(in, at);
            addHeaderName(in, nameAt, value - nameAt);
            if (schemas != null) {
                int valueAt = endOfVarint(in, value);
                schemas.onHeader(index, in, nameAt, value - nameAt, in, valueAt, varint(in, value, valueAt));
            }
            at = skip(in, value, end);
        }
        return at;
    }

    static void checkHeaders(int headers) {
        if (headers < 0) {
            throw new InvalidRecordException("a record has the invalid header count " + headers);
        }
    }

    static void checkHeaderKey(boolean present) {
        if (!present) {
            throw new InvalidRecordException("a record header has a null key");
        }
    }

    /** Returns the end of the key or value whose length field is at {@code from}. */
    private static int skip(ByteBuffer in, int from, int end) {
        int bytes = endOfVarint(in, from);
        int length = varint(in, from, bytes);
        if (length > end - bytes) {
            throw new InvalidRecordException("a key or value of " + length + " bytes exceeds its record");
        }
        return bytes + Math.max(0, length);
    }

    static int endOfVarint(ByteBuffer in, int from) {
        int at = from;
        while (in.get(at++) < 0) {
            if (at - from == 10) {
                throw new InvalidRecordException("a varint is longer than 10 bytes");
            }
        }
        return at;
    }

    static int varint(ByteBuffer in, int from, int end) {
        long number = varlong(in, from, end);
        if ((int) number != number) {
            throw new InvalidRecordException("the length or count " + number + " is out of range");
        }
        return (int) number;
    }

    private static long varlong(ByteBuffer in, int from, int end) {
        long zigzag = in.get(end - 1);
        for (int at = end - 2; at >= from; at--) {
            zigzag = (zigzag << 7) | (in.get(at) & 0x7f);
        }
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }
}
