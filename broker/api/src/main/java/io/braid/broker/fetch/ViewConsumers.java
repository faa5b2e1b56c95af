package io.braid.broker.fetch;

import io.braid.broker.access.Caller;
import io.braid.broker.peer.ViewReadersResponse;
import io.braid.broker.view.SkippedRecords;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Operation;
import io.braid.controller.Limits;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;

/**
 * Reports the clients that miss the first records of a partition that was added to their view, as a consumer without a
 * group does. A fetch does not name its group, so the check applies to each
 * {@linkplain SkippedRecords#applicationOf application}. If several consumers share that name, and not all are group
 * members, the fetch of one proves nothing about the others, so they are reported as unverified.
 *
 * <p>The partition's leader records the first offset of every application from the start, because it learns only later
 * which applications were already reading the view. A check that cannot finish is reported as unverified. The metadata
 * lists the unfinished checks, so that the next leader can report them. Thread-safe.
 */
final class ViewConsumers {
    /** Longer than the default {@code metadata.max.age.ms}, after which a client knows the partition. */
    static final long GRACE_MS = 6 * 60_000;

    private static final long RECHECK_MS = 60_000;
    private static final long NOT_FETCHED = Long.MAX_VALUE;
    private static final int MAX_VIEWS_PER_CONNECTION = 64;

    private static final int MAX_WATCHES = 4096;
    private static final int MAX_READERS = 16_384;
    private static final int MAX_VIEWS_PER_POLL = 8;

    /** A hidden config resource. Its keys are the unfinished checks as VIEW:PARTITION, and its values their leader epochs. */
    private static final byte RESOURCE = 113;

    private static final String NAME = "unchecked";

    /** Reads the partitions of views. */
    interface Records {
        /** Fails if the partition is unavailable. */
        CompletableFuture<Boolean> existBelow(Uuid view, int partition, long offset);
    }

    private record Partition(Uuid view, int index) {
        static Partition parse(String key) {
            String[] parts = key.split(":", 2);
            return new Partition(Uuid.fromString(parts[0]), Integer.parseInt(parts[1]));
        }

        String key() {
            return view + ":" + index;
        }
    }

    /** One application's use of an added partition. */
    private static final class Reader {
        long firstOffset = NOT_FETCHED;
        /** Whether the application read the view before the partition was added. */
        boolean expected;

        boolean settled;
        /** Whether the name has been reported as shared. */
        boolean shared;

        boolean isPending() {
            return expected && !settled;
        }
    }

    /** An added partition that this broker leads. Guarded, with its readers, by the enclosing instance. */
    private final class Watch {
        final Partition partition;
        final String view;
        final int leaderEpoch;

        final long addedMs = clockMs.getAsLong();
        final Map<String, Reader> readers = new HashMap<>();
        long dueMs = addedMs;
        /** Once set, an unknown application may have fetched the partition. */
        boolean closed;

        /** Whether the leader may have missed fetches, so that it cannot finish the check. */
        boolean interrupted;

        Watch(Partition partition, String view, ShardImage shard) {
            this.partition = partition;
            this.view = view;
            this.leaderEpoch = shard.leaderEpoch();
        }

        /** Returns an untracked reader if there is no room. */
        Reader reader(String application) {
            Reader reader = readers.get(application);
            if (reader == null) {
                reader = new Reader();
                if (!closed && readerCount == MAX_READERS) {
                    closed = true;
                    reportUnverified(view, partition.index, "reason=too_many_clients");
                }
                if (!closed) {
                    readers.put(application, reader);
                    readerCount++;
                }
            }
            return reader;
        }

        void end() {
            watches.remove(partition, this);
            readerCount -= readers.size();
            readers.clear();
            closed = true;
        }
    }

    private final int brokerId;
    private final LongSupplier clockMs;
    private final Records records;
    private final SkippedRecords skipped;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final Map<Partition, Watch> watches = new ConcurrentHashMap<>();
    private int readerCount;

    /** The last image whose added partitions are watched, or null. */
    private volatile ClusterImage applied;

    ViewConsumers(int brokerId, LongSupplier clockMs, Records records, SkippedRecords skipped) {
        this.brokerId = brokerId;
        this.clockMs = clockMs;
        this.records = records;
        this.skipped = skipped;
    }

    private void reportUnverified(String view, int partition, String fields) {
        skipped.report(SkippedRecords.Cause.UNVERIFIED, "view=" + view + " partition=" + partition + " " + fields);
    }

    void onImage(ClusterImage before, ClusterImage after) {
        if (before.hasViews()) {
            for (TopicImage topic : after.recentChangesSince(before)
                    .map(ImageChanges::topicsChanged)
                    .orElseGet(
                            () -> after.views().stream().map(ViewImage::topic).toList())) {
                if (topic.asView().isPresent()) {
                    watchAdded(before, after, topic);
                }
            }
        }
        applied = after;
    }

