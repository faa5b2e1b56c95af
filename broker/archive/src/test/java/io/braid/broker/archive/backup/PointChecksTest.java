package io.braid.broker.archive.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.archive.point.RestorePoint;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.log.store.MemoryStore;
import io.braid.log.store.ObjectStore;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class PointChecksTest {
    private static final ClusterImage IMAGE =
            ClusterImage.EMPTY.apply(1, List.of(new MetadataRecord.ClusterCreated("c", MetadataVersion.LATEST)));

    private final MemoryStore store = new MemoryStore();
    private final PointChecks checks = new PointChecks();

    private RestorePoint create(long timeMs) throws IOException {
        return RestorePoint.upload(store, PointId.create(NodeRuntime.SYSTEM, "c", timeMs), IMAGE, List.of());
    }

    private static String pack(RestorePoint point) {
        return PointId.dataPrefix("c") + point.id().name() + "/metadata.0";
    }

    @Test
    void boundedRoundsReachEveryPoint() throws IOException {
        for (int i = 0; i <= PointChecks.POINTS_PER_ROUND; i++) {
            store.put(pack(create(i)), ObjectStore.Content.of(new byte[1]));
        }
        checks.run(NodeRuntime.SYSTEM, store, IMAGE);
        assertThat(PointIndex.list(store, "c").intact()).hasSize(1);
        checks.run(NodeRuntime.SYSTEM, store, IMAGE);
        assertThat(PointIndex.list(store, "c").intact()).isEmpty();
    }

    @Test
    void markOfACorruptObjectStaysUntilItsContentsAreRepaired() throws IOException {
        RestorePoint point = create(0);
        byte[] intact = store.get(pack(point), Integer.MAX_VALUE);
        store.flip(pack(point), 1);
        point.verify(NodeRuntime.SYSTEM, store, IMAGE).save();
        assertThat(checks.run(NodeRuntime.SYSTEM, store, IMAGE)).isFalse();

        store.put(pack(point), ObjectStore.Content.of(intact));
        assertThat(checks.run(NodeRuntime.SYSTEM, store, IMAGE)).isTrue();
        assertThat(PointIndex.list(store, "c").intact()).containsExactly(point.id());
    }
}
