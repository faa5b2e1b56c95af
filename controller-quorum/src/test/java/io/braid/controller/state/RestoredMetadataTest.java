package io.braid.controller.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterDisks;
import io.braid.image.ClusterImage;
import io.braid.image.DiskId;
import io.braid.image.MetadataRecord;
import io.braid.image.MirrorLink;
import io.braid.image.Restore;
import io.braid.image.RestoreProgress;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.config.RestoreSpec;
import io.braid.image.config.TopicScope;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.ShardImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoredMetadataTest {
    private static final Configs SETTING = Configs.of(Map.of("num.io.threads", "3"));
    private static final ClusterImage SOURCE = ClusterImage.EMPTY.apply(
            9,
            List.of(
                    new MetadataRecord.ClusterCreated("old", MetadataVersion.LATEST),
                    new MetadataRecord.PoolCreated(0, PoolClass.ORDINARY, 2, false),
                    new MetadataRecord.ShardChanged(
                            new ShardImage(0, List.of(1, 2, 3), List.of(1), 1, 7, 8, 1, List.of(2), List.of(3))),
                    new MetadataRecord.ProducerIdsAllocated(5000),
                    new MetadataRecord.ConfigsChanged(ConfigResourceType.BROKER.id(), "", SETTING),
                    new MetadataRecord.ConfigsChanged(ConfigResourceType.BROKER.id(), "1", SETTING),
                    new MetadataRecord.MirrorLinkChanged(MirrorLink.of(
                            new Uuid(1, 1),
                            "link",
                            new MirrorSource("127.0.0.1:1", SecretSettings.NONE, "other"),
                            List.of(),
                            0))));

    private static ClusterImage restored(ClusterImage source, Map<Integer, String> racks) {
        return RestoredMetadata.of(source, "new", new TreeMap<>(racks)).image();
    }

    @Test
    void replicasSpanRacksAndMovesEnd() {
        ShardImage shard =
                restored(SOURCE, Map.of(4, "a", 5, "a", 6, "b")).shards().get(0);
        assertThat(shard.replicas()).containsExactly(4, 6).isEqualTo(shard.isr());
        assertThat(shard.moving()).isFalse();
        assertThat(shard.leaderEpoch()).isEqualTo(100_007);
    }

    @Test
    void smallClusterKeepsTheTargetReplicationFactor() {
        PoolImage pool = restored(SOURCE, Map.of(1, "")).pools().get(0);
        assertThat(pool.replicationFactor()).isEqualTo(1);
        assertThat(pool.wantedReplicationFactor()).isEqualTo(2);
    }

    @Test
    void disksSurviveASnapshotButNotARestore() {
        List<DiskId> ids = List.of(new DiskId(new Uuid(1, 1), new Uuid(2, 2)));
        ClusterDisks disks = new ClusterDisks(Map.of(1, ids), Map.of(2, ids));
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        SnapshotCodec.encode(SOURCE.apply(10, List.of(new MetadataRecord.DisksChanged(disks))), decoder::accept);
        ClusterImage saved = decoder.finish().image();

        assertThat(saved.disks()).isEqualTo(disks);
        assertThat(restored(saved, Map.of(1, "")).disks()).isEqualTo(ClusterDisks.NONE);
    }

    @Test
    void linksArePausedAndSettingsOfOldBrokersDropped() {
        ClusterImage image = restored(SOURCE, Map.of(1, ""));
        assertThat(image.mirrorLink("link").orElseThrow().paused()).isTrue();
        assertThat(image.config(ConfigResourceType.BROKER, "")).isEqualTo(SETTING);
        assertThat(image.config(ConfigResourceType.BROKER, "1")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "CREATING, CANCELING, 1",
        "COPYING, CANCELING, 1",
        "SWAPPING, FILLING, 1",
        "FILLING, FILLING, 0",
        "DONE, DONE, 0"
    })
    void runningRestoresEndWithoutTheirPoints(Restore.Phase before, Restore.Phase after, int warnings) {
        var spec = new RestoreSpec(TopicScope.topic("t"), "t", List.of(), false, RestoreSpec.OnConflict.REPLACE);
        ClusterImage source = SOURCE.apply(
                10,
                List.of(new MetadataRecord.RestoreChanged(
                        new Restore(1, spec, "older", 3, before, RestoreProgress.planned(1, 0), ""))));

        Restore restore = restored(source, Map.of(1, "")).restores().get(1).orElseThrow();

        assertThat(restore.phase()).isEqualTo(after);
        assertThat(RestoredMetadata.unfinishedRestores(source))
                .hasSize(warnings)
                .isEqualTo(restore.progress().examples());
    }

    @ParameterizedTest
    @CsvSource({"13, 16, advise", "15, 16,", "16, 16,", "17, 17,"})
    void levelRisesToTheMinimumWithTheEffectsOfAnUpgrade(short stored, short expected, String balancerMode) {
        ClusterImage source = SOURCE.apply(10, List.of(new MetadataRecord.ClusterCreated("old", stored)));

        ClusterImage image = restored(source, Map.of(1, ""));

        assertThat(image.metadataVersion()).isEqualTo(expected);
        assertThat(image.config(ConfigResourceType.BROKER, "").get("balancer.mode"))
                .isEqualTo(balancerMode);
    }

    @Test
    void everyRestoreStartsNewProducerIds() {
        ClusterImage first = restored(SOURCE, Map.of(1, ""));
        assertThat(RestoredMetadata.firstProducerId(SOURCE)).isZero();
        assertThat(RestoredMetadata.firstProducerId(first)).isGreaterThan(SOURCE.nextProducerId());
        assertThat(RestoredMetadata.firstProducerId(restored(first, Map.of(1, ""))))
                .isGreaterThan(first.nextProducerId());
    }
}
