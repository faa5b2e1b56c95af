package io.braid.broker;

import io.braid.broker.archive.store.ObjectStores;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.RemoteStorageSettings;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.log.remote.RemoteSettings;
import io.braid.log.remote.RemoteStorage;
import io.braid.log.store.MeteredStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Connects a broker's logs to the object store, if the node has one. It must be closed after the logs. Thread-safe. */
final class ArchiveRole implements AutoCloseable {
    private static final String SCRATCH_DIRECTORY = "remote-cache";
    private static final int RESERVED_OBJECTS = 3;

    private final Optional<MeteredStore> store;
    private final RemoteStorage storage;
    private volatile Path scratch;
    private volatile String clusterId = "";

    ArchiveRole(NodeConfig config) {
        RemoteStorageSettings settings = config.remoteStorage();
        this.store = settings.url()
                .filter(url -> config.node().isBroker())
                .map(url -> new MeteredStore(ObjectStores.open(settings)));
        this.storage = new RemoteStorage(
                store.orElse(null),
                logSettings(settings),
                () -> scratch,
                () -> clusterId,
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /**
     * A rewritten object stays in the store until its restore points have expired and two sweeps have passed. A quarter of
     * the remaining time before the erase deadline is left for finding and rewriting the objects.
     */
    private static RemoteSettings logSettings(RemoteStorageSettings settings) {
        long roomMs =
                Math.max(0, settings.eraseDeadlineMs() - settings.backupRetentionMs() - 2 * settings.deleteGraceMs());
        return new RemoteSettings(
                settings.compress(),
                settings.objectBytes(),
                settings.uploadIntervalMs(),
                settings.cacheBytes(),
                settings.deleteGraceMs(),
                roomMs - roomMs / 4);
    }

    Optional<MeteredStore> store() {
        return store;
    }

    RemoteStorage storage() {
        return storage;
    }

    /** Returns the disk space that appends must leave, so that uploads can free a disk that filled up during an outage. */
    long reservedBytes() {
        return store.isEmpty()
                ? 0
                : storage.settings().cacheBytes()
                        + RESERVED_OBJECTS * storage.settings().objectBytes();
    }

    /** Supplies what recovery needs to reach the archive before the broker has registered. */
    void onDirectoriesOpened(Path first, List<MetaProperties> metas) {
        scratch = first.resolve(SCRATCH_DIRECTORY);
        clusterId = metas.stream()
                .flatMap(meta -> meta.clusterId().stream())
                .findFirst()
                .orElse("");
    }

    /** Must see an image before the shards do. */
    void onImage(ClusterImage image) {
        clusterId = image.clusterId();
        if (image.metadataVersion() >= MetadataVersion.ARCHIVE) {
            storage.allowArchives();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            storage.close();
        } finally {
            store.ifPresent(MeteredStore::close);
        }
    }
}
