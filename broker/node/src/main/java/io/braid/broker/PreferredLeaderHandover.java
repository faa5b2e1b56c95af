package io.braid.broker;

import io.braid.broker.component.Component;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.operator.ShardStatus;
import io.braid.broker.shard.Shards;
import io.braid.controller.Command;
import io.braid.controller.balance.LeaderBalance;
import io.braid.image.ClusterImage;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands leadership of shards back to their preferred leader once it is in sync and reachable again.
 *
 * <p>Appends to a shard pause until everything in its log is committed, so that no replica has to truncate its log. The
 * preferred leader has just started, and its JVM has not warmed up. It therefore receives the shard with the fewest
 * writes first, then two shards, four and so on, so that few clients notice. Runs every {@value #INTERVAL_MS} ms on one
 * thread.
 *
 * <p>An in-sync follower holds appends that arrive before it learns that it leads, because a rejected Java producer
 * backs off for 100 ms. The active controller elects on behalf of leaders that fail to request the election.
 */
final class PreferredLeaderHandover implements Runnable, Component {
    static final long INTERVAL_MS = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(PreferredLeaderHandover.class);
    private static final long COMMIT_WAIT_MS = 200;

    private final int self;
    private final long delayNs;
    private final MetadataSource metadata;
    private final Shards shards;
    private final IntPredicate unreachable;
    private final LongSupplier nanoTime;
    private volatile boolean busy;
    private int batchSize;
    private long startNs;

    /** @param delayMs how long a handover must have been due before it starts */
    PreferredLeaderHandover(
            int self,
            long delayMs,
            MetadataSource metadata,
            Shards shards,
            IntPredicate unreachable,
            LongSupplier nanoTime) {
        this.unreachable = unreachable;
        this.self = self;
        this.delayNs = TimeUnit.MILLISECONDS.toNanos(delayMs);
        this.metadata = metadata;
        this.shards = shards;
        this.nanoTime = nanoTime;
    }

    @Override
    public void schedule(Scheduler scheduler) {
        scheduler.every(INTERVAL_MS, this);
    }

    @Override
    public void run() {
        ClusterImage image = metadata.image();
        Set<Integer> due = LeaderBalance.dueFrom(image, self).stream()
                .filter(id -> !unreachable.test(
                        image.shard(id).orElseThrow().replicas().get(0)))
                .collect(Collectors.toSet());
        if (due.isEmpty()) {
            batchSize = 0;
        } else if (batchSize == 0) {
            batchSize = 1;
            startNs = nanoTime.getAsLong() + delayNs;
        } else if (!busy && nanoTime.getAsLong() - startNs >= 0) {
            handOver(due, batchSize);
            batchSize = Math.min(2 * batchSize, 1 << 20);
        }
    }

    private void handOver(Set<Integer> due, int most) {
        busy = true;
        var unused = shards.statuses()
                .thenCompose(statuses -> handOver(leastWritten(due, statuses, most)))
                .whenComplete((done, failure) -> busy = false);
    }

    /**
     * Returns at most {@code most} of the due shards, those with the fewest appended bytes, because pausing their
     * appends affects clients least.
     */
    static List<Integer> leastWritten(Set<Integer> due, List<ShardStatus> statuses, int most) {
        return statuses.stream()
                .filter(shard -> due.contains(shard.shardId()))
                .sorted(Comparator.comparingLong(ShardStatus::appendedBytes))
                .limit(most)
                .map(ShardStatus::shardId)
                .toList();
    }

    private CompletableFuture<Void> handOver(List<Integer> some) {
        return shards.quiesce(some, COMMIT_WAIT_MS)
                .thenCompose(quiet -> elect(quiet).thenAccept(elected -> shards.resume(without(elected, some))))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        shards.resume(some);
                    }
                });
    }

    /**
     * Elects the preferred leaders, and returns the shards whose leader changed. These stay paused until the metadata
     * update arrives.
     */
    private CompletableFuture<List<Integer>> elect(List<Integer> quiet) {
        if (quiet.isEmpty()) {
            return CompletableFuture.completedFuture(quiet);
        }
        LOG.info("event=leads_given_back shards={}", quiet.size());
        return metadata.submit(new Command.ElectLeaders(Command.Election.PREFERRED, quiet))
                .thenApply(result -> result.items().stream()
                        .filter(item -> item.error() == Errors.NONE)
                        .map(item -> Integer.valueOf(item.name()))
                        .toList());
    }

    private static List<Integer> without(List<Integer> some, List<Integer> all) {
        return all.stream().filter(id -> !some.contains(id)).toList();
    }
}
