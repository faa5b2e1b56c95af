package io.braid.broker.group.record;

import java.util.Objects;

/** The tombstone of a classic group that was deleted or upgraded to the consumer protocol. */
public record ClassicGroupRemoved(String groupId) implements GroupRecord {
    public ClassicGroupRemoved {
        Objects.requireNonNull(groupId);
    }
}
