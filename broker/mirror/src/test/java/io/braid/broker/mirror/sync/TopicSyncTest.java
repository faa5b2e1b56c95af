package io.braid.broker.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.CreationStamps;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class TopicSyncTest {
    private final LinkedCluster cluster = new LinkedCluster("a.");

    @Test
    void topicsPartitionsAndSettingsFollowTheSource() {
        cluster.put("a.orders", 2, Map.of("cleanup.policy", "compact", "retention.ms", "5"), Map.of());
        cluster.put("b.other", 1);
        assertThat(cluster.syncTopics()).isEmpty();
        assertThat(cluster.image().topicNames("", "")).containsExactly("a.orders");
        assertThat(cluster.topic("a.orders").sourceId())
                .isEqualTo(cluster.topics.get("a.orders").id());

        cluster.put("a.orders", 5, Map.of("cleanup.policy", "compact", "segment.ms", "7"), Map.of());
        cluster.syncTopics();

        assertThat(cluster.topic("a.orders").partitionCount()).isEqualTo(5);
        assertThat(configs("a.orders")).isEqualTo(Map.of("cleanup.policy", "compact", "segment.ms", "7"));
        cluster.commands = 0;
        cluster.syncTopics();
        assertThat(cluster.commands).isZero();
    }

    @Test
    void brokerDefaultsOfTheSourceAreCopiedIfTheyMatterHere() {
        Map<String, String> inherited = Map.of(
                "retention.ms", "-1",
                "retention.bytes", "-1",
                "segment.bytes", "1073741824",
                "segment.jitter.ms", "5",
                "min.insync.replicas", "1",
                "message.format.version", "2.4-IV1",
                "message.timestamp.difference.max.ms", "9223372036854775807");
        cluster.put("a.old", 1, Map.of(), inherited);

        assertThat(cluster.syncTopics()).isEmpty();
        assertThat(configs("a.old"))
                .isEqualTo(Map.of("retention.ms", "-1", "message.timestamp.after.max.ms", "9223372036854775807"));
    }

    @Test
    void copyOfAHistoryDoesNotGetTheDefaultTimeLimitOfTheSource() {
        cluster.put("a.keys", 1, Map.of("key.history", "true"), Map.of("retention.ms", "604800000"));

        assertThat(cluster.syncTopics()).isEmpty();
        assertThat(configs("a.keys")).containsEntry("retention.ms", "-1");
    }

    @Test
    void settingsThatCannotApplyAreReportedAndTheTopicIsStillCopied() {
        Map<String, String> own = Map.of(
                "remote.storage.enable",
                "true",
                "local.retention.ms",
                "5",
                "min.insync.replicas",
                "2",
                "vendor.placement",
                "x",
                "segment.jitter.ms",
                "5",
                "follower.replication.throttled.replicas",
                "0:7");
        cluster.put("a.tiered", 1, own, Map.of());

        assertThat(cluster.syncTopics())
                .satisfiesExactly(
                        note -> assertThat(note).contains("min.insync.replicas=2", "replication factor 1"),
                        note -> assertThat(note).startsWith("setting remote.storage.enable=true: not copied"),
                        note -> assertThat(note).startsWith("setting segment.jitter.ms=5: copied, but has no effect"),
                        note -> assertThat(note).startsWith("setting vendor.placement=x: not copied"));
        assertThat(configs("a.tiered")).containsOnlyKeys("segment.jitter.ms");
    }

    @Test
    void settingThatBraidCannotKeepIsReportedInsteadOfCopied() {
        cluster.put("a.private", 1, Map.of("remote.log.copy.disable", "true"), Map.of());

        assertThat(cluster.syncTopics())
                .singleElement()
                .asString()
                .startsWith("setting remote.log.copy.disable=true: not copied");
        assertThat(configs("a.private")).isEmpty();
    }

    @Test
    void topicWithUnreadableSettingsKeepsEverythingUntilTheyCanBeRead() {
        cluster.topics.put("a.t", new SourceTopic("a.t", Uuid.ZERO_UUID, 1, Optional.empty()));
        assertThat(cluster.syncTopics()).singleElement().asString().contains("DescribeConfigs");
        assertThat(configs("a.t")).containsEntry("retention.ms", "-1");

        cluster.put("a.t", 1);

        assertThat(cluster.syncTopics()).isEmpty();
        assertThat(configs("a.t")).isEmpty();
    }

    @Test
    void localTopicIsUntouchedUntilItIsDeletedEvenIfTheSourceReportsNoChange() {
        cluster.byChange = true;
        cluster.createLocal("a.t");
        TopicImage local = cluster.topic("a.t");
        cluster.put("a.t", 3, Map.of("retention.ms", "5"), Map.of());

        cluster.syncTopics();
        assertThat(cluster.syncTopics()).singleElement().asString().contains("a local topic has the same name");
        assertThat(cluster.topic("a.t")).isEqualTo(local);

        cluster.deleteLocal("a.t");
        assertThat(cluster.syncTopics()).isEmpty();
        assertThat(cluster.topic("a.t").isMirrored()).isTrue();
    }

    @Test
    void rejectedTopicIsReportedAndRetried() {
        cluster.byChange = true;
        cluster.createLocal("a.x_y");
        cluster.put("a.x.y", 1);
        cluster.put("a.wide", 101);
        cluster.put("a.bad name", 1);
        cluster.put("a.view", 1, Map.of("view.of", "b."), Map.of());
        assertThat(cluster.syncTopics())
                .satisfiesExactly(
                        note -> assertThat(note).contains("invalid"),
                        note -> assertThat(note).endsWith("braid topics create a.view --config=view.of=b."),
                        note -> assertThat(note).contains("max.topic.partitions"),
                        note -> assertThat(note).contains("a.x.y", "collides"));

        cluster.deleteLocal("a.x_y");
        cluster.syncTopics();

        assertThat(cluster.image().topicNames("", "")).containsExactly("a.x.y");
    }

    @Test
    void viewWithinThePrefixesIsCreatedAndItsOffsetsAreReported() {
        cluster.put("a.t1", 1);
        cluster.put("a.view", 8, Map.of("view.of", "a.t"), Map.of());

        assertThat(cluster.syncTopics()).singleElement().asString().contains("a.view", "offsets differ");
        assertThat(cluster.topic("a.view").asView().orElseThrow().prefix()).isEqualTo("a.t");
    }

    @Test
    void viewFollowsItsSourceAndMakesRoomForACompactedTopic() {
        cluster.put("a.view", 1, Map.of("view.of", "a.s"), Map.of());
        cluster.syncTopics();
        cluster.topics.remove("a.view");
        cluster.put("a.view", 1, Map.of("view.of", "a.t"), Map.of());
        cluster.syncTopics();
        assertThat(cluster.topic("a.view").asView().orElseThrow().prefix()).isEqualTo("a.t");

        cluster.controller.apply(new Command.CreateTopics(
                List.of(NewTopic.of(new Uuid(9, 9), "a.mine", 1, 1, Map.of("view.of", "a.x"))),
                PoolPolicy.DEFAULT,
                false));
        cluster.topics.remove("a.view");
        cluster.put("a.table", 1, Map.of("cleanup.policy", "compact"), Map.of());
        cluster.byChange = true;
        cluster.topicSync.reset();
        cluster.syncTopics();

        assertThat(cluster.syncTopics()).isEmpty();
        assertThat(cluster.image().topicNames("", "")).containsExactly("a.mine", "a.table");
    }

    @Test
    void viewStaysIfAPermissionMayHideItsSource() {
        cluster.put("a.view", 1, Map.of("view.of", "a.t"), Map.of());
        cluster.syncTopics();
        TopicImage view = cluster.topic("a.view");
        SourceTopic hidden = cluster.topics.remove("a.view");

        assertThat(cluster.syncTopics()).singleElement().asString().contains("may no longer describe it");

        cluster.topics.put("a.view", hidden);
        cluster.syncTopics();
        assertThat(cluster.topic("a.view")).isEqualTo(view);
    }

    @Test
    void deletingACompactedCopyLetsTheSourcesViewCoverItsNextCopy() {
        cluster.byChange = true;
        cluster.put("a.table", 1, Map.of(), Map.of("cleanup.policy", "compact"));
        cluster.syncTopics();
        cluster.put("a.view", 1, Map.of("view.of", "a.t"), Map.of());
        cluster.topicSync.reset();
        cluster.syncTopics();
        assertThat(cluster.image().topic("a.view")).isEmpty();

        cluster.deleteLocal("a.table");
        cluster.syncTopics();

        assertThat(cluster.image().topicNames("", "")).containsExactly("a.table", "a.view");
    }

    @Test
    void partitionThatIsAddedToAStoppedTopicIsAGap() {
        cluster.put("a.t", 1);
        cluster.syncTopics();
        cluster.stop("a.t");
        cluster.put("a.t", 2);

        cluster.syncTopics();

        assertThat(cluster.topicSync.notes().gaps())
                .extracting(SyncNote::subject)
                .containsExactly("a.t");
    }

    @Test
    void copyKeepsItsReplicationFactorAsFarAsTheBrokersAllow() {
        for (int id = 2; id <= 4; id++) {
            cluster.controller.addBroker(id, "PLAINTEXT", "broker-" + id, 9092);
        }
        for (int replicas : List.of(1, 4, 5)) {
            cluster.topics.put(
                    "a." + replicas,
                    new SourceTopic(
                            "a." + replicas,
                            new Uuid(8, replicas),
                            1,
                            Optional.of(new SourceTopic.Settings(Map.of(), Map.of())),
                            replicas));
        }

        assertThat(cluster.syncTopics()).singleElement().asString().contains("replication factor 5: lowered to 4");
        assertThat(cluster.image().topicsWithPrefix(""))
                .extracting(topic -> cluster.image().replicationFactor(topic, 0))
                .containsExactly(3, 4, 4);
    }

    @Test
    void rulesAreCopiedAndRemovedUnlessTheyWouldChangeLocalTopics() {
        RuleSync rules = new RuleSync(cluster.local);
        Map<String, String> brief = Map.of("retention.ms", "5");
        cluster.createLocal("a.local.t");

        rules.run(Map.of("a.x.", brief, "a.local.", brief, "a", brief));
        cluster.put("a.x.t", 1, Map.of(), brief);
        cluster.syncTopics();

        assertThat(configs("a.x.t")).isEmpty();
        assertThat(CreationStamps.withoutAdditions(cluster.image().settings(cluster.topic("a.x.t"))))
                .isEqualTo(brief);
        assertThat(cluster.image().settings(cluster.topic("a.local.t"))).isEmpty();
        assertThat(rules.notes().list().stream().map(SyncNote::command))
                .containsExactly("braid rules set a retention.ms=5", "braid rules set a.local. retention.ms=5");

        rules.run(Map.of());
        assertThat(CreationStamps.withoutAdditions(cluster.image().settings(cluster.topic("a.x.t"))))
                .isEmpty();
    }

    @Test
    void ruleFollowsTheSourceAndKeepsTheTieringThatWasSetHere() {
        RuleSync rules = new RuleSync(cluster.local);
        rules.run(Map.of("a.", Map.of("retention.ms", "5", "local.retention.ms", "4")));
        var tier = List.of(
                ConfigChange.Operation.set("remote.storage.enable", "true"),
                ConfigChange.Operation.set("local.retention.ms", "1"));
        cluster.controller.apply(new Command.AlterConfigs(
                List.of(new ConfigChange(ConfigResourceType.PREFIX_RULE, "a.", false, tier)), false));

        rules.run(
                Map.of("a.", Map.of("retention.ms", "9", "local.retention.ms", "4", "remote.storage.enable", "true")));

        assertThat(rules.notes().list()).isEmpty();
        assertThat(cluster.image().config(ConfigResourceType.PREFIX_RULE, "a."))
                .isEqualTo(Map.of("retention.ms", "9", "local.retention.ms", "1", "remote.storage.enable", "true"));
    }

    @Test
    void copyStopsWhileItsSourceIsMissingOrReplaced() {
        cluster.put("a.t", 1);
        cluster.syncTopics();

        SourceTopic original = cluster.topics.remove("a.t");
        assertThat(cluster.syncTopics()).singleElement().asString().contains("was deleted at the source");
        assertThat(fault()).contains("source_deleted");

        cluster.topics.put("a.t", original);
        assertThat(cluster.syncTopics()).isEmpty();
        assertThat(fault()).isEmpty();

        cluster.topics.remove("a.t");
        cluster.put("a.t", 4);
        assertThat(cluster.syncTopics()).singleElement().asString().contains("was recreated");
        assertThat(fault()).contains("source_recreated");
        assertThat(cluster.topic("a.t").partitionCount()).isEqualTo(1);

        cluster.deleteLocal("a.t");
        assertThat(cluster.syncTopics()).isEmpty();
        assertThat(cluster.topic("a.t").partitionCount()).isEqualTo(4);
    }

    @Test
    void promotedTopicIsLeftAlone() {
        cluster.put("a.t", 1);
        cluster.syncTopics();
        cluster.finish("a.t", cluster.stop("a.t"));
        TopicImage promoted = cluster.topic("a.t");

        cluster.put("a.t", 2, Map.of("retention.ms", "5"), Map.of());

        assertThat(cluster.syncTopics()).isEmpty();
        assertThat(cluster.topic("a.t")).isEqualTo(promoted);
    }

    @Test
    void notesAreBounded() {
        for (int i = 0; i < SyncStatus.MAX_NOTES_PER_KIND + 7; i++) {
            cluster.put("a.wide" + i, 101);
        }

        assertThat(cluster.syncTopics()).hasSize(SyncStatus.MAX_NOTES_PER_KIND);
        assertThat(cluster.topicSync.notes().omitted()).isEqualTo(7);
    }

    private Optional<String> fault() {
        return cluster.topic("a.t").mirror().orElseThrow().fault(0);
    }

    private Map<String, String> configs(String topic) {
        return CreationStamps.withoutAdditions(cluster.topic(topic).configs());
    }
}
