package io.braid.broker;

import io.braid.broker.archive.fence.DiskIdentity;
import io.braid.broker.archive.fence.FencedStore;
import io.braid.broker.archive.point.PointPins;
import io.braid.broker.component.Component;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.start.MetaProperties;
import io.braid.image.ClusterImage;
import io.braid.image.DiskId;
import io.braid.log.LogDirectory;
import io.braid.log.remote.RemoteSettings;
import io.braid.log.remote.RemoteStorage;
import io.braid.log.store.MeteredStore;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Connects a broker's logs to the object store, if the node has one. It must be closed after the logs. Thread-safe. */
final class ArchiveRole implements AutoCloseable {
    private static final String SCRATCH_DIRECTORY = "remote-cache";
    private static final int RESERVED_OBJECTS = 3;
    private static final long CLAIM_TICK_MS = 250;

    private final Optional<MeteredStore> store;
    private final Optional<FencedStore> fenced;
    private final RemoteStorage storage;
    private final ScheduledExecutorService claims;
    private volatile Path scratch;
    private volatile Set<DiskId> disks = Set.of();
    private volatile String clusterId = "";

    ArchiveRole(NodeConfig config, NodePlatform platform, MetadataSource metadata) {
        NodeRuntime runtime = platform.runtime();
        this.claims = runtime.scheduler("braid-store-claims");
        RemoteStorageSettings settings = config.remoteStorage();
        this.store = settings.url()
                .filter(url -> config.node().isBroker())
                .map(url -> new MeteredStore(runtime, platform.stores().apply(settings)));
        LongSupplier monotonicMs = runtime::monotonicMs;
        this.fenced = store.map(metered -> new FencedStore(
                runtime,
                metered,
                settings.url().orElseThrow().toString(),
                config.node().nodeId(),
                () -> disks,
                () -> metadata,
                settings.deleteGraceMs(),
                monotonicMs));
        this.storage = new RemoteStorage(
                runtime,
                fenced.orElse(null),
                logSettings(settings, config.values()),
                () -> scratch,
                () -> clusterId,
                monotonicMs);
        storage.pins(new PointPins());
        // Periodic points keep replaced objects just as long, so this does not delay erasure beyond its deadline.
        storage.startPinMs(
                settings.backupIntervalMs() < 0 ? 0 : settings.pointRetention().allMs());
    }

    /**
     * A rewritten object stays in the store until its restore points have expired and two sweeps have passed. A quarter of
     * the remaining time before the erase deadline is left for finding and rewriting the objects.
     */
    private static RemoteSettings logSettings(RemoteStorageSettings settings, ConfigValues values) {
        long roomMs =
                Math.max(0, settings.eraseDeadlineMs() - settings.backupRetentionMs() - 2 * settings.deleteGraceMs());
        return new RemoteSettings(
                settings.compress(),
                settings.objectBytes(),
                settings.uploadIntervalMs(),
                settings.cacheBytes(),
                settings.deleteGraceMs(),
                roomMs - roomMs / 4,
                values.get(RemoteStorageKeys.CHECK_INTERVAL_MS),
                values.get(RemoteStorageKeys.CHECK_BYTES_PER_SECOND));
    }

    /** Returns the store for its metrics. All requests must use {@link #fenced}. */
    Optional<MeteredStore> store() {
        return store;
    }

    Optional<FencedStore> fenced() {
        return fenced;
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
    void onDirectoriesOpened(Collection<LogDirectory> directories, List<MetaProperties> metas) {
        scratch = directories.iterator().next().path().resolve(SCRATCH_DIRECTORY);
        if (store.isPresent()) {
            disks = directories.stream()
                    .flatMap(directory -> DiskIdentity.of(directory.path(), directory.directoryId()).stream())
                    .collect(Collectors.toSet());
        }
        clusterId = metas.stream()
                .flatMap(meta -> meta.clusterId().stream())
                .findFirst()
                .orElse("");
    }

    /** Returns the component that enables archives, and renews the broker's claim on the store. */
    Component component() {
        return new Component() {
            @Override
            public void beforeImage(ClusterImage image) {
                clusterId = image.clusterId();
                storage.allowArchives();
            }

            @Override
            public void schedule(Scheduler scheduler) {
                fenced.ifPresent(one -> {
                    var unused = claims.scheduleWithFixedDelay(one::maintain, 0, CLAIM_TICK_MS, TimeUnit.MILLISECONDS);
                });
            }
        };
    }

    @Override
    public void close() throws IOException {
        stopClaims();
        try {
            storage.close();
        } finally {
            store.ifPresent(MeteredStore::close);
        }
    }

    private void stopClaims() {
        claims.shutdown();
        try {
            claims.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
