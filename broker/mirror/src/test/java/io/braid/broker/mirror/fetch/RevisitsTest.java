package io.braid.broker.mirror.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.link.MirrorActivity;
import io.braid.controller.Command;
import io.braid.controller.MirrorChange;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.log.config.Durability;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class RevisitsTest {
    private static final long HOUR_MS = 3_600_000;
    private static final MirrorLink LINK = MirrorLink.of(
            new Uuid(1, 1), "east", new MirrorSource("source:9092", SecretSettings.NONE, "source"), List.of(), 0);

    @Test
    void eachCompactedPartitionIsVisitedOncePerInterval() {
        Map<String, CopyRules> rules = Map.of(
                "brief",
                new CopyRules(Durability.replicated(1), true, 8 * HOUR_MS, false),
                "usual",
                new CopyRules(Durability.replicated(1), true, 24 * HOUR_MS, false),
                "plain",
                new CopyRules(Durability.replicated(1), false, HOUR_MS, true));
        ClusterImage image = ClusterImage.EMPTY.apply(
                1, rules.keySet().stream().map(RevisitsTest::copy).toList());
        Revisits revisits = new Revisits(0);
        Map<String, Integer> visits = new HashMap<>();

        for (long nowMs = 0; nowMs < 7 * HOUR_MS; nowMs += 5_000) {
            revisits.poll(
                    image,
                    LINK,
                    topic -> rules.get(topic.name()).stampIntervalMs(),
                    1,
                    nowMs,
                    (topic, index) -> visits.merge(topic.name() + index, 1, Integer::sum));
        }

        assertThat(visits).isEqualTo(Map.of("brief0", 6, "brief1", 6, "usual0", 2, "usual1", 2));
    }

    @Test
    void revisitLeavesTheLagKnownUntilTheFeedReportsAChange() throws Exception {
        LocalController controller = LocalController.withOneBroker(1, "L", "h", 1);
        var creation = new Command.CreateTopics(
                List.of(NewTopic.of(new Uuid(5, 5), "idle", 1, 1, Map.of())), PoolPolicy.DEFAULT, false);
        controller.apply(
                new Command.Mirror(LINK.id(), new MirrorChange.CreateLink("east", LINK.source(), List.of(), 0)));
        controller.apply(new Command.Mirror(LINK.id(), new MirrorChange.CreateMirroredTopics(creation, true)));
        ClusterImage image = controller.image();
        TopicImage topic = image.topic("idle").orElseThrow();
        ActiveSet active =
                new ActiveSet(1, new TopicSettingsCache(new TopicConfigs(NodeKeys.TABLE.parse(Map.of())), 1));

        assertThat(active.revisit(image, LINK, topic, 0, 0)).isPresent();
        assertThat(progress(active).totals().complete()).isTrue();
        assertThat(progress(active).totals().lagMs()).isZero();

        assertThat(active.activate(image, LINK, topic, 0, 0)).isEmpty();
        assertThat(progress(active).totals().complete()).isFalse();
    }

    private static MirrorActivity progress(ActiveSet active) {
        return ProgressReport.of(active.all(), new StoppedPartitions(1), true, 10_000, new CopyTotals(), "", 10_000);
    }

    private static MetadataRecord copy(String name) {
        Placements placements = Placements.of(new Placement(0, 0, 0, 1, 1));
        return new MetadataRecord.TopicCreated(
                new TopicImage(new Uuid(2, name.hashCode()), name, 2, false, placements, Configs.EMPTY)
                        .withMirror(LINK.newTopic(true)));
    }
}