    private void watchAdded(ClusterImage before, ClusterImage after, TopicImage view) {
        for (int index = partitionCount(before, view.id()); index < view.partitionCount(); index++) {
            ShardImage shard = after.shardOf(view, index);
            boolean watched = shard.leader() == brokerId;
            if (watched && watches.size() < MAX_WATCHES) {
                watches.computeIfAbsent(new Partition(view.id(), index), added -> new Watch(added, view.name(), shard));
            } else if (watched) {
                reportUnverified(view.name(), index, "reason=too_many_partitions");
            }
            if (connections.stream().anyMatch(one -> one.overflowed && !one.views.containsKey(view.id()))) {
                reportUnverified(view.name(), index, "reason=too_many_views");
            }
        }
    }

    /** Returns the maximum for an unknown view, so that none of its partitions counts as added. */
    private static int partitionCount(ClusterImage image, Uuid view) {
        return image.topic(view).map(TopicImage::partitionCount).orElse(Integer.MAX_VALUE);
    }

    /** Returns the applications that are connected to this broker, with the view's partition count at their first fetch. */
    Map<String, Integer> readersOf(Uuid view) {
        Map<String, Integer> readers = new HashMap<>();
        for (Connection connection : connections) {
            Integer partitions = connection.views.get(view);
            if (partitions != null) {
                readers.merge(connection.application, partitions, Math::min);
            }
        }
        return readers;
    }

    /** Names a consumer by its application, and by a digest of its host and exact client id. */
    static String consumerOf(String host, String clientId) {
        return SkippedRecords.applicationOf(clientId) + "@"
                + UUID.nameUUIDFromBytes((host + " " + clientId).getBytes(StandardCharsets.UTF_8));
    }

    private static String applicationOf(String consumer) {
        return consumer.substring(0, Math.max(0, consumer.lastIndexOf('@')));
    }

    /** Counts the connections that read a view from this broker, by {@linkplain #consumerOf consumer}. */
    Map<String, Integer> connectionsOf(Uuid view) {
        Map<String, Integer> counts = new HashMap<>();
        for (Connection connection : connections) {
            if (connection.views.containsKey(view)) {
                counts.merge(connection.consumer, 1, Integer::sum);
            }
        }
        return counts;
    }

