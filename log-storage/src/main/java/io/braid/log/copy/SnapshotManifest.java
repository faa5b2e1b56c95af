package io.braid.log.copy;

import java.util.List;

/**
 * The contents of a snapshot of a shard's log.
 *
 * @param endLsn the log's next LSN after the snapshot is installed
 * @param files the files in the order in which they should be copied
 */
public record SnapshotManifest(long endLsn, List<SnapshotFile> files) {
    public SnapshotManifest {
        files = List.copyOf(files);
    }

    /** Returns the total size of the files. */
    public long bytes() {
        return files.stream().mapToLong(SnapshotFile::length).sum();
    }
}
