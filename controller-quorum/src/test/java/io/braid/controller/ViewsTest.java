package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command.AlterConfigs;
import io.braid.controller.Command.CreatePartitions;
import io.braid.controller.Command.CreateTopics;
import io.braid.controller.Command.NewPartitions;
import io.braid.controller.CommandResult.Item;
import io.braid.controller.ConfigChange.Operation;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ViewsTest {
    private Brokers brokers = new Brokers(1);
    private long nextId = 1;

    private Item create(String name, Map<String, String> configs) {
        return create(NewTopic.of(new Uuid(nextId++, 5), name, 1, NewTopic.DEFAULT_COUNT, configs))
                .get(0);
    }

    private List<Item> create(NewTopic... topics) {
        return brokers.controller()
                .apply(new CreateTopics(List.of(topics), PoolPolicy.DEFAULT, false))
                .items();
    }

    private Item createView(String name, String of) {
        return create(name, Map.of(TopicImage.VIEW_OF, of));
    }

    private Item configure(String topic, Operation operation) {
        return brokers.controller()
                .apply(new AlterConfigs(
                        List.of(new ConfigChange(ConfigResourceType.TOPIC, topic, false, List.of(operation))), false))
                .items()
                .get(0);
    }

    private ClusterImage image() {
        return brokers.controller().image();
    }

    private TopicImage topic(String name) {
        return image().topic(name).orElseThrow();
    }

    private static List<Integer> shards(TopicImage view) {
        List<Integer> shards = new ArrayList<>();
        for (int p = 0; p < view.partitionCount(); p++) {
            shards.add(view.shardOf(p));
        }
        return shards;
    }

    private List<Integer> ordinaryShards() {
        return image().shards().stream()
                .filter(shard -> image().pool(shard.poolId()).orElseThrow().poolClass() == PoolClass.ORDINARY)
                .map(ShardImage::id)
                .toList();
    }

    @Test
    void viewHasOnePartitionPerShardThatCanHoldItsTopics() {
        create("devices.1", Map.of());
        create("other", Map.of("cleanup.policy", "compact"));
        Item created = createView("all", "devices.");
        assertThat(created.error()).isEqualTo(Errors.NONE);
        assertThat(created.partitionCount()).isEqualTo(topic("all").partitionCount());
        assertThat(shards(topic("all"))).isEqualTo(ordinaryShards());
        assertThat(image().views()).containsExactly(new ViewImage(topic("all")));
        assertThat(new ViewImage(topic("all")).covers("devices.7")).isTrue();
        assertThat(new ViewImage(topic("all")).covers("device")).isFalse();
    }

    @Test
    void viewCanBeCreatedBeforeItsTopics() {
        assertThat(createView("all", "devices.").error()).isEqualTo(Errors.NONE);
        assertThat(shards(topic("all"))).isEqualTo(ordinaryShards()).isNotEmpty();
    }

    @Test
    void addedShardsGetAdditionalViewPartitions() {
        createView("all", "");
        List<Integer> before = shards(topic("all"));
        brokers.join(2);
        brokers.join(3);
        create("grows-the-pool", Map.of());
        List<Integer> grown = shards(topic("all"));
        assertThat(grown).startsWith(before.toArray(Integer[]::new)).hasSizeGreaterThan(before.size());
        create(NewTopic.of(new Uuid(99, 1), "in-a-pool-of-its-own", 1, 3, Map.of()));
        List<Integer> all = shards(topic("all"));
        assertThat(all).startsWith(grown.toArray(Integer[]::new)).containsExactlyInAnyOrderElementsOf(ordinaryShards());
        assertThat(image().pools().size()).isGreaterThan(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"scratch in.a all", "in.a all scratch", "in.a scratch all", "scratch all in.a"})
    void viewDoesNotCoverPoolOfUnrelatedTopic(String order) {
        brokers.join(2);
        for (String name : order.split(" ", -1)) {
            Item created = name.equals("all")
                    ? createView(name, "in.")
                    : brokers.topic(name, 1, name.equals("scratch") ? 1 : 2);
            assertThat(created.error()).isEqualTo(Errors.NONE);
        }
        assertThat(shards(topic("all"))).isEqualTo(shardsInPoolOf("in.a"));
    }

    @Test
    void laterTopicAppendsItsPoolOnlyToMatchingViews() {
        brokers.join(2);
        brokers.topic("scratch", 1, 1);
        createView("all", "in.");
        createView("others", "other.");
        List<Integer> before = shards(topic("all"));

        brokers.topic("in.single", 1, 1);
        brokers.topic("in.second", 1, 1);

        List<Integer> expected = new ArrayList<>(before);
        expected.addAll(shardsInPoolOf("in.single"));
        assertThat(shards(topic("all"))).isEqualTo(expected);
        assertThat(shards(topic("others"))).isEqualTo(before);
    }

    @Test
    void viewCoversEarlierTopicsOfSameCommand() {
        brokers.join(2);
        brokers.topic("scratch", 1, 1);
        brokers.topic("replicated", 1, 2);
        create(
                NewTopic.of(new Uuid(1, 2), "d1", 1, 1, Map.of()),
                NewTopic.of(new Uuid(1, 1), "all", 1, 2, Map.of(TopicImage.VIEW_OF, "d")));
        assertThat(shards(topic("all"))).containsAll(shardsInPoolOf("d1"));
    }

    @Test
    void levelEightViewKeepsItsPartitionsAfterUpgrade() {
        brokers = new Brokers(3, (short) 8);
        brokers.topic("in.a", 1, 3);
        createView("all", "in.");
        brokers.topic("scratch", 1, 1);
        List<Integer> before = shards(topic("all"));
        assertThat(before).isEqualTo(ordinaryShards());

        brokers.controller().apply(new Command.RaiseMetadataVersion(MetadataVersion.LATEST));
        brokers.topic("unrelated", 1, 2);
        assertThat(shards(topic("all"))).isEqualTo(before);

        brokers.topic("in.b", 1, 2);
        assertThat(shards(topic("all")))
                .startsWith(before.toArray(Integer[]::new))
                .containsAll(shardsInPoolOf("in.b"));
    }

    private List<Integer> shardsInPoolOf(String topic) {
        return image().shards().stream()
                .filter(shard -> topic(topic).poolIds().contains(shard.poolId()))
                .map(ShardImage::id)
                .toList();
    }

    @Test
    void viewCoversPoolsCreatedBySameCommand() {
        brokers.join(2);
        create(
                NewTopic.of(new Uuid(1, 1), "all", 1, 1, Map.of(TopicImage.VIEW_OF, "d")),
                NewTopic.of(new Uuid(1, 2), "d1", 1, 2, Map.of()));
        assertThat(shards(topic("all"))).containsExactlyInAnyOrderElementsOf(ordinaryShards());
    }

    @Test
    void compactedTopicsUnderViewAreRejected() {
        create("logs.compacted", Map.of("cleanup.policy", "compact"));
        assertThat(createView("all-logs", "logs."))
                .extracting(Item::error, Item::message)
                .containsExactly(
                        Errors.POLICY_VIOLATION,
                        "a view cannot include compacted topics, and logs.compacted is compacted");
        create("devices.1", Map.of());
        createView("all", "devices.");
        String reason = "the view all covers topics that start with devices., and cannot include compacted topics";
        assertThat(create("devices.2", Map.of("cleanup.policy", "delete,compact")))
                .extracting(Item::error, Item::message)
                .containsExactly(Errors.POLICY_VIOLATION, reason);
        assertThat(configure("devices.1", Operation.set("cleanup.policy", "compact")))
                .extracting(Item::error, Item::message)
                .containsExactly(Errors.INVALID_CONFIG, reason);
        assertThat(create("elsewhere", Map.of("cleanup.policy", "compact")).error())
                .isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @CsvSource({"all,view.of,other", "devices.1,view.of,x"})
    void viewCoverageCannotBeAltered(String topic, String key, String value) {
        create("devices.1", Map.of());
        createView("all", "devices.");
        assertThat(configure(topic, Operation.set(key, value)).error()).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(configure("all", Operation.set("view.records", "as-stored")).error())
                .isEqualTo(Errors.NONE);
        assertThat(topic("all").asView().orElseThrow().prefix()).isEqualTo("devices.");
    }

    @Test
    void partitionsCannotBeAddedToView() {
        createView("all", "devices.");
        int more = topic("all").partitionCount() + 1;
        Item item = brokers.controller()
                .apply(new CreatePartitions(List.of(new NewPartitions("all", more)), false))
                .items()
                .get(0);
        assertThat(item.error()).isEqualTo(Errors.INVALID_PARTITIONS);
        assertThat(item.message()).contains("is a view");
    }

    @Test
    void viewsSurviveSnapshot() {
        createView("all", "devices.");
        createView("every", "");
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        SnapshotCodec.encode(image(), decoder::accept);
        ClusterImage copy = decoder.finish().image();
        assertThat(copy).isEqualTo(image());
        assertThat(copy.views()).containsExactlyElementsOf(image().views()).hasSize(2);
        brokers.controller().apply(new Command.DeleteTopics(List.of(Command.TopicRef.named("all"))));
        assertThat(image().views()).extracting(ViewImage::name).containsExactly("every");
    }

    private Item createQueueState() {
        return create(new NewTopic(
                        new Uuid(nextId++, 5),
                        Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                        50,
                        NewTopic.DEFAULT_COUNT,
                        true,
                        true,
                        Configs.of(Map.of("cleanup.policy", "compact"))))
                .get(0);
    }

    @Test
    void queueStateFollowsEveryShardAndDoesNotAffectViews() {
        assertThat(createQueueState().error()).isEqualTo(Errors.NONE);
        List<Integer> before = shards(topic(Topic.SHARE_GROUP_STATE_TOPIC_NAME));
        assertThat(before).isEqualTo(ordinaryShards());

        brokers.join(2);
        brokers.join(3);
        create("grows-the-pool", Map.of());
        create("compacted", Map.of("cleanup.policy", "compact"));
        create(NewTopic.of(new Uuid(99, 1), "other-pool", 1, 2, Map.of()));

        assertThat(shards(topic(Topic.SHARE_GROUP_STATE_TOPIC_NAME)))
                .startsWith(before.toArray(Integer[]::new))
                .containsExactlyInAnyOrderElementsOf(
                        image().shards().stream().map(ShardImage::id).toList());
        assertThat(createView("underscores", "_").error()).isEqualTo(Errors.NONE);
        assertThat(shards(topic("underscores"))).allMatch(shard -> ShardImage.poolId(shard) == 0);
    }

    @Test
    void enablingShareGroupsDeletesAManuallyCreatedQueueState() {
        brokers = new Brokers(1, (short) 11);
        assertThat(createQueueState().partitionCount()).isEqualTo(50);

        brokers.controller().apply(new Command.RaiseMetadataVersion((short) 12, false));

        assertThat(createQueueState().partitionCount())
                .isEqualTo(image().shards().size());
    }
}
