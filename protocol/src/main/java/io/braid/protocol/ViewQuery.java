package io.braid.protocol;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;

/**
 * A query that counts records in a partition of a view, where subtracting two offsets would also count other topics'
 * records. It is a tagged field of a partition in a ListOffsets request for the latest offset. The same tag in the
 * response holds the number of records that were counted or skipped. A broker ignores the field for ordinary topics, as
 * do brokers that do not know it; the response then has no tag.
 *
 * @param offset the starting point; the broker clamps it to the partition's offset range
 * @param records for {@link Kind#SHIFT}, the number of records to skip; negative values move backward
 */
public record ViewQuery(Kind kind, long offset, long records) {
    public static final int TAG = 10_011;

    private static final int REQUEST_BYTES = 1 + 2 * Long.BYTES;

    /** The type of query, encoded as 0 or 1 in the first byte of the field. */
    public enum Kind {
        /** Counts the records from the offset to the end, and returns the end offset. */
        COUNT,
        /**
         * Returns the offset that is the given number of records away. The broker may stop early; repeat the query
         * until the offset no longer changes.
         */
        SHIFT
    }

    public static ViewQuery count(long fromOffset) {
        return new ViewQuery(Kind.COUNT, fromOffset, 0);
    }

    public static ViewQuery shift(long fromOffset, long records) {
        return new ViewQuery(Kind.SHIFT, fromOffset, records);
    }

    /** Returns whether a tagged field of a request or response has this tag and a valid size. */
    static boolean isField(int tag, int size) {
        return tag == TAG && (size == REQUEST_BYTES || size == Long.BYTES);
    }

    public void addTo(ListOffsetsPartition partition) {
        ByteBuffer field = ByteBuffer.allocate(REQUEST_BYTES)
                .put((byte) (kind == Kind.COUNT ? 0 : 1))
                .putLong(offset)
                .putLong(records);
        TaggedValues.add(partition, TAG, field.array());
    }

    /** Returns the query of a partition; empty if there is none or its kind is unknown. */
    public static Optional<ViewQuery> of(ListOffsetsPartition partition) {
        return TaggedValues.find(partition, TAG, REQUEST_BYTES)
                .filter(field -> field.get(0) == 0 || field.get(0) == 1)
                .map(field ->
                        new ViewQuery(field.get() == 0 ? Kind.COUNT : Kind.SHIFT, field.getLong(), field.getLong()));
    }

    public static void addRecords(ListOffsetsPartitionResponse response, long records) {
        TaggedValues.addLong(response, TAG, records);
    }

    /** Returns the number of records that the broker counted or skipped; empty if it ignored the query. */
    public static OptionalLong recordsIn(ListOffsetsPartitionResponse response) {
        return TaggedValues.findLong(response, TAG);
    }
}
