package io.braid.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.state.LocalController;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ThrottledShardsTest {
    private static final String KEY = "follower.replication.throttled.replicas";

    private final LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "localhost", 9092);
    private final ThrottledShards shards = new ThrottledShards(1);

    @Test
    void onlyEntriesForThisBrokerAndExistingPartitionsNameAShard() {
        TopicImage topic = create("orders");
        assertThat(named()).isEmpty();

        set(ConfigResourceType.TOPIC.id(), "orders", "0:2, 1:1,9999999999:1");
        assertThat(named()).containsExactly(topic.shardOf(1));

        set(ConfigResourceType.TOPIC.id(), "orders", "*");
        assertThat(named()).containsExactlyInAnyOrderElementsOf(topic.shardIds());

        set(ConfigResourceType.TOPIC.id(), "orders", "");
        assertThat(named()).isEmpty();
    }

    @Test
    void ruleNamesTheShardsOfItsTopicsUntilTheyOverrideItOrAreDeleted() {
        TopicImage first = create("slow.first");
        assertThat(named()).isEmpty();
        set(ConfigResourceType.PREFIX_RULE.id(), "slow.", "0:1");
        assertThat(named()).containsExactly(first.shardOf(0));

        TopicImage second = create("slow.second");
        set(ConfigResourceType.TOPIC.id(), "slow.first", "");
        assertThat(named()).containsExactly(second.shardOf(0));

        apply(new Command.DeleteTopics(List.of(Command.TopicRef.of(second.id()))));
        assertThat(named()).isEmpty();
    }

    /** Also checks that the incremental result equals that of a full scan. */
    private Set<Integer> named() {
        Set<Integer> named = shards.in(controller.image());
        assertThat(new ThrottledShards(1).in(controller.image())).isEqualTo(named);
        return named;
    }

    private TopicImage create(String name) {
        apply(new Command.CreateTopics(
                List.of(NewTopic.of(Uuid.randomUuid(), name, 2, -1, Map.of())), PoolPolicy.DEFAULT, false));
        return controller.image().topic(name).orElseThrow();
    }

    private void set(byte type, String name, String replicas) {
        ConfigChange change = new ConfigChange(type, name, false, List.of(ConfigChange.Operation.set(KEY, replicas)));
        apply(new Command.AlterConfigs(List.of(change), false));
    }

    private void apply(Command command) {
        assertThat(controller.apply(command).ok()).isTrue();
    }
}
