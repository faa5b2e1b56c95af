package io.braid.protocol;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.apache.kafka.common.message.DeleteTopicsRequestData;

/**
 * A tagged field of a DeleteTopics request for one topic with one partition: the int64 end offset at which to delete it.
 * Only the partition's leader accepts the request. Another end offset causes {@link AppendCondition#CONFLICT}.
 */
public final class DeletionCondition {
    public static final int TAG = 10_032;

    private DeletionCondition() {}

    public static void addTo(DeleteTopicsRequestData request, long endOffset) {
        TaggedValues.addLong(request, TAG, endOffset);
    }

    /** Returns the required end offset. A malformed field yields one that never matches. */
    public static OptionalLong of(DeleteTopicsRequestData request) {
        return TaggedValues.find(request, TAG).stream()
                .mapToLong(value ->
                        value.length == Long.BYTES ? ByteBuffer.wrap(value).getLong() : -1)
                .findFirst();
    }
}
