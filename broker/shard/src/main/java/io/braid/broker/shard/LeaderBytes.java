package io.braid.broker.shard;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.TopicLimits;
import io.braid.image.placement.ShardImage;
import io.braid.log.SharedLog;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.table.SizeChanges;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/**
 * Sums the bytes that this broker stores as leader for the prefixes that have a limit. It scans each shard once, and
 * from then on adds the shard's {@link SizeChanges}, so idle partitions cost nothing. A shard is scanned again if the
 * prefixes change, a topic with one of them is deleted, or changes are missing. Thread-safe, but sums must not overlap.
 */
public final class LeaderBytes {
    /** The totals of a shard by prefix, and an image that was current when they were computed. */
    private record Totals(Map<String, Long> bytes, ClusterImage image) {}

    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final Shards shards;
    private final Executor background;
    private final Map<Integer, Totals> byShard = new ConcurrentHashMap<>();
    private final AtomicLong scans = new AtomicLong();

    /** @param background an executor that may block on disk I/O */
    public LeaderBytes(int brokerId, Supplier<ClusterImage> image, Shards shards, Executor background) {
        this.brokerId = brokerId;
        this.image = image;
        this.shards = shards;
        this.background = background;
    }

    /** Returns the total size of the batches for each of the prefixes, all of which must have limits. Does not block. */
    public CompletableFuture<Map<String, Long>> sum(TopicLimits limits, Set<String> prefixes) {
        // Spare copies grow and vanish during the sum. Their larger size is deducted, so that a move blocks no writes.
        return spareCopies()
                .thenCompose(before -> sumAllCopies(limits, prefixes)
                        .thenCompose(sums -> spareCopies().thenApply(spare -> {
                            before.forEach((copy, bytes) -> spare.merge(copy, bytes, Math::max));
                            spare.forEach((copy, bytes) ->
                                    add(sums, prefixesOf(copy.topicId(), image.get(), limits), -bytes));
                            sums.replaceAll((prefix, bytes) -> Math.max(0, bytes));
                            return sums;
                        })));
    }

    private CompletableFuture<Map<SpareCopies.Copy, Long>> spareCopies() {
        return SpareCopies.sizes(brokerId, image.get(), shards, background);
    }

    private CompletableFuture<Map<String, Long>> sumAllCopies(TopicLimits limits, Set<String> prefixes) {
        Map<String, Long> sums = zeros(prefixes);
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (ShardImage shard : image.get().shards()) {
            if (shard.leader() == brokerId) {
                done = done.thenCompose(before -> update(shard.id(), limits, prefixes))
                        .thenAccept(totals -> totals.ifPresent(found -> {
                            byShard.put(shard.id(), found);
                            found.bytes().forEach((prefix, bytes) -> sums.merge(prefix, bytes, Long::sum));
                        }));
            } else {
                forget(shard.id());
            }
        }
        return done.thenApply(all -> sums);
    }

    /** Stops collecting changes, because no prefix has a limit. */
    public void stop() {
        byShard.keySet().forEach(this::forget);
    }

    private void forget(int shardId) {
        if (byShard.remove(shardId) != null) {
            var unused = shards.inspect(shardId, log -> log.partitions().takeSizeChanges(false));
        }
    }

    /** Returns the number of times that a shard was scanned. */
    long scans() {
        return scans.get();
    }

    private CompletableFuture<Optional<Totals>> update(int shardId, TopicLimits limits, Set<String> prefixes) {
        Totals before = byShard.remove(shardId); // after a failure, the changes that were taken are missing
        if (before == null || !before.bytes().keySet().equals(prefixes)) {
            return scan(shardId, limits, prefixes);
        }
        return onShard(shardId, log -> log.partitions().takeSizeChanges(true))
                .thenApplyAsync(changes -> changes.flatMap(found -> plus(before, found, limits)), background)
                .thenCompose(after ->
                        after.isPresent() ? CompletableFuture.completedFuture(after) : scan(shardId, limits, prefixes));
    }

    /** Returns the totals after the changes, or empty if that requires a scan. */
    private Optional<Totals> plus(Totals before, SizeChanges changes, TopicLimits limits) {
        if (!changes.isComplete()) {
            return Optional.empty();
        }
        ClusterImage now = image.get();
        Map<String, Long> bytes = new HashMap<>(before.bytes());
        boolean[] exact = {true};
        changes.forEach((topic, more) -> add(bytes, prefixesOf(topic, now, limits), more), deleted -> {
            if (before.image().topic(deleted).isEmpty()
                    || prefixesOf(deleted, before.image(), limits).stream().anyMatch(bytes::containsKey)) {
                exact[0] = false;
            }
        });
        return exact[0] ? Optional.of(new Totals(bytes, now)) : Optional.empty();
    }

    private CompletableFuture<Optional<Totals>> scan(int shardId, TopicLimits limits, Set<String> prefixes) {
        return onShard(shardId, LeaderBytes::startScan)
                .thenApplyAsync(table -> table.map(opened -> scan(opened, limits, prefixes)), background);
    }

    private static TableReader startScan(SharedLog log) {
        log.partitions().takeSizeChanges(true);
        try {
            return log.tableSnapshot().reader();
        } catch (SegmentDeletedException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Totals scan(TableReader table, TopicLimits limits, Set<String> prefixes) {
        scans.incrementAndGet();
        ClusterImage now = image.get();
        Map<String, Long> bytes = zeros(prefixes);
        Uuid[] topic = {Uuid.ZERO_UUID};
        long[] ofTopic = {0};
        try (table) {
            table.forEach(state -> {
                if (!state.topicId().equals(topic[0])) {
                    add(bytes, prefixesOf(topic[0], now, limits), ofTopic[0]);
                    topic[0] = state.topicId();
                    ofTopic[0] = 0;
                }
                ofTopic[0] += state.sizeBytes();
                return true;
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        add(bytes, prefixesOf(topic[0], now, limits), ofTopic[0]);
        return new Totals(bytes, now);
    }

    /** Runs a query on the shard's thread. The result is empty if the shard is unavailable. An exception fails only the query. */
    private <T> CompletableFuture<Optional<T>> onShard(int shardId, Function<SharedLog, T> query) {
        return shards.inspect(
                        shardId, log -> CompletableFuture.completedFuture(log).thenApply(query))
                .thenApply(result -> result.map(CompletableFuture::join));
    }

    private static List<String> prefixesOf(Uuid topicId, ClusterImage image, TopicLimits limits) {
        TopicImage topic = image.topic(topicId).orElse(null);
        return topic == null || topic.internal()
                ? List.of()
                : limits.of(topic.name()).stream()
                        .map(TopicLimits.Usage::prefix)
                        .toList();
    }

    private static void add(Map<String, Long> bytes, List<String> prefixes, long more) {
        prefixes.forEach(prefix -> bytes.computeIfPresent(prefix, (same, sum) -> sum + more));
    }

    private static Map<String, Long> zeros(Set<String> prefixes) {
        Map<String, Long> bytes = new HashMap<>();
        prefixes.forEach(prefix -> bytes.put(prefix, 0L));
        return bytes;
    }
}
