package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command.EmptyTopic;
import io.braid.controller.Command.LedShard;
import io.braid.controller.state.LocalController;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** An empty topic is deleted only if the leaders that blocked writes to it still lead. */
class EmptyTopicDeletionTest {
    private final LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "host", 9092);

    private TopicImage create(String name, int partitions) {
        controller.apply(new Command.CreateTopics(
                List.of(NewTopic.of(Uuid.randomUuid(), name, partitions, -1, Map.of())), new PoolPolicy(4, 1), false));
        return controller.image().topic(name).orElseThrow();
    }

    private List<LedShard> leaders(TopicImage topic) {
        return new ArrayList<>(topic.shardIds().stream()
                .map(id -> controller.image().shard(id).orElseThrow())
                .map(shard -> new LedShard(shard.id(), shard.leaderEpoch()))
                .toList());
    }

    private Errors delete(TopicImage topic, List<LedShard> leaders) {
        return controller
                .apply(new Command.DeleteEmptyTopics(List.of(new EmptyTopic(topic.id(), leaders))))
                .items()
                .get(0)
                .error();
    }

    @Test
    void topicIsDeletedIfLeadersAreUnchanged() {
        TopicImage small = create("small", 1);
        TopicImage large = create("large", 1000);
        assertThat(large.shardIds()).hasSize(4);

        assertThat(delete(small, leaders(small))).isEqualTo(Errors.NONE);
        assertThat(delete(large, leaders(large))).isEqualTo(Errors.NONE);
        assertThat(controller.image().topicCount()).isZero();
        assertThat(delete(large, leaders(large))).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void topicWithAMovingPartitionIsKept() {
        TopicImage topic = create("t", 4);
        controller.apply(new Command.MovePartitions(
                List.of(new MoveStep(topic.id(), 0, new MoveStep.ToShard(topic.shardOf(1), false)))));
        assertThat(delete(topic, leaders(topic))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

        controller.apply(new Command.MovePartitions(List.of(new MoveStep(topic.id(), 0, new MoveStep.Cancel()))));
        assertThat(delete(topic, leaders(topic))).isEqualTo(Errors.NONE);
    }

    @Test
    void topicWithNewShardsOrNewLeaderIsKept() {
        TopicImage topic = create("t", 2);
        List<LedShard> leaders = leaders(topic);
        assertThat(delete(topic, leaders.subList(0, 1))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

        controller.apply(new Command.CreatePartitions(List.of(new Command.NewPartitions("t", 4)), false));
        assertThat(delete(topic, leaders)).as("the topic has grown").isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

        List<LedShard> before = leaders(controller.image().topic("t").orElseThrow());
        controller.apply(new Command.FenceBroker(
                1, controller.image().broker(1).orElseThrow().epoch()));
        assertThat(controller
                        .image()
                        .shard(before.get(0).shardId())
                        .orElseThrow()
                        .leader())
                .isEqualTo(ShardImage.NO_LEADER);
        assertThat(delete(topic, before)).as("there is no leader").isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        controller.apply(new Command.UnfenceBroker(
                1, controller.image().broker(1).orElseThrow().epoch()));
        assertThat(delete(topic, before)).as("the leader epoch has changed").isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(controller.image().topicCount()).isEqualTo(1);
    }
}
