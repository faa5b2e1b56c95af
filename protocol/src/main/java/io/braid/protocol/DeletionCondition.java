package io.braid.protocol;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * A tagged field of a DeleteTopics request for one topic with one partition: the int64 end offset at which to delete it.
 * Only the partition's leader accepts the request. Another end offset causes {@link AppendCondition#CONFLICT}.
 */
public final class DeletionCondition {
    public static final int TAG = 10_032;

    private DeletionCondition() {}

    public static void addTo(DeleteTopicsRequestData request, long endOffset) {
        request.unknownTaggedFields()
                .add(new RawTaggedField(
                        TAG, ByteBuffer.allocate(Long.BYTES).putLong(endOffset).array()));
    }

    /** Returns the required end offset. A malformed field yields one that never matches. */
    public static OptionalLong of(DeleteTopicsRequestData request) {
        return request.unknownTaggedFields().stream()
                .filter(field -> field.tag() == TAG)
                .mapToLong(field -> field.size() == Long.BYTES
                        ? ByteBuffer.wrap(field.data()).getLong()
                        : -1)
                .findFirst();
    }
}
