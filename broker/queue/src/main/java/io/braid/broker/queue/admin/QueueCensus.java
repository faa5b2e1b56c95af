package io.braid.broker.queue.admin;

import io.braid.broker.handler.Futures;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.share.LedQueues;
import io.braid.broker.share.NamedTotals;
import io.braid.broker.share.QueueStateTopic;
import io.braid.broker.share.QueueStatus;
import io.braid.broker.share.QueueSubscriptions;
import io.braid.broker.share.QueueTotals;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically sums the queues that this broker leads, for its metrics. It visits one group at a time, and reads the log
 * only for the groups that it reports. A shard that is moving or loading makes the census incomplete. Thread-safe.
 */
public final class QueueCensus {
    /** The number of groups that are reported by name. */
    public static final int MAX_GROUPS = 50;

    private static final long INTERVAL_MS = 10_000;

    /** A census is followed by a pause of this many times its duration, which bounds its share of the shard threads. */
    private static final int PAUSE_FACTOR = 10;

    private static final Logger LOG = LoggerFactory.getLogger(QueueCensus.class);

    private final NodeRuntime runtime;
    private final int nodeId;
    private final MetadataSource metadata;
    private final LedQueues led;
    private final Executor background;
    private volatile boolean running;
    private volatile long nextNs;
    private volatile boolean missedShard;

    /**
     * The result of a census.
     *
     * @param partitions the number of queues of all groups
     * @param groups the groups with problems, then those with the largest backlog
     * @param incomplete whether the census omits a group or a shard
     */
    public record Counts(long partitions, List<NamedTotals> groups, boolean incomplete) {}

    public QueueCensus(int nodeId, MetadataSource metadata, LedQueues led, Executor background) {
        this.runtime = metadata.runtime();
        this.nextNs = runtime.nowNs();
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.led = led;
        this.background = background;
    }

    public void schedule(Scheduler scheduler, Consumer<Counts> publish) {
        scheduler.every(INTERVAL_MS, () -> {
            long startNs = runtime.nowNs();
            if (running || startNs - nextNs < 0) {
                return;
            }
            CompletableFuture<Void> published = take().thenAccept(publish);
            running = true;
            var unused = published.whenComplete((done, failure) -> {
                nextNs = runtime.nowNs() + PAUSE_FACTOR * (runtime.nowNs() - startNs);
                running = false;
                if (failure != null) {
                    LOG.debug("event=queue_census_failed", failure);
                }
            });
        });
    }

    CompletableFuture<Counts> take() {
        missedShard = false;
        ClusterImage image = metadata.image();
        List<Integer> shards = image.topic(QueueStateTopic.NAME).map(TopicImage::shardIds).orElse(List.of()).stream()
                .filter(id -> image.shard(id).orElseThrow().leader() == nodeId)
                .toList();
        if (shards.isEmpty()) {
            return CompletableFuture.completedFuture(new Counts(0, List.of(), false));
        }
        return Futures.all(shards.stream().map(id -> orEmpty(led.groups(id))).toList())
                .thenComposeAsync(groups -> count(shards, groups), background);
    }

    private CompletableFuture<Counts> count(List<Integer> shards, List<List<String>> groupsByShard) {
        Map<String, Set<Integer>> shardsByGroup = new TreeMap<>();
        for (int i = 0; i < shards.size(); i++) {
            for (String group : groupsByShard.get(i)) {
                shardsByGroup.computeIfAbsent(group, id -> new TreeSet<>()).add(shards.get(i));
            }
        }
        // An added partition has a backlog even if its shard has never seen the group.
        ClusterImage image = metadata.image();
        Set<Integer> ledShards = Set.copyOf(shards);
        for (String group : QueueSubscriptions.groups(image)) {
            QueueSubscriptions.grownTopics(image, group).stream()
                    .flatMap(topic -> topic.shardIds().stream())
                    .filter(ledShards::contains)
                    .forEach(shard -> shardsByGroup
                            .computeIfAbsent(group, id -> new TreeSet<>())
                            .add(shard));
        }
        return sum(shardsByGroup.keySet(), shardsByGroup, false).thenCompose(all -> {
            long partitions =
                    all.stream().mapToLong(group -> group.totals().partitions()).sum();
            List<String> urgent = all.stream()
                    .sorted(Comparator.comparing(NamedTotals::totals, QueueTotals.URGENT_FIRST))
                    .limit(MAX_GROUPS)
                    .map(NamedTotals::name)
                    .toList();
            return sum(urgent, shardsByGroup, true)
                    .thenApply(groups -> new Counts(partitions, groups, missedShard || groups.size() < all.size()));
        });
    }

    private CompletableFuture<List<NamedTotals>> sum(
            Collection<String> groups, Map<String, Set<Integer>> shardsByGroup, boolean details) {
        List<NamedTotals> sums = new ArrayList<>();
        CompletableFuture<Void> previous = CompletableFuture.completedFuture(null);
        for (String group : groups) {
            previous = previous.thenCompose(done -> describe(group, shardsByGroup.get(group), details))
                    .thenAcceptAsync(queues -> sums.add(new NamedTotals(group, QueueTotals.sum(queues))), background);
        }
        return previous.thenApply(done -> sums);
    }

    private CompletableFuture<List<QueueStatus>> describe(String group, Set<Integer> shards, boolean details) {
        return Futures.concat(shards.stream()
                .map(id -> orEmpty(led.summarize(id, group, details)))
                .toList());
    }

    private <T> CompletableFuture<List<T>> orEmpty(CompletableFuture<List<T>> result) {
        CompletableFuture<Optional<List<T>>> response = result.handle((list, failure) -> Optional.ofNullable(list));
        return runtime.completeOnTimeout(response, Optional.empty(), INTERVAL_MS)
                .thenApply(list -> {
                    if (list.isEmpty()) {
                        missedShard = true;
                    }
                    return list.orElse(List.of());
                });
    }
}
