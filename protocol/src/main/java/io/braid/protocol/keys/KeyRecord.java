package io.braid.protocol.keys;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;

/**
 * A record that a read by key or by header has found. Nobody may change its arrays.
 *
 * @param logAppendTime whether the broker chose the timestamp
 * @param sizeInBytes the size of the record in its decompressed batch
 * @param value null for a tombstone
 * @param encodedHeaders the count and the headers as in a batch, which take far less memory than objects
 * @param key null unless a read by header has found a record with a key
 */
@SuppressWarnings("ArrayRecordComponent") // values are not copied, and equals compares their contents
public record KeyRecord(
        int partition,
        long offset,
        int leaderEpoch,
        long timestampMs,
        boolean logAppendTime,
        int sizeInBytes,
        byte[] value,
        byte[] encodedHeaders,
        byte[] key) {
    private static final int HAS_VALUE = 1;
    private static final int HAS_KEY = 2;
    private static final byte[] EMPTY_VALUE = {};
    private static final byte[] NO_HEADERS = {0};

    /** The bytes that each record counts toward a limit in addition to its size, for its objects on the heap. */
    public static final int OVERHEAD_BYTES = 96;

    /** Returns the bytes that the record counts toward the limit of a read. */
    public long chargedBytes() {
        return (long) sizeInBytes + OVERHEAD_BYTES;
    }

    /** Decodes the headers, whose values may be null. */
    public List<Header> headers() {
        List<Header> headers = new ArrayList<>();
        for (EncodedHeaders in = new EncodedHeaders(ByteBuffer.wrap(encodedHeaders)); in.next(); ) {
            headers.add(new RecordHeader(Utils.utf8(in.name()), Utils.toNullableArray(in.value())));
        }
        return headers;
    }

    /** Returns a record that shows only its place, its size, and whether it is a tombstone. */
    public KeyRecord withoutContent() {
        return new KeyRecord(
                partition,
                offset,
                leaderEpoch,
                timestampMs,
                logAppendTime,
                sizeInBytes,
                value == null ? null : EMPTY_VALUE,
                NO_HEADERS,
                null);
    }

    /** Returns whether a merge of partitions returns a record before another. The lower partition is older on a tie. */
    public static boolean precedes(
            long timestampMs, int partition, long otherMs, int otherPartition, boolean backward) {
        return backward != (timestampMs == otherMs ? partition < otherPartition : timestampMs < otherMs);
    }

    public void write(ByteWriter out) {
        out.writeVarint(partition);
        out.writeVarlong(offset);
        out.writeSigned(leaderEpoch);
        out.writeSigned(timestampMs);
        out.writeBoolean(logAppendTime);
        out.writeVarint(sizeInBytes);
        out.writeByte((byte) ((value == null ? 0 : HAS_VALUE) | (key == null ? 0 : HAS_KEY)));
        if (value != null) {
            out.writeBytes(value);
        }
        out.writeBytes(encodedHeaders);
        if (key != null) {
            out.writeBytes(key);
        }
    }

    public static KeyRecord read(ByteReader in) {
        int partition = in.readVarint();
        long offset = in.readVarlong();
        int leaderEpoch = in.readSignedInt();
        long timestampMs = in.readSigned();
        boolean logAppendTime = in.readBoolean();
        int sizeInBytes = in.readVarint();
        int parts = in.readByte();
        return new KeyRecord(
                partition,
                offset,
                leaderEpoch,
                timestampMs,
                logAppendTime,
                sizeInBytes,
                (parts & HAS_VALUE) == 0 ? null : in.readBytes(),
                in.readBytes(),
                (parts & HAS_KEY) == 0 ? null : in.readBytes());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof KeyRecord that
                && partition == that.partition
                && offset == that.offset
                && leaderEpoch == that.leaderEpoch
                && timestampMs == that.timestampMs
                && logAppendTime == that.logAppendTime
                && sizeInBytes == that.sizeInBytes
                && Arrays.equals(value, that.value)
                && Arrays.equals(key, that.key)
                && Arrays.equals(encodedHeaders, that.encodedHeaders);
    }

    @Override
    public int hashCode() {
        return 31 * partition + Long.hashCode(offset);
    }

    @Override
    public String toString() {
        return "KeyRecord(partition=" + partition + " offset=" + offset + " timestampMs=" + timestampMs + ")";
    }
}
