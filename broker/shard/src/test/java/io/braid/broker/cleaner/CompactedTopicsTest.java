package io.braid.broker.cleaner;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.value.ConfigException;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class CompactedTopicsTest {
    private ClusterImage image = ClusterImage.EMPTY;

    private void create(Uuid id, Map<String, String> configs) {
        Placements placements = Placements.of(new Placement(0, 0, 0, 1, 1));
        TopicImage topic = new TopicImage(id, "t" + id, 1, false, placements, Configs.of(configs));
        image = image.apply(image.version() + 1, List.of(new MetadataRecord.TopicCreated(topic)));
    }

    @Test
    void versionChangesOnlyWhenACompactedTopicIsAffected() throws ConfigException {
        TopicSettingsCache settings = new TopicSettingsCache(new TopicConfigs(NodeKeys.TABLE.parse(Map.of())), 1);
        Supplier<CompactedTopics> topics = CompactedTopics.following(() -> image, settings);
        long first = topics.get().version();

        create(new Uuid(1, 1), Map.of());
        assertThat(topics.get().version()).isEqualTo(first);
        assertThat(topics.get().compactsAny()).isFalse();

        create(new Uuid(1, 2), Map.of("cleanup.policy", "compact"));
        assertThat(topics.get().version()).isNotEqualTo(first);
        assertThat(topics.get().compactsAny()).isTrue();
        assertThat(topics.get().of(new Uuid(1, 2))).isPresent();
        assertThat(CompactedTopics.following(() -> image, settings).get().compactsAny())
                .isTrue();
    }

    @Test
    void pausedTopicIsNotCompacted() throws ConfigException {
        TopicSettingsCache settings = new TopicSettingsCache(new TopicConfigs(NodeKeys.TABLE.parse(Map.of())), 1);
        create(new Uuid(1, 1), Map.of("cleanup.policy", "compact", "retention.paused", "true"));

        assertThat(CompactedTopics.following(() -> image, settings).get().of(new Uuid(1, 1)))
                .isEmpty();
    }
}
