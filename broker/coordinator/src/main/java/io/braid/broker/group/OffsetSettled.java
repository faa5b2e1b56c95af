package io.braid.broker.group;

import java.util.Objects;

/** An {@link OffsetPending} is over: its transaction was committed, and then it is an {@link OffsetCommitted}, or aborted. */
public record OffsetSettled(String groupId, long producerId, String topic, int partition) implements GroupRecord {
    public OffsetSettled {
        Objects.requireNonNull(groupId);
        Objects.requireNonNull(topic);
    }
}
