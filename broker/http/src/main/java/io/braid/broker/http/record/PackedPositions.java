package io.braid.broker.http.record;

import io.braid.broker.http.api.HttpError;
import io.braid.protocol.cursor.PartitionMap;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.Base64;
import java.util.Map;

/**
 * A short form of one number per partition, for the offsets and epochs in the ids of wide reads. Stateless.
 *
 * <p>After the prefix comes base64url of runs of consecutive partitions with the same number. A run is a signed varint: twice the difference from
 * the previous number, plus 1 if two varints follow. These are the partitions that it skips and its length minus 1, which are otherwise 0.
 */
final class PackedPositions {
    static final String PREFIX = "p.";

    private static final long MAX_NUMBER = 999_999_999_999_999_999L;

    private PackedPositions() {}

    /** @param numbers in the order of their partitions */
    static String text(Map<Integer, Long> numbers) {
        int[] partitions = new int[numbers.size()];
        long[] values = new long[partitions.length];
        int count = 0;
        for (Map.Entry<Integer, Long> entry : numbers.entrySet()) {
            partitions[count] = entry.getKey();
            values[count++] = entry.getValue();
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
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
    }

    static void parse(String text, PartitionMap.Builder<Long> into) {
        try {
            ByteReader in = new ByteReader(Base64.getUrlDecoder().decode(text.substring(PREFIX.length())));
            long partition = 0;
            long count = 0;
            for (long value = 0; in.remaining() > 0; ) {
                long run = in.readSigned();
                boolean irregular = (run & 1) != 0;
                value += run >> 1;
                partition += irregular ? Integer.toUnsignedLong(in.readVarint()) : 0;
                long length = irregular ? Integer.toUnsignedLong(in.readVarint()) + 1 : 1;
                count += length;
                if (value < 0
                        || value > MAX_NUMBER
                        || partition + length > Integer.MAX_VALUE
                        || count > RecordQuery.MAX_PARTITIONS) {
                    throw new MalformedException("a number is out of range");
                }
                for (; length > 0; length--) {
                    into.put((int) partition++, value);
                }
            }
        } catch (IllegalArgumentException | MalformedException e) {
            throw HttpError.invalid("invalid cursor; pass the cursor or event id of an earlier response unchanged");
        }
    }
}
