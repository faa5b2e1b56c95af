package io.braid.broker.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.OrphanRetention;
import io.braid.broker.peer.OffsetRangesResponse.Range;
import io.braid.controller.MirrorChange;
import io.braid.image.TopicImage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OrphansTest {
    private static final String TOPIC = "a.t";
    private static final Range EMPTY = new Range(5, 5);

    private final LinkedCluster cluster = new LinkedCluster("a.");
    private SourceTopic original;
    private TopicImage copy;

    @BeforeEach
    void copyATopicAndDeleteItsSource() {
        cluster.byChange = true;
        cluster.put(TOPIC, 3);
        cluster.syncTopics();
        copy = cluster.topic(TOPIC);
        original = cluster.topics.remove(TOPIC);
        cluster.topicSync.reset();
    }

    @Test
    void emptyCopyIsReplacedWithinItsGeneration() {
        cluster.range = EMPTY;
        cluster.put(TOPIC, 1);

        assertThat(cluster.syncTopics()).isEmpty();

        assertThat(cluster.topic(TOPIC).sourceId())
                .isEqualTo(cluster.topics.get(TOPIC).id());
        assertThat(cluster.topic(TOPIC).mirror()).isEqualTo(copy.mirror());
    }

    @Test
    void topicThatReappearsGetsAnotherLocalId() {
        cluster.range = EMPTY;
        assertThat(cluster.syncTopics()).isEmpty();
        assertThat(cluster.image().topic(TOPIC)).isEmpty();

        cluster.topics.put(TOPIC, original);
        cluster.topicSync.reset();
        cluster.syncTopics();

        assertThat(cluster.topic(TOPIC).sourceId()).isEqualTo(original.id());
        assertThat(cluster.topic(TOPIC).id()).isNotEqualTo(copy.id());
    }

    @Test
    void copyStaysUntilItsLeadersConfirmThatItIsEmpty() {
        cluster.range = Range.UNKNOWN;
        assertThat(cluster.syncTopics()).hasSize(1);
        assertThat(cluster.syncTopics()).hasSize(1);

        cluster.range = EMPTY;

        assertThat(cluster.syncTopics()).isEmpty();
        assertThat(cluster.image().topic(TOPIC)).isEmpty();
    }

    @Test
    void emptyCopyStaysIfAPermissionMayHideItsSource() {
        cluster.range = EMPTY;
        cluster.byChange = false;

        assertThat(cluster.syncTopics()).hasSize(1);
        assertThat(cluster.topic(TOPIC).isOrphanedCopy()).isTrue();
    }

    @Test
    void copyWithRecordsKeepsItsRetentionWhateverTheRulesBecome() {
        RuleSync rules = new RuleSync(cluster.local);
        rules.run(Map.of("a.", Map.of("retention.ms", "-1")));
        cluster.syncTopics();
        assertThat(OrphanRetention.applies(cluster.image(), cluster.topic(TOPIC)))
                .isFalse();

        rules.run(Map.of("a.", Map.of("retention.ms", "1", "cleanup.policy", "compact")));
        cluster.topicSync.reset();
        cluster.syncTopics();

        assertThat(cluster.image().settings(cluster.topic(TOPIC)))
                .containsEntry("retention.ms", "-1")
                .containsEntry("cleanup.policy", "delete");
    }

    @Test
    void controllerIgnoresACopyThatIsNotOrphaned() {
        cluster.change(new MirrorChange.DeleteOrphans(List.of(copy.id()), false));

        assertThat(cluster.topic(TOPIC)).isEqualTo(copy);
    }

    @Test
    void emptyCopyIsDeletedDuringTheQuietPeriodOfAPromotion() {
        cluster.range = EMPTY;
        cluster.stop(TOPIC);

        assertThat(cluster.syncTopics()).isEmpty();
        assertThat(cluster.image().topic(TOPIC)).isEmpty();
    }
}
