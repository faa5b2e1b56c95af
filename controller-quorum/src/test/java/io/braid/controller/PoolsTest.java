package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command.AlterControllers;
import io.braid.controller.Command.AlterPool;
import io.braid.controller.Command.CreatePartitions;
import io.braid.controller.Command.NewPartitions;
import io.braid.controller.balance.LeaderBalance;
import io.braid.controller.state.LocalController;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.image.ControllerImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PoolsTest {
    @Test
    void poolGrowsToIncludeNewBrokers() {
        Brokers brokers = new Brokers(1);
        brokers.topic("before", 32, 1);
        TopicImage before = topic(brokers, "before");
        brokers.join(2);
        brokers.join(3);
        brokers.topic("after", 48, 1);
        assertThat(leaders(brokers)).isEqualTo(Map.of(1, 16, 2, 16, 3, 16));
        assertThat(partitionsByLeader(brokers, "after")).isEqualTo(Map.of(1, 16, 2, 16, 3, 16));
        assertThat(topic(brokers, "before")).isEqualTo(before);
        assertThat(partitionsByLeader(brokers, "before")).isEqualTo(Map.of(1, 32));
    }

    @ParameterizedTest
    @ValueSource(shorts = {13, 14})
    void topicsStartAnywhereInALargePoolUnlessOlderCommandsAreReplayed(short level) {
        LocalController controller = new Brokers(1, level).controller();
        List<NewTopic> topics = new ArrayList<>();
        for (int i = 1; i <= 50; i++) {
            topics.add(NewTopic.of(new Uuid(i, i), "t" + i, 2, 1, Map.of()));
        }
        controller.apply(new Command.CreateTopics(topics, new PoolPolicy(4096, 1), false));

        Set<Integer> quarters = new HashSet<>();
        controller.image().forEachTopic(topic -> quarters.add(topic.shardOf(0) % 4096 / 1024));
        assertThat(quarters).hasSize(level == 13 ? 1 : 4);
    }

    @Test
    void addedPartitionsGoToTheGrownPool() {
        Brokers brokers = new Brokers(1);
        brokers.topic("t", 4, 1);
        TopicImage before = topic(brokers, "t");
        brokers.join(2);
        brokers.controller().apply(new CreatePartitions(List.of(new NewPartitions("t", 36)), false));
        TopicImage after = topic(brokers, "t");
        for (int p = 0; p < 4; p++) {
            assertThat(after.shardOf(p)).isEqualTo(before.shardOf(p));
        }
        assertThat(partitionsByLeader(brokers, "t")).isEqualTo(Map.of(1, 20, 2, 16));
    }

    @Test
    void replicatedPoolIsCreatedAlongsideFirstPool() {
        Brokers brokers = new Brokers(1);
        brokers.topic("single", 1, 1);
        assertThat(brokers.topic("early", 1, 3).error()).isEqualTo(Errors.INVALID_REPLICATION_FACTOR);
        brokers.join(2);
        brokers.join(3);
        assertThat(brokers.topic("replicated", 1, 3).error()).isEqualTo(Errors.NONE);
        assertThat(brokers.controller().image().pools())
                .extracting(PoolImage::replicationFactor)
                .containsExactly(1, 3);
    }

    @Test
    void replicatedPoolRequiresEnoughBrokers() {
        Brokers brokers = new Brokers(2);
        CommandResult.Item item = brokers.controller()
                .apply(new Command.CreateTopics(
                        List.of(NewTopic.of(new Uuid(1, 2), "t", 1, 2, Map.of())), new PoolPolicy(0, 3), false))
                .items()
                .get(0);
        assertThat(item.error()).isEqualTo(Errors.INVALID_REPLICATION_FACTOR);
        assertThat(item.message()).contains("min.brokers.for.pool");
    }

    /** As in Kafka, a fenced broker also gets replicas if there are not enough others. */
    @Test
    void threeReplicasAreAssignedWhileOneOfThreeBrokersIsFenced() {
        Brokers brokers = new Brokers(3);
        brokers.fence(2);
        assertThat(brokers.topic("four", 1, 4).message()).contains("only 3 broker(s) are registered");
        assertThat(brokers.topic("t", 12, 3).error()).isEqualTo(Errors.NONE);
        assertThat(brokers.topic("default", 12, -1).replicationFactor()).isEqualTo(3);
        assertThat(brokers.controller().image().shards())
                .hasSize(60)
                .allMatch(s -> s.replicas().size() == 3
                        && s.isr().size() == 2
                        && s.isr().contains(s.leader()));

        brokers.unfence(2, brokers.register(2, "boot"));
        ShardImage prefersIt = brokers.controller().image().shards().stream()
                .filter(s -> s.replicas().get(0) == 2)
                .findFirst()
                .orElseThrow();
        assertThat(brokers.inSync(prefersIt.id(), 1, 2, 3).ok()).isTrue();
        assertThat(LeaderBalance.due(brokers.controller().image()).orElseThrow().shardIds())
                .containsExactly(prefersIt.id());
    }

    @Test
    void usesOnlyAsManyFencedBrokersAsNeededMostRecentFirst() {
        Brokers brokers = new Brokers(5);
        for (int id : List.of(1, 3, 4, 5)) {
            brokers.fence(id);
        }
        brokers.register(4, "boot");
        assertThat(brokers.topic("t", 1, 2).error()).isEqualTo(Errors.NONE);
        assertThat(brokers.controller().image().shards())
                .allMatch(s -> s.leader() == 2 && s.replicas().containsAll(List.of(2, 4)));
        brokers.fence(2);
        assertThat(brokers.topic("u", 1, 3).message()).contains("fenced");
    }

    @Test
    void underReplicatedPoolGainsReplicasWhenBrokersJoin() {
        Brokers brokers = new Brokers(1);
        assertThat(brokers.topic("t", 1, -1).replicationFactor()).isEqualTo(1);
        assertThat(PoolGrowth.due(brokers.controller().image())).isEmpty();
        for (int joined = 2; joined <= 4; joined++) {
            brokers.join(joined);
            PoolGrowth.due(brokers.controller().image()).ifPresent(brokers.controller()::apply);
            assertThat(brokers.topic("t" + joined, 1, -1).replicationFactor()).isEqualTo(Math.min(3, joined));
        }
        assertThat(PoolGrowth.due(brokers.controller().image())).isEmpty();
        assertThat(brokers.controller().image().pools()).hasSize(1);
    }

    @Test
    void poolWithExplicitFactorGrowsOnlyWhenTopicWantsMore() {
        Brokers brokers = new Brokers(1);
        brokers.topic("one", 1, 1);
        brokers.join(2);
        assertThat(PoolGrowth.due(brokers.controller().image())).isEmpty();
        assertThat(brokers.topic("default", 1, -1).replicationFactor()).isEqualTo(2);
        brokers.join(3);
        assertThat(PoolGrowth.due(brokers.controller().image())).contains(new AlterPool(2, 3, Optional.empty()));
    }

    @Test
    void defaultPartitionCountIsOne() {
        assertThat(new Brokers(1).topic("t", -1, 1).partitionCount()).isEqualTo(1);
        assertThat(new Brokers(1, (short) 3).topic("t", -1, 1).error()).isEqualTo(Errors.INVALID_PARTITIONS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"abcd", "aabb", "abba"})
    void leadersAndReplicasOfATopicAreEven(String racks) {
        Brokers brokers = new Brokers(0);
        for (int id = 0; id < racks.length(); id++) {
            brokers.unfence(id, brokers.register(id, "boot", Optional.of(racks.substring(id, id + 1))));
        }
        Set<Integer> used = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            brokers.topic("t" + i, 8, 2);
            TopicImage topic = topic(brokers, "t" + i);
            Map<Integer, Integer> held = new HashMap<>();
            for (int p = 0; p < 8; p++) {
                ShardImage shard = brokers.shard(topic.shardOf(p));
                used.add(shard.id());
                shard.replicas().forEach(id -> held.merge(id, 1, Integer::sum));
                assertThat(shard.replicas().stream().map(racks::charAt)).doesNotHaveDuplicates();
            }
            assertThat(held).isEqualTo(Map.of(0, 4, 1, 4, 2, 4, 3, 4));
            assertThat(partitionsByLeader(brokers, "t" + i)).isEqualTo(Map.of(0, 2, 1, 2, 2, 2, 3, 2));
        }
        assertThat(used).hasSizeGreaterThan(50);
    }

    @Test
    void newShardsOfAGrownPoolFailOverToAllTheOthers() {
        Brokers brokers = new Brokers(3);
        brokers.topic("a", 1, 3);
        brokers.join(4);
        brokers.topic("b", 1, 3);
        List<ShardImage> added = brokers.controller().image().shards().subList(60, 80);
        assertThat(added).allMatch(s -> s.leader() == 4 && s.isr().size() == 3);
        assertThat(added.stream().map(s -> s.replicas().get(1)).distinct()).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void poolReplicationFactorGrowsInPlace() {
        Brokers brokers = new Brokers(1);
        brokers.topic("t", 16, 1);
        assertThat(alter(brokers, 3).error()).isEqualTo(Errors.INVALID_REPLICATION_FACTOR);
        brokers.join(2);
        brokers.join(3);
        brokers.join(4);
        assertThat(alter(brokers, 3).ok()).isTrue();
        ClusterImage image = brokers.controller().image();
        assertThat(image.pool(0).orElseThrow().replicationFactor()).isEqualTo(3);
        assertThat(image.shards())
                .allMatch(s -> s.replicas().size() == 3
                        && s.replicas().get(0) == 1
                        && s.isr().equals(List.of(1))
                        && s.leaderEpoch() == 0
                        && s.version() == 1);
        Map<Integer, Long> held = image.shards().stream()
                .flatMap(s -> s.replicas().stream())
                .collect(Collectors.groupingBy(id -> id, Collectors.counting()));
        assertThat(held.values()).allMatch(n -> n == 16 || n == 11 || n == 10);
        assertThat(brokers.inSync(0, 1, image.shards().get(0).replicas().get(1)).ok())
                .isTrue();
        assertThat(alter(brokers, 1).error()).isEqualTo(Errors.INVALID_REPLICATION_FACTOR);
    }

    @Test
    void poolsAndControllersSurviveASnapshot() {
        Brokers brokers = new Brokers(2, (short) (MetadataVersion.UNCLEAN_TOPICS - 1));
        brokers.topic("t", 1, 2);
        brokers.controller().apply(new AlterPool(0, 0, Optional.of(true)));
        brokers.topic("wants three", 1, -1);
        List<ControllerImage> controllers = List.of(new ControllerImage(1, 2, "h", 9093, 9094, true));
        assertThat(brokers.controller()
                        .apply(new AlterControllers(List.of(), controllers))
                        .ok())
                .isTrue();
        ClusterImage image = brokers.controller().image();
        List<byte[]> chunks = new ArrayList<>();
        SnapshotCodec.encode(image, chunks::add);
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        chunks.forEach(decoder::accept);
        assertThat(decoder.finish().image()).isEqualTo(image);
        assertThat(image.controller(1).orElseThrow().generation()).isEqualTo(2);
    }

    @Test
    void controllerChangeRequiresCurrentControllers() {
        LocalController controller = new Brokers(1).controller();
        ControllerImage first = new ControllerImage(1, 0, "h", 9093, 9094, true);
        ControllerImage second = new ControllerImage(2, 0, "h", 9193, 9194, false);
        assertThat(controller
                        .apply(new AlterControllers(List.of(), List.of(first)))
                        .ok())
                .isTrue();
        assertThat(controller
                        .apply(new AlterControllers(List.of(), List.of(first)))
                        .ok())
                .isTrue();
        assertThat(controller
                        .apply(new AlterControllers(List.of(), List.of(second)))
                        .error())
                .isEqualTo(Errors.INVALID_UPDATE_VERSION);
        assertThat(controller
                        .apply(new AlterControllers(List.of(first), List.of(second, first)))
                        .error())
                .isEqualTo(Errors.INVALID_REQUEST);
        assertThat(controller
                        .apply(new AlterControllers(
                                List.of(first), List.of(first, new ControllerImage(3, 0, "h", 1, 9094, false))))
                        .message())
                .contains("h:9094");
        assertThat(controller
                        .apply(new AlterControllers(List.of(first), List.of()))
                        .error())
                .isEqualTo(Errors.INVALID_REQUEST);
    }

    private static CommandResult alter(Brokers brokers, int replicationFactor) {
        return brokers.controller().apply(new AlterPool(0, replicationFactor, Optional.empty()));
    }

    private static TopicImage topic(Brokers brokers, String name) {
        return brokers.controller().image().topic(name).orElseThrow();
    }

    private static Map<Integer, Integer> leaders(Brokers brokers) {
        return brokers.controller().image().shards().stream()
                .collect(Collectors.toMap(ShardImage::leader, s -> 1, Integer::sum));
    }

    private static Map<Integer, Integer> partitionsByLeader(Brokers brokers, String topic) {
        ClusterImage image = brokers.controller().image();
        TopicImage of = image.topic(topic).orElseThrow();
        return java.util.stream.IntStream.range(0, of.partitionCount())
                .boxed()
                .collect(Collectors.toMap(p -> image.shardOf(of, p).leader(), p -> 1, Integer::sum));
    }
}
