package io.braid.broker.resource;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Measures the disk of a directory. All sizes are 0 while the directory is inaccessible. Thread-safe. */
public final class Volume {
    private final Path directory;

    /** Cached, because the lookup reads the mount table. */
    private volatile FileStore store;

    private interface Size {
        long of(FileStore store) throws IOException;
    }

    public Volume(Path directory) {
        this.directory = directory;
    }

    Path directory() {
        return directory;
    }

    public long totalBytes() {
        return measure(FileStore::getTotalSpace);
    }

    public long usableBytes() {
        return measure(FileStore::getUsableSpace);
    }

    long usedBytes() {
        return measure(disk -> disk.getTotalSpace() - disk.getUnallocatedSpace());
    }

    private long measure(Size size) {
        try {
            if (store == null) {
                store = Files.getFileStore(directory);
            }
            return size.of(store);
        } catch (IOException e) {
            return 0;
        }
    }
}
