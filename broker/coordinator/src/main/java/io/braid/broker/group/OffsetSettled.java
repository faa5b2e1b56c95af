package io.braid.broker.group;

import java.util.Objects;

/**
 * The tombstone of an {@link OffsetPending} that was deleted, or whose transaction has ended. A commit also writes an
 * {@link OffsetCommitted}.
 */
public record OffsetSettled(String groupId, long producerId, String topic, int partition) implements GroupRecord {
    public OffsetSettled {
        Objects.requireNonNull(groupId);
        Objects.requireNonNull(topic);
    }
}
