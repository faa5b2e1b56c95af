package io.braid.broker.shard;

import io.braid.log.copy.SnapshotInstall;
import io.braid.log.copy.SnapshotManifest;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/** The destination of a shard snapshot. Its methods block and are called on the copier thread. */
public interface SnapshotTarget {
    /** Returns false until the store is known to have the archived records of the log that a copy would replace. */
    default boolean mayReplace(int shardId) {
        return true;
    }

    /** Returns whether a copy would replace no files. */
    default boolean isEmpty(int shardId) throws IOException {
        return false;
    }

    /** Starts a copy, or resumes an interrupted one. */
    SnapshotInstall beginInstall(int shardId, SnapshotManifest manifest) throws IOException;

    /** Replaces the shard's log with the completed copy and reopens it. Throws if the copy is of another epoch, or no longer wanted. */
    void finishInstall(int shardId, SnapshotInstall install, int leaderEpoch, BooleanSupplier wanted)
            throws IOException;
}
