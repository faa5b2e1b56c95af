package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.CommandResult.Item;
import io.braid.controller.ConfigChange.Operation;
import io.braid.controller.state.LocalController;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class TopicLimitsTest {
    private final LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "host", 9092);

    private List<Item> create(int partitions, String... names) {
        return controller
                .apply(new Command.CreateTopics(
                        Stream.of(names)
                                .map(name -> NewTopic.of(Uuid.randomUuid(), name, partitions, -1, Map.of()))
                                .toList(),
                        PoolPolicy.DEFAULT,
                        false))
                .items();
    }

    private Item grow(String topic, int partitions) {
        return controller
                .apply(new Command.CreatePartitions(List.of(new Command.NewPartitions(topic, partitions)), false))
                .items()
                .get(0);
    }

    private void limit(String prefix, String key, String value) {
        controller.apply(new Command.AlterConfigs(
                List.of(new ConfigChange(
                        ConfigResourceType.PREFIX_QUOTAS, prefix, false, List.of(Operation.set(key, value)))),
                false));
    }

    @Test
    void prefixUsageCountsAllWaysOfAddingTopicsAndPartitions() {
        assertThat(create(2, "shop.a", "other")).allMatch(Item::ok);
        limit("shop.", "topics", "3.0");
        limit("shop.", "partitions", "8.0");

        assertThat(create(2, "shop.b", "shop.c", "shop.d", "other2"))
                .extracting(Item::error)
                .containsExactly(Errors.NONE, Errors.NONE, Errors.POLICY_VIOLATION, Errors.NONE);
        assertThat(create(1, "shop.d").get(0).message())
                .isEqualTo("Topics with the prefix shop. may have 3 topics in total (quota topics of topic-prefix"
                        + " shop.): they have 3, and the request adds 1.");
        assertThat(grow("shop.a", 4).error()).isEqualTo(Errors.NONE);
        assertThat(grow("shop.a", 5).message()).contains("may have 8 partitions in total");
        assertThat(grow("other", 500).error()).isEqualTo(Errors.NONE);

        controller.apply(new Command.DeleteTopics(List.of(Command.TopicRef.named("shop.a"))));
        assertThat(create(4, "shop.e")).allMatch(Item::ok);
    }

    @Test
    void nestedPrefixLimitsBothApply() {
        limit("shop.", "partitions", "10.0");
        limit("shop.eu.", "partitions", "4.0");

        assertThat(create(5, "shop.eu.a").get(0).message()).contains("prefix shop.eu. may have 4");
        assertThat(create(4, "shop.eu.a")).allMatch(Item::ok);
        assertThat(create(7, "shop.b").get(0).message()).contains("prefix shop. may have 10");
        assertThat(create(6, "shop.b")).allMatch(Item::ok);
    }

    @Test
    void usageSurvivesSnapshot() {
        limit("shop.", "topics", "2.0");
        create(3, "shop.a", "shop.b", "other");
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        SnapshotCodec.encode(controller.image(), decoder::accept);
        ClusterImage loaded = decoder.finish().image();

        assertThat(loaded.topicLimits().of("shop.x"))
                .isEqualTo(controller.image().topicLimits().of("shop.x"));
        assertThat(loaded.topicLimits().of("shop.x").get(0).partitions()).isEqualTo(6);
        assertThat(loaded.topicLimits().of("other")).isEmpty();
    }
}