    /** Returns the command that updates the stored checks, and reports the checks that an earlier leader has left unfinished. */
    synchronized Optional<Command> toStore() {
        ClusterImage image = applied;
        if (image == null || image.metadataVersion() < MetadataVersion.VIEW_READERS) {
            return Optional.empty();
        }
        Map<String, String> stored = image.config(RESOURCE, NAME);
        List<Operation> changes = new ArrayList<>();
        stored.forEach((key, epoch) -> {
            Partition partition = Partition.parse(key);
            TopicImage view = image.topic(partition.view).orElse(null);
            ShardImage shard = view == null ? null : image.shardOf(view, partition.index);
            if (shard == null || (shard.leader() == brokerId && !watches.containsKey(partition))) {
                changes.add(Operation.delete(key));
                if (shard != null && shard.leaderEpoch() != Integer.parseInt(epoch)) {
                    reportUnverified(view.name(), partition.index, "reason=leader_changed");
                }
            }
        });
        int room = Limits.MAX_CONFIG_KEYS - stored.size();
        for (Watch watch : watches.values()) {
            String key = watch.partition.key();
            if (watch.interrupted
                    || stored.containsKey(key)
                    || watch.readers.values().stream().noneMatch(Reader::isPending)) {
                continue;
            }
            if (room-- > 0) {
                changes.add(Operation.set(key, Integer.toString(watch.leaderEpoch)));
            } else {
                reportUnverified(watch.view, watch.partition.index, "reason=too_many_partitions");
                watch.end();
            }
        }
        return changes.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Command.AlterConfigs(List.of(new ConfigChange(RESOURCE, NAME, false, changes)), false));
    }

    /**
     * Checks the watches that are due. Does not block.
     *
     * @param query returns the readers of a view in the entire cluster
     */
    void poll(Function<TopicImage, CompletableFuture<ViewReadersResponse>> query) {
        ClusterImage image = applied;
        if (image != null) {
            takeDue(image).forEach((view, due) -> {
                var unused = query.apply(image.topic(view).orElseThrow()).thenAccept(found -> {
                    for (Watch watch : due) {
                        suspects(watch, found).forEach((application, offset) -> check(watch, application, offset));
                    }
                });
            });
        }
    }

    /** Returns the due watches by view. */
    private synchronized Map<Uuid, List<Watch>> takeDue(ClusterImage image) {
        long nowMs = clockMs.getAsLong();
        Map<Uuid, List<Watch>> due = new HashMap<>();
        List<Watch> all = new ArrayList<>(watches.values());
        all.sort(Comparator.comparingLong(watch -> watch.dueMs));
        for (Watch watch : all) {
            TopicImage view = image.topic(watch.partition.view).orElse(null);
            if (view != null && watch.partition.index >= view.partitionCount()) {
                continue; // The watch is newer than the image.
            }
            if (view == null) {
                watch.end();
                continue;
            }
            watch.interrupted |= image.shardOf(view, watch.partition.index).leaderEpoch() != watch.leaderEpoch;
            if (nowMs >= watch.dueMs && (due.size() < MAX_VIEWS_PER_POLL || due.containsKey(view.id()))) {
                watch.dueMs = nowMs + RECHECK_MS;
                due.computeIfAbsent(view.id(), any -> new ArrayList<>()).add(watch);
            }
        }
        return due;
    }

    /** Updates a watch, and returns the first offsets of the applications that may have missed records. */
    private synchronized Map<String, Long> suspects(Watch watch, ViewReadersResponse found) {
        found.readers().forEach((application, partitions) -> {
            if (partitions <= watch.partition.index) {
                watch.reader(application).expected = true;
            }
        });
        for (String member : found.members()) {
            if (watch.readers.containsKey(applicationOf(member))) {
                watch.reader(applicationOf(member)).settled = true;
            }
        }
        if (found.complete()) {
            reportSharedNames(watch, found);
        }
        Map<String, Long> suspects = new HashMap<>();
        if (found.complete() && watch.interrupted) {
            watch.readers.forEach((application, reader) -> {
                if (reader.isPending() && reader.firstOffset > 0) {
                    reportUnverified(
                            watch.view, watch.partition.index, "reason=leader_changed client_id=" + application);
                }
            });
            watch.end();
        } else if (found.complete()) {
            boolean overdue = clockMs.getAsLong() - watch.addedMs >= GRACE_MS;
            watch.readers.forEach((application, reader) -> {
                boolean fetched = reader.firstOffset != NOT_FETCHED;
                reader.settled |= overdue && !fetched && !found.readers().containsKey(application);
                if (reader.isPending() && (fetched || overdue)) {
                    suspects.put(application, reader.firstOffset);
                }
            });
            if (watch.readers.values().stream().noneMatch(Reader::isPending)) {
                watch.end();
            }
        }
        return suspects;
    }

    private void reportSharedNames(Watch watch, ViewReadersResponse found) {
        Map<String, Integer> consumers = new HashMap<>();
        Map<String, Integer> outsideGroups = new HashMap<>(found.connections());
        for (String member : found.members()) {
            consumers.merge(applicationOf(member), 1, Integer::sum);
            outsideGroups.merge(member, -1, Integer::sum);
        }
        Set<String> withoutGroup = new HashSet<>();
        outsideGroups.forEach((consumer, count) -> {
            if (count > 0) {
                consumers.merge(applicationOf(consumer), count, Integer::sum);
                withoutGroup.add(applicationOf(consumer));
            }
        });
        watch.readers.forEach((application, reader) -> {
            if (reader.expected
                    && !reader.shared
                    && withoutGroup.contains(application)
                    && consumers.get(application) > 1) {
                reader.shared = true;
                reportUnverified(watch.view, watch.partition.index, "reason=shared_client_id client_id=" + application);
            }
        });
    }

    private void check(Watch watch, String application, long firstOffset) {
        var unused = records.existBelow(watch.partition.view, watch.partition.index, firstOffset)
                .thenAccept(missed -> {
                    if ((missed || firstOffset != NOT_FETCHED) && settle(watch, application, firstOffset) && missed) {
                        skipped.report(
                                SkippedRecords.Cause.ADDED_PARTITIONS,
                                "view=" + watch.view + " partition=" + watch.partition.index + " client_id="
                                        + application);
                    }
                });
    }

    /** Returns false if the reader has changed during its check. */
    private synchronized boolean settle(Watch watch, String application, long firstOffset) {
        Reader reader = watch.reader(application);
        boolean unchanged = reader.isPending() && reader.firstOffset == firstOffset;
        reader.settled |= unchanged;
        return unchanged;
    }

    private synchronized void recordFetch(Watch watch, String application, long offset) {
        Reader reader = watch.reader(application);
        if (offset < reader.firstOffset) {
            reader.firstOffset = offset;
            if (reader.isPending()) {
                watch.dueMs = Math.min(watch.dueMs, clockMs.getAsLong());
            }
        }
    }

    /** The views that one connection has fetched. Changed only by its event loop. */
    final class Connection {
        /** The partition count of each view at its first fetch. */
        private final Map<Uuid, Integer> views = new ConcurrentHashMap<>();

        private volatile String application = "";
        private volatile String consumer = "";
        private volatile boolean overflowed;

        void onFetched(ClusterImage image, Uuid view, int partition, long offset, Caller caller) {
            if (views.size() < MAX_VIEWS_PER_CONNECTION && !views.containsKey(view)) {
                application = SkippedRecords.applicationOf(caller.clientId());
                consumer = consumerOf(caller.clientHost(), caller.clientId());
                views.put(view, partitionCount(image, view));
                connections.add(this);
            } else if (!views.containsKey(view)) {
                overflowed = true;
            }
            ClusterImage before = applied;
            if (before != null && before.version() < image.version()) {
                // A fetch can use an image before onImage receives it.
                image.topic(view).ifPresent(topic -> watchAdded(before, image, topic));
            }
            Watch watch = watches.isEmpty() ? null : watches.get(new Partition(view, partition));
            if (watch != null) {
                recordFetch(watch, application, offset);
            }
        }

        void close() {
            connections.remove(this);
        }
    }
}
