package io.braid.broker.group.record;

/**
 * The start of a group, for some of its topics. See {@code GroupStarts}.
 *
 * @param scope a topic name, {@code *} and a prefix, or "" for all other topics
 * @param version the last version of the metadata before the start, or -1 in a tombstone
 * @param copied whether the group started at the source of a mirror link
 */
public record GroupStarted(String groupId, String scope, long version, boolean copied) implements GroupRecord {
    public static GroupStarted tombstone(String groupId, String scope) {
        return new GroupStarted(groupId, scope, -1, false);
    }

    public boolean isTombstone() {
        return version < 0;
    }

    public GroupStarted withScope(String other) {
        return new GroupStarted(groupId, other, version, copied);
    }
}
