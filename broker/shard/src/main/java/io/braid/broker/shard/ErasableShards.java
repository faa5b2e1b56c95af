package io.braid.broker.shard;

import io.braid.broker.shard.ShardCall.Delivery;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.broker.shard.directory.MissedErasures;
import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.SharedLog;
import io.braid.log.erase.ErasurePolicy;
import io.braid.log.erase.LogErasure;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/** Gives erasure access to this broker's logs and directories. Thread-safe. */
public final class ErasableShards {
    private final int brokerId;
    private final OpenShards open;
    private final LogDirectories directories;
    private final MissedErasures missed;

    /** The result of polling one log. */
    public record Polled(LogErasure.Step step, long sizeBytes) {}

    public ErasableShards(int brokerId, Shards shards, LogDirectories directories) {
        this.brokerId = brokerId;
        this.open = shards.open();
        this.directories = directories;
        this.missed = shards.missedErasures();
    }

    public ErasureIndex index() {
        return open.context().erasures();
    }

    /**
     * Deletes abandoned copies of logs. Blocks.
     *
     * @return the shards that have files or a replica on this broker, each with whether it has files outside its log
     */
    public Map<Integer, Boolean> discardAbandoned(ClusterImage image) throws IOException {
        Map<Integer, Boolean> found = directories.discardAbandoned(id -> image.shard(id)
                .filter(shard ->
                        shard.replicas().contains(brokerId) && !shard.isr().contains(brokerId))
                .isPresent());
        for (ShardImage shard : image.shards()) {
            if (shard.replicas().contains(brokerId)) {
                found.putIfAbsent(shard.id(), false);
            }
        }
        return found;
    }

    /** Returns the shards that a partition move may still send erased records to, because it may have read them earlier. */
    public Set<Integer> moveTargets(ClusterImage image) {
        Set<Integer> targets = new HashSet<>();
        for (Uuid id : index().topicIds()) {
            image.topic(id)
                    .map(TopicImage::relocations)
                    .filter(all -> all.activeCount() > 0)
                    .ifPresent(all -> all.forEach(moved -> {
                        moved.incoming().ifPresent(copy -> targets.add(copy.shardId()));
                        moved.leftovers().stream()
                                .filter(leftover -> !leftover.isViewed())
                                .forEach(leftover ->
                                        targets.add(leftover.location().shardId()));
                    }));
        }
        return targets;
    }

    /** See {@link LogErasure#poll}. The result is empty if the log is closed or offline. */
    public CompletableFuture<Optional<Polled>> poll(
            int shardId, ErasurePolicy policy, Optional<String> behind, long wallMs) {
        return open.query(shardId, Delivery.CONTROL, Optional.empty(), host -> {
            SharedLog log = host.log();
            return host.offline()
                    ? Optional.empty()
                    : Optional.of(new Polled(log.erasure().poll(policy, behind, wallMs), sizeBytes(log)));
        });
    }

    /** See {@link MissedErasures#onErased}. */
    public void onErased(long version) {
        missed.onErased(version);
    }

    private static long sizeBytes(SharedLog log) {
        return Math.max(log.sizeBytes(), log.archive().status().dataBytes());
    }

    /** Slows down the searches and local rewrites of all erasures, or returns them to the full rate. */
    public void pace(boolean slowly) {
        directories.paceErasures(slowly);
    }

    /** Returns the time that the rate limit of rewriting needs for some bytes of each shard. */
    public long rewriteMs(Map<Integer, Long> bytesByShard) {
        return directories.rewriteMs(bytesByShard);
    }
}
