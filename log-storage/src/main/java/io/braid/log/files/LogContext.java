package io.braid.log.files;

import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.remote.ShardObjects;
import io.braid.protocol.runtime.NodeClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.random.RandomGenerator;

/**
 * The context shared by the components of a shard's log.
 *
 * @param shard the shard id
 * @param files the files in the shard's directory
 * @param events the event listener
 * @param directory the enclosing log directory
 * @param objects the archived segments
 */
public record LogContext(
        int shard, LogFiles files, LogListener events, DirectoryState directory, ShardObjects objects) {
    public LogContext(int shard, LogFiles files, LogListener events, DirectoryState directory) {
        this(
                shard,
                files,
                events,
                directory,
                new ShardObjects(directory.config().remote(), shard, files.directory()));
    }

    public LogConfig config() {
        return directory.config();
    }

    public ExpectedFiles expected() {
        return new ExpectedFiles(directory.path(), shard);
    }

    public NodeClock clock() {
        return directory.runtime().clock();
    }

    public RandomGenerator random() {
        return directory.runtime().random();
    }

    /** See {@link LogListener#onCorruption}. */
    public void onCorruption(long fromLsn, long toLsn, Path file, long position, String reason) {
        events.onCorruption(shard, fromLsn, toLsn, file, position, reason);
    }

    /** See {@link LogListener#onUnsyncedTailLost}. */
    public void onUnsyncedTailLost(long endLsn, long bytes, String reason) {
        events.onUnsyncedTailLost(shard, endLsn, bytes, reason);
    }

    /**
     * Returns whether to write a file in a format that release 0.2.0 cannot read. If so, first makes that release reject
     * the log. Any thread; blocks.
     */
    public boolean usesNewestFormat() throws IOException {
        return files.useNewestVersion(config().formats().allowsNewest());
    }

    /**
     * Allows the newest formats, because only they can hold the state of copies. Copies prove that the cluster's
     * {@code metadata.version} is high enough, even if this broker has not read its metadata yet.
     */
    public void onCopies() {
        if (!config().formats().allowsNewest()) {
            config().formats().allowNewest();
        }
    }
}
