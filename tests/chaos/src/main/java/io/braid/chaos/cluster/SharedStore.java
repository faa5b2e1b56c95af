package io.braid.chaos.cluster;

import io.braid.perf.measure.LiveDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The directory that all nodes of a run use as their object store. */
public final class SharedStore {
    static final String URL = "remote.storage.url";

    private final Path root;
    private final Path disconnected;

    /** @param directory the run's directory */
    public SharedStore(Path directory) {
        root = directory.resolve("store");
        disconnected = directory.resolve("store-disconnected");
    }

    /** Creates the store if necessary. Returns node settings with which a short run uploads, reads and deletes objects. */
    public Map<String, String> create() throws IOException {
        Files.createDirectories(root);
        return Map.of(
                URL,
                root.toUri().toString(),
                "remote.storage.object.bytes",
                Integer.toString(1 << 20),
                "remote.storage.upload.interval.ms",
                "3000",
                "remote.storage.cache.bytes",
                Integer.toString(8 << 20),
                "remote.storage.delete.grace.ms",
                "10000",
                "log.remote.storage.enable",
                "true",
                "log.local.retention.ms",
                "2000",
                "log.retention.check.interval.ms",
                "300");
    }

    /** Makes every request fail, as if the store's file system were unmounted. */
    public void disconnect() throws IOException {
        Files.move(root, disconnected);
    }

    public void reconnect() throws IOException {
        Files.move(disconnected, root);
    }

    public int objects() throws IOException {
        return LiveDirectory.files(root).size();
    }
}
