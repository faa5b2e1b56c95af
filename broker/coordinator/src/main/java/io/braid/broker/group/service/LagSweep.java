package io.braid.broker.group.service;

import io.braid.broker.group.OffsetPage;
import io.braid.broker.group.page.GroupPartitionsPage.Committed;
import io.braid.broker.group.page.PartitionEnds;
import io.braid.broker.peer.PartitionEnd;
import io.braid.broker.replication.HighWatermarks;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/**
 * One pass over a topic that sums the lag of several groups, a window of partitions at a time. The groups share the
 * lookups of the high watermarks, which cost more than their offsets. Used by one thread at a time.
 */
final class LagSweep {
    static final int WINDOW_PARTITIONS = 2 * OffsetPage.SLOTS;

    /** Reads a group's offsets from {@code from} to {@code end}, exclusive. */
    @FunctionalInterface
    interface Offsets {
        CompletableFuture<Committed> read(String groupId, TopicImage topic, int from, int end);
    }

    /** The sources of a sweep, and the threads on which it computes. */
    record Sources(Offsets offsets, HighWatermarks leaders, Supplier<ClusterImage> image, Executor threads) {}

    /** The lookups of one window. */
    record Work(int highWatermarks, int offsets) {}

    private final Sources sources;
    private final Uuid topicId;
    private final List<String> groups;

    /** The sums so far, without the groups for which a lookup has failed. */
    private final Map<String, Long> lags = new LinkedHashMap<>();

    private int from;
    private boolean finished;

    /** @param groups only one for a view, whose leader counts the records after each offset */
    LagSweep(Sources sources, Uuid topicId, List<String> groups) {
        this.sources = sources;
        this.topicId = topicId;
        this.groups = List.copyOf(groups);
        groups.forEach(group -> lags.put(group, 0L));
    }

    Uuid topicId() {
        return topicId;
    }

    List<String> groups() {
        return groups;
    }

    boolean isFinished() {
        return finished || lags.isEmpty();
    }

    /** Returns a group's lag after the last window, or empty if a part of it is unknown. */
    Optional<Long> lag(String group) {
        return Optional.ofNullable(finished ? lags.get(group) : null);
    }

    /** Adds the next window to the sums. Reads one group at a time, so that it occupies at most one reader thread. */
    CompletableFuture<Work> step() {
        ClusterImage image = sources.image().get();
        TopicImage topic = image.topic(topicId).orElse(null);
        if (topic == null) {
            lags.clear();
            return CompletableFuture.completedFuture(new Work(0, 0));
        }
        int end = from + Math.min(WINDOW_PARTITIONS, topic.partitionCount() - from);
        Map<String, Committed> window = new LinkedHashMap<>();
        CompletableFuture<?> read = CompletableFuture.completedFuture(null);
        for (String group : lags.keySet()) {
            read = read.thenComposeAsync(
                    previous -> sources.offsets()
                            .read(group, topic, from, end)
                            .handle((offsets, failure) -> failure == null ? window.put(group, offsets) : null),
                    sources.threads());
        }
        return read.thenComposeAsync(done -> compare(image, topic, window, end), sources.threads());
    }

    private CompletableFuture<Work> compare(
            ClusterImage image, TopicImage topic, Map<String, Committed> window, int end) {
        lags.keySet().retainAll(window.keySet());
        PartitionEnds wanted = new PartitionEnds(image);
        int[] indexes = new int[end - from];
        Arrays.fill(indexes, -1);
        for (Committed committed : window.values()) {
            for (int i = 0; i < committed.partitions().length; i++) {
                int partition = committed.partitions()[i];
                if (indexes[partition - from] < 0) {
                    indexes[partition - from] =
                            wanted.add(topic, partition, committed.offsets()[i]);
                }
            }
        }
        return wanted.fetch(sources.leaders())
                .thenApplyAsync(
                        ends -> {
                            window.forEach((group, committed) -> add(group, committed, indexes, ends));
                            from = end;
                            finished = end == topic.partitionCount();
                            return new Work(
                                    ends.length,
                                    window.values().stream()
                                            .mapToInt(committed -> committed.offsets().length)
                                            .sum());
                        },
                        sources.threads());
    }

    private void add(String group, Committed committed, int[] indexes, PartitionEnd[] ends) {
        committed
                .lag(i -> ends[indexes[committed.partitions()[i] - from]])
                .ifPresentOrElse(lag -> lags.merge(group, lag, Long::sum), () -> lags.remove(group));
    }
}
