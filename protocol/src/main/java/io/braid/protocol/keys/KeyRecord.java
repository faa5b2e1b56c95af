package io.braid.protocol.keys;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * A record that a read by key has found, without its key. Nobody may change its arrays.
 *
 * @param logAppendTime whether the broker chose the timestamp
 * @param sizeInBytes the size of the record in its decompressed batch
 * @param value null for a tombstone
 * @param encodedHeaders the count and the headers as in a batch, which take far less memory than objects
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
        byte[] encodedHeaders) {
    /** The bytes that each record counts toward a limit in addition to its size, for its objects on the heap. */
    public static final int OVERHEAD_BYTES = 96;

    /** Returns the bytes that the record counts toward the limit of a read. */
    public long chargedBytes() {
        return (long) sizeInBytes + OVERHEAD_BYTES;
    }

    /** Decodes the headers, whose values may be null. */
    public List<Header> headers() {
        ByteBuffer in = ByteBuffer.wrap(encodedHeaders);
        List<Header> headers = new ArrayList<>();
        for (int left = ByteUtils.readVarint(in); left > 0; left--) {
            headers.add(new RecordHeader(new String(field(in), StandardCharsets.UTF_8), field(in)));
        }
        return headers;
    }

    private static byte[] field(ByteBuffer in) {
        int length = ByteUtils.readVarint(in);
        if (length < 0) {
            return null;
        }
        byte[] bytes = new byte[Objects.checkIndex(length, in.remaining() + 1)];
        in.get(bytes);
        return bytes;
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
        out.writeBoolean(value != null);
        if (value != null) {
            out.writeBytes(value);
        }
        out.writeBytes(encodedHeaders);
    }

    public static KeyRecord read(ByteReader in) {
        return new KeyRecord(
                in.readVarint(),
                in.readVarlong(),
                in.readSignedInt(),
                in.readSigned(),
                in.readBoolean(),
                in.readVarint(),
                in.readBoolean() ? in.readBytes() : null,
                in.readBytes());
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
