package io.braid.client.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.client.routing.PlacedTopic;
import io.braid.client.routing.RoutingTable;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class PackedTopicsTest {
    private static final int TOPICS = 100_000;

    @Test
    void topicsKeepTheirRoutesAndSequencesInFewBytes() {
        PackedTopics packed = new PackedTopics();
        for (int i = 0; i < TOPICS; i++) {
            packed.sequence(packed.put(PlacedTopic.inShard(name(i), new Uuid(i, -i), i)), i);
        }

        assertThat(IntStream.range(0, TOPICS).allMatch(i -> {
                    int entry = packed.find(name(i));
                    PlacedTopic route = (PlacedTopic) packed.route(entry, name(i));
                    return packed.sequence(entry) == i
                            && route.shardOf(0) == i
                            && route.id().equals(new Uuid(i, -i));
                }))
                .isTrue();
        assertThat(packed.find(name(TOPICS))).isEqualTo(PackedTopics.NO_ENTRY);
        assertThat(packed.bytes()).isLessThan(60L * TOPICS);
    }

    @Test
    void onlyAUsedRouteIsRefreshedAndOnlyOncePerMaximumAge() {
        TopicStates topics = new TopicStates(Long.MAX_VALUE);
        List<String> refreshed = new ArrayList<>();
        List.of("used", "idle").forEach(name -> topics.pack(PlacedTopic.inShard(name, Tables.ID, 0), 0));

        IntStream.of(299, 300, 301).forEach(nowS -> topics.findPacked("used", nowS, 300, refreshed::add));

        assertThat(refreshed).containsExactly("used");
    }

    @Test
    void expiredRouteIsRefreshedOnce() {
        TopicStates topics = new TopicStates(Long.MAX_VALUE);
        List<String> refreshed = new ArrayList<>();
        topics.pack(PlacedTopic.inShard("used", Tables.ID, 0), 5);

        topics.expirePacked(5);
        IntStream.of(5, 6, 6, 7).forEach(nowS -> topics.findPacked("used", nowS, 300, refreshed::add));

        assertThat(refreshed).containsExactly("used");
    }

    @Test
    void evictedTopicDoesNotFallBackToItsOldPackedRoute() {
        TopicStates topics = new TopicStates(Long.MAX_VALUE);
        topics.pack(PlacedTopic.inShard("grown", Tables.ID, 0), 0);

        topics.evict(topics.track(Tables.of("grown", 0, 1, 2).topic("grown").orElseThrow()));

        assertThat(topics.findPacked("grown", 0, 300, name -> {})).isNull();
        assertThat(topics.addPacked(RoutingTable.EMPTY).topics()).isEmpty();
    }

    private static String name(int i) {
        return i == 7 ? "x".repeat(249) : "device-" + i;
    }

    @Test
    void transactionalProducerRejectsFurtherTopicsUntilItsNextEpoch() {
        Accumulator accumulator = new Accumulator(
                new AccumulatorSettings(700, 1500, 10, true, 300, 5, 0, 20, 100, true),
                new BufferPool(UnpooledByteBufAllocator.DEFAULT, 64 << 10, 2048),
                bound -> 0,
                1 << 20);
        ProducerIdentity identity = new ProducerIdentity(7, (short) 0, true);
        accumulator.identity(identity);

        assertThatThrownBy(() -> IntStream.range(0, 100_000)
                        .forEach(i -> accumulator.pack(PlacedTopic.inShard(name(i), Tables.ID, 0), 0)))
                .hasMessageContaining("use fewer topics in one transaction");

        accumulator.identity(identity.next());
        assertThat(accumulator.pack(PlacedTopic.inShard("next", Tables.ID, 0), 0).name)
                .isEqualTo("next");
        accumulator.close();
    }
}
