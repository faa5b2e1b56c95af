package io.braid.log.disk;

import java.io.IOException;
import java.nio.file.Path;

/** Opens sealed segments, sorted segments and their index files for reading. Thread-safe; may block. */
@FunctionalInterface
public interface SegmentStore {
    /** Reads from the local file system. */
    SegmentStore LOCAL = LocalFile::open;

    /**
     * Opens a file. The caller must close the reader, which must remain usable if the file is deleted.
     *
     * @param file the file's path in the shard's directory
     * @throws java.nio.file.NoSuchFileException if the file does not exist
     */
    RangeReader open(Path file) throws IOException;

    /** Discards any copy of a segment that turned out to be corrupt and that the store can replace. */
    default void discardCopy() throws IOException {}
}
