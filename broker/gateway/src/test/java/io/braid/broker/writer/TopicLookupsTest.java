package io.braid.broker.writer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.image.ClusterImage;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicLookupsTest {
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final List<Runnable> tasks = new ArrayList<>();
    private final TopicLookups lookups = new TopicLookups(loop.eventLoop(), tasks::add);

    @Test
    void lookupsOfOnePassShareFewTasksAndCompleteOnTheLoop() {
        var results = IntStream.range(0, 100)
                .mapToObj(i -> lookups.add(ClusterImage.EMPTY, "t" + i))
                .toList();
        loop.runPendingTasks();
        assertThat(tasks).hasSize(2);

        tasks.forEach(Runnable::run);
        assertThat(results).noneMatch(result -> result.isDone());
        loop.runPendingTasks();
        assertThat(results).allMatch(result -> Optional.empty().equals(result.getNow(null)));
    }

    @Test
    void lookupDoesNotWaitForAnEarlierTask() {
        var slow = lookups.add(ClusterImage.EMPTY, "a");
        loop.runPendingTasks();
        var later = lookups.add(ClusterImage.EMPTY, "b");
        loop.runPendingTasks();

        tasks.get(1).run();
        loop.runPendingTasks();
        assertThat(later).isCompleted();
        assertThat(slow).isNotDone();
    }

    @Test
    void failedLookupAffectsNoOther() {
        var failed = lookups.add(ClusterImage.EMPTY, null);
        var other = lookups.add(ClusterImage.EMPTY, "b");
        loop.runPendingTasks();
        tasks.get(0).run();
        loop.runPendingTasks();

        assertThat(failed).isCompletedExceptionally();
        assertThat(other).isCompletedWithValue(Optional.empty());
    }

    @Test
    void stoppedReadersFailTheLookups() {
        var result = new TopicLookups(loop.eventLoop(), task -> {
                    throw new RejectedExecutionException();
                })
                .add(ClusterImage.EMPTY, "a");
        loop.runPendingTasks();

        assertThatThrownBy(() -> result.getNow(null)).hasCauseInstanceOf(RejectedExecutionException.class);
    }
}
