package io.braid.protocol.cursor;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.Map;

/**
 * A short form of one number per partition, for the offsets and epochs in the cursors of wide reads. Stateless.
 *
 * <p>It consists of runs of consecutive partitions with the same number. A run is a signed varint: twice the difference from the
 * previous number, plus 1 if two varints follow. These are the partitions that it skips and its length minus 1, which are otherwise 0.
 */
public final class PartitionRuns {
    static final long MAX_NUMBER = 999_999_999_999_999_999L;

    private PartitionRuns() {}

    /** Requires the numbers in the order of their partitions. */
    public static byte[] pack(Map<Integer, ? extends Number> numbers) {
        int[] partitions = new int[numbers.size()];
        long[] values = new long[partitions.length];
        int count = 0;
        for (Map.Entry<Integer, ? extends Number> entry : numbers.entrySet()) {
            partitions[count] = entry.getKey();
            values[count++] = entry.getValue().longValue();
        }
        ByteWriter out = new ByteWriter(3 * count);
        for (int first = 0, last = 0; first < count; first = ++last) {
            while (last + 1 < count
                    && partitions[last + 1] == partitions[last] + 1
                    && values[last + 1] == values[last]) {
                last++;
            }
            int skipped = partitions[first] - (first == 0 ? 0 : partitions[first - 1] + 1);
            boolean irregular = skipped > 0 || last > first;
            out.writeSigned(2 * (values[first] - (first == 0 ? 0 : values[first - 1])) + (irregular ? 1 : 0));
            if (irregular) {
                out.writeVarint(skipped);
                out.writeVarint(last - first);
            }
        }
        return out.toByteArray();
    }

    /** Throws {@link MalformedException} if the bytes are invalid, or have a negative number or too many partitions. */
    public static PartitionMap<Long> unpack(byte[] runs, int maxPartitions) {
        PartitionMap.Builder<Long> numbers = new PartitionMap.Builder<>(0);
        ByteReader in = new ByteReader(runs);
        long partition = 0;
        long count = 0;
        for (long value = 0; in.remaining() > 0; ) {
            long run = in.readSigned();
            boolean irregular = (run & 1) != 0;
            value += run >> 1;
            partition += irregular ? Integer.toUnsignedLong(in.readVarint()) : 0;
            long length = irregular ? Integer.toUnsignedLong(in.readVarint()) + 1 : 1;
            count += length;
            if (value < 0 || value > MAX_NUMBER || partition + length > Integer.MAX_VALUE || count > maxPartitions) {
                throw new MalformedException("a number is out of range");
            }
            for (; length > 0; length--) {
                numbers.put((int) partition++, value);
            }
        }
        return numbers.build();
    }
}
