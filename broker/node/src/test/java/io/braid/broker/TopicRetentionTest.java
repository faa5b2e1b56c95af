package io.braid.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.link.MirrorState;
import io.braid.image.link.TopicMirror;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.log.retention.Retention;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class TopicRetentionTest {

    private static MetadataRecord topic(Uuid id, Map<String, String> configs) {
        Placements placements = Placements.of(new Placement(0, 0, 0, 1, 1));
        return new MetadataRecord.TopicCreated(new TopicImage(id, "t" + id, 1, false, placements, Configs.of(configs)));
    }

    @Test
    void settingsComeFromTheTopicOrTheDefaults() throws ConfigException {
        Uuid[] topics = {new Uuid(1, 1), new Uuid(1, 2), new Uuid(1, 3), new Uuid(1, 4)};
        ClusterImage image = ClusterImage.EMPTY.apply(
                1,
                List.of(
                        topic(
                                topics[0],
                                Map.of(
                                        "retention.ms",
                                        "5",
                                        "retention.bytes",
                                        "7",
                                        "segment.ms",
                                        "3",
                                        "segment.bytes",
                                        "2000000")),
                        topic(topics[1], Map.of("retention.ms", "5", "cleanup.policy", "compact")),
                        topic(topics[2], Map.of())));
        TopicConfigs configs = new TopicConfigs(NodeKeys.TABLE.parse(Map.of("log.retention.ms", "9")));
        TopicRetention retention =
                new TopicRetention(NodeRuntime.SYSTEM, image, new TopicSettingsCache(configs, 1), new ExpiryKeys());

        assertThat(Arrays.stream(topics).map(retention::of))
                .containsExactly(
                        new Retention(5, 7, 3, 2_000_000),
                        Retention.UNLIMITED,
                        new Retention(9, -1, 604_800_000, 128 << 20),
                        Retention.UNKNOWN);
    }

    @Test
    void changedTopicsAreListedUntilTheyAreTooManyOrARuleChanges() throws ConfigException {
        Uuid id = new Uuid(1, 1);
        ClusterImage image = ClusterImage.EMPTY.apply(1, List.of(topic(id, Map.of())));
        TopicSettingsCache settings = new TopicSettingsCache(new TopicConfigs(NodeKeys.TABLE.parse(Map.of())), 1);
        TopicRetention retention = new TopicRetention(NodeRuntime.SYSTEM, image, settings, new ExpiryKeys());

        image = image.apply(2, List.of(topic(new Uuid(1, 2), Map.of())));
        retention = retention.updatedTo(image);
        assertThat(retention.changedSince(1)).contains(Set.of());

        for (int version = 3; version <= 100; version++) {
            image = image.apply(version, List.of(new MetadataRecord.TopicConfigsChanged(id, retentionMs(version))));
            retention = retention.updatedTo(image);
        }
        assertThat(retention.changedSince(100)).contains(Set.of());
        assertThat(retention.changedSince(90)).contains(Set.of(id));
        assertThat(retention.changedSince(2)).isEmpty();

        image = image.apply(
                101,
                List.of(new MetadataRecord.ConfigsChanged(ConfigResourceType.PREFIX_RULE.id(), "t", retentionMs(5))));
        assertThat(retention.updatedTo(image).changedSince(100)).isEmpty();
    }

    @Test
    void mirroredTopicHasNoRetentionUntilItIsPromoted() throws ConfigException {
        Uuid id = new Uuid(1, 1);
        TopicMirror mirror = new TopicMirror(new Uuid(2, 2), "link", MirrorState.MIRRORING, Uuid.ZERO_UUID, List.of());
        TopicImage topic =
                new TopicImage(id, "t", 1, false, Placements.of(new Placement(0, 0, 0, 1, 1)), retentionMs(5));
        ClusterImage image =
                ClusterImage.EMPTY.apply(1, List.of(new MetadataRecord.TopicCreated(topic.withMirror(mirror))));
        TopicSettingsCache settings = new TopicSettingsCache(new TopicConfigs(NodeKeys.TABLE.parse(Map.of())), 1);
        TopicRetention mirrored = new TopicRetention(NodeRuntime.SYSTEM, image, settings, new ExpiryKeys());

        TopicRetention promoted = mirrored.updatedTo(image.apply(
                2, List.of(new MetadataRecord.TopicMirrorChanged(id, mirror.withState(MirrorState.PROMOTED)))));

        assertThat(mirrored.of(id)).isEqualTo(Retention.UNLIMITED);
        assertThat(promoted.of(id)).isEqualTo(new Retention(5, -1, 604_800_000, 128 << 20));
        assertThat(promoted.changedSince(1)).contains(Set.of(id));
    }

    private static Configs retentionMs(long ms) {
        return Configs.of(Map.of("retention.ms", Long.toString(ms)));
    }
}
