package io.braid.broker.fetch;

import io.braid.broker.view.SkippedRecords;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/**
 * Reports the clients that miss the first records of a partition that was added to their view, as a consumer without a
 * group does. A fetch does not name its group, so client ids that are equal up to their first digit count as one
 * <em>application</em>. Thread-safe.
 */
final class ViewConsumers {
    /** Longer than the default {@code metadata.max.age.ms}, after which a group assigns the partition. */
    static final long GRACE_MS = 6 * 60_000;

    private static final long RECHECK_MS = 60_000;
    private static final long NOT_FETCHED = Long.MAX_VALUE;
    private static final int MAX_VIEWS_PER_CONNECTION = 64;
    private static final int MAX_NAME = 64;
    private static final int MAX_WATCHES = 4096;

    /** Reads the partitions of views. */
    interface Records {
        /** Fails if the partition is unavailable. */
        CompletableFuture<Boolean> existBelow(Uuid view, int partition, long offset);
    }

    private record Reader(Uuid view, int partition, String application) {}

    private record Watch(long firstOffset, long dueMs) {}

    private final int brokerId;
    private final LongSupplier clockMs;
    private final Records records;
    private final SkippedRecords skipped;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final Map<Reader, Watch> watches = new ConcurrentHashMap<>();

    ViewConsumers(int brokerId, LongSupplier clockMs, Records records, SkippedRecords skipped) {
        this.brokerId = brokerId;
        this.clockMs = clockMs;
        this.records = records;
        this.skipped = skipped;
    }

    void onImage(ClusterImage before, ClusterImage after) {
        if (connections.isEmpty()) {
            return;
        }
        for (TopicImage view : after.recentChangesSince(before)
                .map(ImageChanges::topicsChanged)
                .orElseGet(() -> after.views().stream().map(ViewImage::topic).toList())) {
            view.asView().flatMap(any -> before.topic(view.id())).ifPresent(old -> IntStream.range(
                            old.partitionCount(), view.partitionCount())
                    .filter(partition -> after.shardOf(view, partition).leader() == brokerId)
                    .forEach(partition -> onAdded(view.id(), partition)));
        }
    }

    void onAdded(Uuid view, int partition) {
        for (Connection connection : connections) {
            if (connection.views.contains(view) && watches.size() < MAX_WATCHES) {
                watches.put(
                        new Reader(view, partition, connection.application),
                        new Watch(NOT_FETCHED, clockMs.getAsLong() + GRACE_MS));
            }
        }
    }

    /** Checks the watches that are due. A watch ends with this broker's leadership, because it would miss fetches. */
    void poll(ClusterImage image) {
        long nowMs = clockMs.getAsLong();
        watches.forEach((reader, watch) -> {
            TopicImage view = image.topic(reader.view).orElse(null);
            if (view != null && reader.partition >= view.partitionCount()) {
                return; // The watch is newer than the image.
            }
            if (view == null || image.shardOf(view, reader.partition).leader() != brokerId) {
                watches.remove(reader);
            } else if (nowMs >= watch.dueMs) {
                check(view.name(), reader, watch, nowMs);
            }
        });
    }

    private void check(String view, Reader reader, Watch watch, long nowMs) {
        Watch next = new Watch(watch.firstOffset, nowMs + RECHECK_MS);
        if (watch.firstOffset == NOT_FETCHED
                && connections.stream()
                        .noneMatch(
                                one -> one.application.equals(reader.application) && one.views.contains(reader.view))) {
            watches.remove(reader, watch);
        } else if (watches.replace(reader, watch, next)) {
            var unused = records.existBelow(reader.view, reader.partition, watch.firstOffset)
                    .thenAccept(missed -> {
                        if ((missed || watch.firstOffset != NOT_FETCHED) && watches.remove(reader, next) && missed) {
                            skipped.report(
                                    SkippedRecords.Cause.ADDED_PARTITIONS,
                                    "view=" + view + " partition=" + reader.partition + " client_id="
                                            + reader.application + "*");
                        }
                    });
        }
    }

    /** The views that one connection has fetched. Changed only by its event loop. */
    final class Connection {
        private final Set<Uuid> views = ConcurrentHashMap.newKeySet();
        private volatile String application = "";

        void onFetched(Uuid view, int partition, long offset, String clientId) {
            if (views.size() < MAX_VIEWS_PER_CONNECTION && views.add(view)) {
                application = clientId == null
                        ? ""
                        : clientId.substring(0, Math.min(clientId.length(), MAX_NAME))
                                .split("\\d", 2)[0];
                connections.add(this);
            }
            if (!watches.isEmpty()) {
                watches.computeIfPresent(
                        new Reader(view, partition, application),
                        (reader, watch) -> offset < watch.firstOffset ? new Watch(offset, Long.MIN_VALUE) : watch);
            }
        }

        void close() {
            connections.remove(this);
        }
    }
}
