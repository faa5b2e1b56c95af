package io.braid.broker.group.service;

import io.braid.image.TopicImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import org.apache.kafka.common.Uuid;

/**
 * Measures the lag of groups with many offsets in the background, and keeps the latest results. It pauses after each
 * window in proportion to the work, so more groups make the results older but use no more CPU. The sweeps take turns, so a
 * wide topic does not hold up a narrow one. Thread-safe.
 *
 * <p>At this pace, a pass over a million partitions needs about 45 s for one group, and 10 s more for each other group
 * on that topic.
 */
public final class LagSweeper {
    /** Bounds the memory of a window, at about 100 KB per group. */
    private static final int GROUPS_PER_SWEEP = 16;

    private static final long PAUSE_PER_WINDOW_US = 10_000;
    private static final long PAUSE_PER_HIGH_WATERMARK_US = 30;
    private static final long PAUSE_PER_OFFSET_US = 10;

    /** A group and a topic in which it has offsets. */
    record Subject(String group, Uuid topicId) {}

    private final LagSweep.Sources sources;
    private final LongFunction<Executor> afterUs;

    // All fields are guarded by this. The first sweep is running or about to run.
    private final ArrayDeque<LagSweep> sweeps = new ArrayDeque<>();
    private final Map<Subject, Long> results = new HashMap<>();

    /** @param afterUs returns an executor that delays its task by some microseconds, and never rejects it */
    LagSweeper(LagSweep.Sources sources, LongFunction<Executor> afterUs) {
        this.sources = sources;
        this.afterUs = afterUs;
    }

    /** Returns the result of the last sweep, or empty if there has been none or it failed. */
    public synchronized Optional<Long> lag(String group, Uuid topicId) {
        return Optional.ofNullable(results.get(new Subject(group, topicId)));
    }

    /** Starts sweeping each of the subjects' topics that is not being swept, and forgets the results of other subjects. */
    synchronized void measure(Set<Subject> subjects) {
        results.keySet().retainAll(subjects);
        Map<Uuid, List<String>> byTopic = new LinkedHashMap<>();
        subjects.forEach(subject -> byTopic.computeIfAbsent(subject.topicId(), id -> new ArrayList<>())
                .add(subject.group()));
        sweeps.forEach(sweep -> byTopic.remove(sweep.topicId()));
        boolean idle = sweeps.isEmpty();
        byTopic.forEach((topicId, groups) -> {
            int size = sources.image()
                            .get()
                            .topic(topicId)
                            .filter(TopicImage::isView)
                            .isPresent()
                    ? 1
                    : GROUPS_PER_SWEEP;
            for (int i = 0; i < groups.size() && sweeps.size() < GroupStats.MAX_LAGS; i += size) {
                sweeps.add(new LagSweep(sources, topicId, groups.subList(i, Math.min(groups.size(), i + size))));
            }
        });
        if (idle) {
            stepAfter(0);
        }
    }

    private void stepAfter(long pauseUs) {
        if (!sweeps.isEmpty()) {
            var unused = CompletableFuture.completedFuture(sweeps.element())
                    .thenComposeAsync(LagSweep::step, afterUs.apply(pauseUs))
                    .whenComplete(this::onStep);
        }
    }

    private synchronized void onStep(LagSweep.Work work, Throwable failure) {
        LagSweep sweep = sweeps.remove();
        if (failure == null && !sweep.isFinished()) {
            sweeps.add(sweep);
        } else {
            sweep.groups()
                    .forEach(group -> results.compute(
                            new Subject(group, sweep.topicId()),
                            (subject, before) -> sweep.lag(group).orElse(null)));
        }
        long workUs = failure == null
                ? PAUSE_PER_HIGH_WATERMARK_US * work.highWatermarks() + PAUSE_PER_OFFSET_US * work.offsets()
                : 0;
        stepAfter(PAUSE_PER_WINDOW_US + workUs);
    }
}
