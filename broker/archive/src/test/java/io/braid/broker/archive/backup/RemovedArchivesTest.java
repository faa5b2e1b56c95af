package io.braid.broker.archive.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.archive.point.Pack;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.RestorePoint;
import io.braid.broker.archive.point.ShardBackup;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.placement.ShardImage;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.MemoryStore;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemovedArchivesTest {
    @Test
    void deletesOnlyUnpinnedArchivesOfRemovedShards() throws StoreException {
        ClusterImage image = ClusterImage.EMPTY.apply(
                1,
                List.of(
                        new MetadataRecord.ClusterCreated("c", MetadataVersion.LATEST),
                        new MetadataRecord.PoolRemoved(2),
                        new MetadataRecord.PoolRemoved(3)));
        ObjectName name = new ObjectName(1, 2);
        MemoryStore store = new MemoryStore();
        String pin = keys(3).pin("point", name);
        for (String key : List.of(
                keys(0).segment(name),
                keys(2).segment(name),
                keys(2).startPin(1, name),
                keys(3).segment(name),
                pin,
                keys(4).segment(name))) {
            store.put(key, ObjectStore.Content.of(new byte[0]));
        }
        RemovedArchives removed = new RemovedArchives();

        assertThat(removed.sweep(store, image, 0)).hasSize(2);
        assertThat(removed.sweep(store, image, BackupExpiry.FAILED_AFTER_MS)).containsExactly(keys(3).shard());
        store.delete(List.of(pin));
        assertThat(removed.sweep(store, image, BackupExpiry.FAILED_AFTER_MS)).isEmpty();

        List<String> left = new ArrayList<>();
        store.list("c/", object -> left.add(object.key()));
        assertThat(left).containsExactlyInAnyOrder(keys(0).segment(name), keys(4).segment(name));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void pointThatLostItsPinKeepsTheArchive(int corruptResponses) throws IOException {
        ClusterImage image = ClusterImage.EMPTY.apply(
                1,
                List.of(
                        new MetadataRecord.ClusterCreated("c", MetadataVersion.LATEST),
                        new MetadataRecord.PoolRemoved(2)));
        ObjectName name = new ObjectName(1, 2);
        MemoryStore store = new MemoryStore();
        PointId id = PointId.create(NodeRuntime.SYSTEM, "c", 0);
        store.put(keys(2).catalog(name), ObjectStore.Content.of(new byte[0]));
        RestorePoint.upload(
                store,
                id,
                image,
                List.of(new ShardBackup(keys(2).shard(), new Pack(List.of()), Optional.of(name), 0, Optional.empty())));
        AtomicInteger reads = new AtomicInteger();
        store.inject((operation, key) -> key.equals(id.pointKey()) && reads.getAndIncrement() < corruptResponses
                ? MemoryStore.Fault.FLIPPED
                : MemoryStore.Fault.NONE);
        RemovedArchives removed = new RemovedArchives();

        removed.sweep(store, image, 0);
        removed.sweep(store, image, BackupExpiry.FAILED_AFTER_MS);

        assertThat(store.keys()).contains(keys(2).catalog(name), keys(2).pin(id.name(), name));
    }

    private static ShardKeys keys(int pool) {
        return new ShardKeys("c", ShardImage.id(pool, 0));
    }
}
