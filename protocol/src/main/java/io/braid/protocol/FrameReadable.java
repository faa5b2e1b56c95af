package io.braid.protocol;

import io.braid.protocol.fetch.CorruptionTag;
import io.braid.protocol.fetch.GivenUpTag;
import io.braid.protocol.group.CommitWait;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyPlacementTag;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.message.ShareExtensions;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.stream.LeaderEpochTag;
import io.braid.protocol.stream.StreamStateTag;
import io.braid.protocol.stream.StreamStatus;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Reads a message from a frame. Records and zero-copy bytes become slices of the frame; everything else is copied.
 *
 * <p>An invalid length causes a RuntimeException before any memory is allocated for it. Data other than records is
 * limited to {@code maxPlainBytes}, because it is many times larger once decoded. Unknown tagged fields are skipped,
 * except for {@link AppendCondition}, {@link ViewQuery} and the tags below. Owned by one thread; the slices are
 * valid as long as the frame.
 */
public class FrameReadable implements Readable {
    /** The tag of the partition ranges in a ConsumerGroupHeartbeat. */
    public static final int RANGES_TAG = 10_012;

    /** The tag with which a ConsumerGroupHeartbeat accepts the slots of a pattern. */
    public static final int SLOTS_TAG = 10_020;

    private ByteBuffer buffer; // its limit is extended for each slice; see readByteBuffer
    private int end;
    private final boolean copyBytes;
    private boolean viewed;

    /**
     * Reads from the buffer's position to its limit.
     *
     * @param copyBytes whether to also copy records and zero-copy bytes to the heap
     */
    public FrameReadable(ByteBuffer buffer, int maxPlainBytes, boolean copyBytes) {
        this.copyBytes = copyBytes;
        reset(buffer, maxPlainBytes);
    }

    /** Starts reading another frame. */
    final void reset(ByteBuffer frame, int maxPlainBytes) {
        buffer = frame;
        end = frame.limit();
        viewed = false;
        frame.limit((int) Math.min(end, (long) frame.position() + maxPlainBytes));
    }

    /** Returns whether the decoded message references the frame's memory. */
    public boolean viewed() {
        return viewed;
    }

    @Override
    public byte readByte() {
        return buffer.get();
    }

    @Override
    public short readShort() {
        return buffer.getShort();
    }

    @Override
    public int readInt() {
        return buffer.getInt();
    }

    @Override
    public long readLong() {
        return buffer.getLong();
    }

    @Override
    public double readDouble() {
        return buffer.getDouble();
    }

    @Override
    public int readUnsignedVarint() {
        return ByteUtils.readUnsignedVarint(buffer);
    }

    @Override
    public int readVarint() {
        return ByteUtils.readVarint(buffer);
    }

    @Override
    public long readVarlong() {
        return ByteUtils.readVarlong(buffer);
    }

    @Override
    public byte[] readArray(int length) {
        checkPlainLength(length);
        byte[] bytes = new byte[length];
        buffer.get(bytes);
        return bytes;
    }

    @Override
    public String readString(int length) {
        return string(readArray(length));
    }

    /**
     * Decodes a string of a request. Each invalid byte becomes a replacement character of three bytes, so a string can outgrow the protocol's
     * limit. Such a string is rejected, because no response or stored record could contain it.
     */
    static String string(byte[] bytes) {
        String string = new String(bytes, StandardCharsets.UTF_8);
        if (bytes.length > Short.MAX_VALUE / 3 && string.getBytes(StandardCharsets.UTF_8).length > Short.MAX_VALUE) {
            throw new IllegalArgumentException("a string of " + bytes.length + " bytes is not valid UTF-8");
        }
        return string;
    }

    @Override
    public ByteBuffer readByteBuffer(int length) {
        checkLength(length, end);
        int position = buffer.position();
        int plainLimit = buffer.limit();
        buffer.limit(position + length);
        ByteBuffer bytes = copyBytes ? ByteBuffer.allocate(length).put(buffer).flip() : buffer.slice();
        buffer.limit((int) Math.min(end, (long) plainLimit + length)).position(position + length);
        viewed |= !copyBytes;
        return bytes;
    }

    @Override
    public List<RawTaggedField> readUnknownTaggedField(List<RawTaggedField> fields, int tag, int size) {
        checkPlainLength(size);
        if ((tag == AppendCondition.TAG && size == Long.BYTES)
                || tag == AppendCondition.EPOCH_TAG
                || tag == KeyCondition.TAG
                || tag == KeyRequirement.TAG
                || tag == CommandId.ORIGINAL_TAG
                || tag == CommandId.DIGEST_TAG
                || tag == CorruptionTag.TAG
                || tag == GivenUpTag.TAG
                || tag == CommitWait.TAG
                || tag == DeletionCondition.TAG
                || tag == KeyPlacementTag.TAG
                || tag == StreamStatus.TAG
                || tag == StreamStateTag.TAG
                || tag == LeaderEpochTag.TAG
                || tag == TopicIdTag.TAG
                || ViewQuery.isField(tag, size)
                || (tag == CopiedEndQuery.TAG && size == 0)
                || (tag == ShareExtensions.BRAID_WORKER_TAG && size == 0)
                || tag == RANGES_TAG
                || tag == SLOTS_TAG) {
            List<RawTaggedField> kept = fields == null ? new ArrayList<>(1) : fields;
            kept.add(new RawTaggedField(tag, readArray(size)));
            return kept;
        }
        buffer.position(buffer.position() + size);
        return fields;
    }

    @Override
    public int remaining() {
        return end - buffer.position();
    }

    @Override
    public Readable slice() {
        return new FrameReadable(buffer.slice(), Integer.MAX_VALUE, copyBytes);
    }

    final void checkPlainLength(int length) {
        checkLength(length, buffer.limit());
    }

    private void checkLength(int length, int limit) {
        if (length < 0 || length > limit - buffer.position()) {
            throw new BufferUnderflowException();
        }
    }
}
