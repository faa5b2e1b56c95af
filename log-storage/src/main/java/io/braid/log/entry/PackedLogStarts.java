package io.braid.log.entry;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * The payload of an {@link EntryType#LOG_STARTS} entry: new log start offsets for many partitions, at about five bytes
 * each. Numbers are unsigned varints, least significant group first. Owned by one thread.
 *
 * <pre>
 * partition * 2, plus 1 if a topic id follows   varint
 * topic id                                      16 bytes; omitted if it equals that of the previous partition
 * log start offset                              varint
 * </pre>
 */
public final class PackedLogStarts {
    private static final int MAX_PARTITION_BYTES = 5 + 16 + 9;

    private final ByteBuffer bytes;
    private long lastMsb;
    private long lastLsb;

    /** Receives the log start offsets of a payload. */
    @FunctionalInterface
    public interface Visitor {
        void visit(long idMsb, long idLsb, int partition, long logStartOffset);
    }

    /** Starts a payload for at most this many partitions. */
    public PackedLogStarts(int partitions) {
        bytes = ByteBuffer.allocate(partitions * MAX_PARTITION_BYTES);
    }

    public void add(long idMsb, long idLsb, int partition, long logStartOffset) {
        boolean newTopic = bytes.position() == 0 || idMsb != lastMsb || idLsb != lastLsb;
        ByteUtils.writeUnsignedVarlong(2L * partition + (newTopic ? 1 : 0), bytes);
        if (newTopic) {
            bytes.putLong(idMsb).putLong(idLsb);
            lastMsb = idMsb;
            lastLsb = idLsb;
        }
        ByteUtils.writeUnsignedVarlong(logStartOffset, bytes);
    }

    ByteBuffer payload() {
        return bytes.duplicate().flip();
    }

    /** Returns the payload of the entry whose header starts at {@code header}. */
    public static ByteBuffer payloadAt(ByteBuffer buffer, int header) {
        return buffer.slice(EntryHeader.payload(buffer, header), EntryHeader.payloadLength(buffer, header));
    }

    /** Visits the partitions of a valid payload in order. Leaves the buffer's position unchanged. */
    public static void forEach(ByteBuffer payload, Visitor visitor) {
        ByteBuffer rest = payload.slice();
        long idMsb = 0;
        long idLsb = 0;
        while (rest.hasRemaining()) {
            long tagged = get(rest);
            if ((tagged & 1) != 0) {
                idMsb = rest.getLong();
                idLsb = rest.getLong();
            }
            visitor.visit(idMsb, idLsb, Math.toIntExact(tagged >>> 1), get(rest));
        }
    }

    /** Returns whether a payload is well-formed and has at least one partition. */
    static boolean isValid(ByteBuffer payload) {
        try {
            forEach(payload, (idMsb, idLsb, partition, logStartOffset) -> {});
            return payload.hasRemaining() && (payload.get(payload.position()) & 1) != 0;
        } catch (BufferUnderflowException | ArithmeticException e) {
            return false;
        }
    }

    private static long get(ByteBuffer from) {
        long number = 0;
        for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
            byte group = from.get();
            number |= (group & 0x7fL) << shift;
            if (group >= 0) {
                return number;
            }
        }
        throw new ArithmeticException("a varint exceeds 63 bits");
    }
}
