package io.braid.log.copy;

import io.braid.log.files.LogFiles;

/**
 * A file in a snapshot.
 *
 * @param name the file name in the shard's directory, without a path
 * @param length the length in bytes
 * @param crc32c the checksum of the entire file
 */
public record SnapshotFile(String name, long length, int crc32c) {
    public SnapshotFile {
        if (!LogFiles.isSnapshotName(name)) {
            throw new IllegalArgumentException("invalid snapshot file name: " + name);
        }
        if (length < 0) {
            throw new IllegalArgumentException("length=" + length);
        }
    }
}
