package io.braid.broker.group.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.CoordinatorPartitions;
import io.braid.broker.group.GroupState;
import io.braid.broker.group.OffsetReads;
import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.page.GroupPartitionsPage.Committed;
import io.braid.broker.group.service.LagSweeper.Subject;
import io.braid.broker.peer.HighWatermarksRequest;
import io.braid.broker.peer.PartitionEnd;
import io.braid.image.TopicImage;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sweeps topics in which partition p ends at offset p + 3, and each group has committed p plus the length of its id. */
class LagSweeperTest {
    private static final int WIDTH = 3 * LagSweep.WINDOW_PARTITIONS + 5;

    private final CoreDriver world = CoreDriver.withoutDelay();
    private final Uuid wide = world.createTopic("wide", WIDTH);
    private final Set<Subject> both = Set.of(new Subject("a", wide), new Subject("bb", wide));
    private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
    private final LagSweeper sweeper = new LagSweeper(
            new LagSweep.Sources(this::offsets, (broker, partitions) -> ends(partitions), world::image, Runnable::run),
            us -> steps::add);

    private int lookups;
    private boolean leaderDown;
    private String movedGroup = "";

    @Test
    void groupsShareOneLookupOfEachPartition() {
        sweeper.measure(both);
        steps.remove().run();
        assertThat(sweeper.lag("a", wide)).as("a partial sum").isEmpty();
        sweep(both);

        assertThat(sweeper.lag("a", wide)).contains(2L * WIDTH);
        assertThat(sweeper.lag("bb", wide)).contains((long) WIDTH);
        assertThat(lookups).isEqualTo(WIDTH);
    }

    @Test
    void narrowTopicDoesNotWaitForAWideOne() {
        Uuid narrow = world.createTopic("narrow", 10);
        sweeper.measure(both);
        sweeper.measure(Set.of(new Subject("a", wide), new Subject("a", narrow)));
        steps.remove().run();
        steps.remove().run();

        assertThat(sweeper.lag("a", narrow)).contains(20L);
        assertThat(steps).as("one window at a time").hasSize(1);
    }

    @Test
    void lagIsUnknownWhileALookupFails() {
        sweep(both);
        leaderDown = true;
        sweep(both);
        assertThat(sweeper.lag("a", wide)).isEmpty();

        leaderDown = false;
        movedGroup = "bb";
        sweep(both);
        assertThat(sweeper.lag("a", wide)).contains(2L * WIDTH);
        assertThat(sweeper.lag("bb", wide)).isEmpty();
    }

    @Test
    void forgetsDeletedGroups() {
        sweep(both);
        sweep(Set.of());

        assertThat(sweeper.lag("a", wide)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 400, 2000})
    void groupBeyondTheLimitOfTheMetricIsUnmeasured(int immediateOffsets) {
        for (int topic = 0; topic < 400; topic++) {
            world.createTopic("t" + topic, 1);
            for (String group : List.of("a", "b", "c")) {
                world.commit(group, "", -1, "t" + topic, 0, 1);
            }
        }
        GroupState state = world.core.state();
        var counted = GroupStats.count(state, world.image(), immediateOffsets, new OffsetReads(state.store()));
        var collector = new GroupStatsCollector(
                new CoordinatorPartitions<>("offsets", null, 1, world::image, null), sweeper, Runnable::run);
        collector.measure(counted, (broker, partitions) -> ends(partitions)).join();
        while (!steps.isEmpty()) {
            steps.remove().run();
        }

        GroupStats stats = collector
                .measure(counted, (broker, partitions) -> ends(partitions))
                .join();

        assertThat(stats.unmeasured()).hasSize(1);
        assertThat(stats.lags())
                .filteredOn(lag -> !stats.unmeasured().contains(lag.group()))
                .hasSize(800);
    }

    private void sweep(Set<Subject> subjects) {
        sweeper.measure(subjects);
        while (!steps.isEmpty()) {
            steps.remove().run();
        }
    }

    private CompletableFuture<Committed> offsets(String group, TopicImage topic, int from, int end) {
        return group.equals(movedGroup)
                ? CompletableFuture.failedFuture(Errors.NOT_COORDINATOR.exception())
                : CompletableFuture.completedFuture(new Committed(
                        topic,
                        IntStream.range(from, end).toArray(),
                        LongStream.range(from, end)
                                .map(partition -> partition + group.length())
                                .toArray()));
    }

    private CompletableFuture<List<PartitionEnd>> ends(List<HighWatermarksRequest.Partition> partitions) {
        lookups += partitions.size();
        return leaderDown
                ? CompletableFuture.failedFuture(new IOException("unreachable"))
                : CompletableFuture.completedFuture(partitions.stream()
                        .map(one -> PartitionEnd.at(one.partition() + 3L))
                        .toList());
    }
}
