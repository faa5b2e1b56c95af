package io.braid.broker.mirror.driver;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.mirror.promote.PromotionCalls.Partition;
import io.braid.broker.mirror.source.CopyFault;
import io.braid.broker.shard.MirrorShardAccess;
import io.braid.broker.shard.replica.CopyPosition;
import io.braid.image.placement.ShardImage;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/** Reads the ends of the copies in the shards that this broker leads. Thread-safe. */
public record LedCopies(MirrorShardAccess shards) implements CopyEnds.Leader {
    @Override
    public CompletableFuture<List<CopyEnd>> read(ShardImage shard, List<Partition> partitions, boolean abort) {
        List<MirrorShardAccess.Partition> keys = partitions.stream()
                .map(one -> new MirrorShardAccess.Partition(one.topic().id(), one.index()))
                .toList();
        Set<Uuid> topics =
                keys.stream().map(MirrorShardAccess.Partition::topicId).collect(Collectors.toSet());
        CompletableFuture<?> aborted = abort
                ? shards.abortTransactions(shard.id(), shard.leaderEpoch(), topics::contains)
                        .thenApply(LedCopies::values)
                : CompletableFuture.completedFuture(null);
        return aborted.thenCompose(done -> shards.positions(shard.id(), shard.leaderEpoch(), keys))
                .thenApply(LedCopies::values)
                .thenApply(positions -> IntStream.range(0, keys.size())
                        .mapToObj(i -> endOf(partitions.get(i), positions.get(i)))
                        .toList());
    }

    /** Converts a shard's position. The fault comes from the log or from the metadata. */
    public static CopyEnd endOf(Partition partition, CopyPosition position) {
        String fault = position.copy().fault() != 0
                ? CopyFault.of(position.copy().fault()).problem()
                : partition
                        .topic()
                        .mirror()
                        .flatMap(mirror -> mirror.fault(partition.index()))
                        .map(LedCopies::problem)
                        .orElse("");
        return new CopyEnd(
                position.endOffset(),
                position.openTransactions(),
                position.firstOpenOffset(),
                position.copy().lastTimestampMs(),
                fault,
                position.copy().sourceEpoch(),
                position.copy().lastCrc());
    }

    private static String problem(String label) {
        return CopyFault.ofLabel(label).map(CopyFault::problem).orElse(label);
    }

    private static <T> List<T> values(MirrorShardAccess.Result<T> result) {
        result.error().maybeThrow();
        return result.values();
    }
}
