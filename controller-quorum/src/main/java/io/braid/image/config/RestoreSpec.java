package io.braid.image.config;

import java.util.Collections;
import java.util.List;

/**
 * An operator's request to restore topics into a running cluster.
 *
 * @param scope the topics, by their names in the restore point
 * @param target the name or prefix that replaces the scope's
 * @param shards if not empty, only the partitions that are now in these shards are restored
 * @param groups whether new topics get the groups' offsets
 */
public record RestoreSpec(
        TopicScope scope, String target, List<Integer> shards, boolean groups, OnConflict onConflict) {
    /** The action for a name that another topic has taken. The order is persisted. */
    public enum OnConflict {
        FAIL,
        SKIP,
        REPLACE
    }

    public RestoreSpec {
        shards = shards.stream().distinct().sorted().toList();
    }

    public boolean renames() {
        return !target.equals(scope.name());
    }

    /** Returns whether the restore fills the empty partitions of existing topics, and creates no topic. */
    public boolean inPlace() {
        return !shards.isEmpty() && !renames();
    }

    public TopicScope targetScope() {
        return new TopicScope(target, scope.prefixed());
    }

    /** Returns the new name of a topic in the scope. */
    public String targetName(String topic) {
        return target + topic.substring(scope.name().length());
    }

    public boolean hasShard(int shardId) {
        return Collections.binarySearch(shards, shardId) >= 0;
    }

    /** Returns whether two restores could write to the same partition. */
    public boolean overlaps(RestoreSpec other) {
        return targetScope().overlaps(other.targetScope())
                && !(inPlace() && other.inPlace() && shards.stream().noneMatch(other::hasShard));
    }

    /** Describes the selection for messages. */
    public String describe() {
        return scope.describe()
                + (shards.isEmpty() ? "" : " in the shards " + shards)
                + (renames() ? " as " + target : "");
    }
}
