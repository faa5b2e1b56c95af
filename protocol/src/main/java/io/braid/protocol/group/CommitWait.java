package io.braid.protocol.group;

import io.braid.protocol.TaggedValues;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;

/**
 * A tagged field of the only group in an OffsetFetch request. The coordinator delays its response until the group has
 * committed beyond an offset in the request's first partition. It may respond earlier, as brokers without this field always do.
 */
public record CommitWait(long offset, int waitMs) {
    public static final int TAG = 10_057;

    /** Short, because only a commit ends the wait. The next request notices a failover, a deleted topic or a lost permission. */
    public static final int MAX_WAIT_MS = 1_000;

    private static final int SIZE = Long.BYTES + Integer.BYTES;

    public CommitWait {
        waitMs = Math.max(0, Math.min(MAX_WAIT_MS, waitMs));
    }

    void addTo(OffsetFetchRequestGroup group) {
        TaggedValues.add(
                group,
                TAG,
                ByteBuffer.allocate(SIZE).putLong(offset).putInt(waitMs).array());
    }

    public static Optional<CommitWait> in(OffsetFetchRequestGroup group) {
        return TaggedValues.find(group, TAG, SIZE).map(value -> new CommitWait(value.getLong(), value.getInt()));
    }
}
