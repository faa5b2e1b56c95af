package io.braid.controller;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.PoolChanged;
import io.braid.image.MetadataRecord.ShardChanged;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.ShardImage;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Decides changes that apply to an entire pool of shards. */
final class PoolDecisions {
    private PoolDecisions() {}

    static Decision alter(Command.AlterPool command, ClusterImage image) {
        Optional<PoolImage> found = image.pool(command.poolId());
        if (found.isEmpty()) {
            return Decision.rejected(Errors.INVALID_REQUEST, "pool " + command.poolId() + " does not exist");
        }
        if (command.uncleanElection().orElse(false) && image.metadataVersion() >= MetadataVersion.UNCLEAN_TOPICS) {
            return Decision.rejected(
                    Errors.INVALID_REQUEST,
                    "unclean elections cannot be enabled for a whole pool; set " + UncleanElections.TOPIC_KEY
                            + "=true for each topic");
        }
        PoolImage pool = found.get();
        int factor = command.replicationFactor() == 0 ? pool.replicationFactor() : command.replicationFactor();
        List<BrokerImage> running =
                image.brokers().stream().filter(BrokerImage::acceptsReplicas).toList();
        if (factor < pool.replicationFactor()) {
            return Decision.rejected(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "pool " + pool.id() + " has replication factor " + pool.replicationFactor()
                            + ", which cannot be decreased; to change one topic, use braid topics move");
        }
        if (factor > pool.replicationFactor() && factor > running.size()) {
            return Decision.rejected(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "replication factor " + factor + " requires that many brokers, but only " + running.size()
                            + " are running and not cordoned");
        }
        boolean unclean = command.uncleanElection().orElse(pool.uncleanElection());
        List<MetadataRecord> records = new ArrayList<>();
        if (factor != pool.replicationFactor() || unclean != pool.uncleanElection()) {
            records.add(new PoolChanged(pool.id(), factor, unclean));
        }
        if (factor > pool.replicationFactor()) {
            addReplicas(pool, factor, image, running, records);
        }
        if (unclean && !pool.uncleanElection()) {
            records.addAll(Elections.of(image.apply(image.version(), records))
                    .electWhereUncleanIsAllowed(shard -> shard.poolId() == pool.id()));
        }
        return Decision.done(records);
    }

    /** Adds replicas to each shard on the brokers with the fewest replicas of the pool, preferring other racks. */
    private static void addReplicas(
            PoolImage pool, int factor, ClusterImage image, List<BrokerImage> running, List<MetadataRecord> records) {
        List<ShardImage> shards = new ArrayList<>();
        Map<Integer, Integer> held = new HashMap<>();
        for (int index = 0; index < pool.shardCount(); index++) {
            ShardImage shard = image.shard(ShardImage.id(pool.id(), index)).orElseThrow();
            shards.add(shard);
            shard.target().forEach(id -> held.merge(id, 1, Integer::sum));
        }
        for (ShardImage shard : shards) {
            List<BrokerImage> candidates = new ArrayList<>(running);
            candidates.sort(Comparator.comparingInt((BrokerImage b) -> held.getOrDefault(b.id(), 0))
                    .thenComparingInt(BrokerImage::id));
            List<Integer> target = ReplicaPlacement.extended(shard.target(), factor, candidates, image.brokers());
            target.subList(shard.target().size(), target.size()).forEach(id -> held.merge(id, 1, Integer::sum));
            records.add(new ShardChanged(
                    !ReplayRule.SHARD_MOVES.appliesAt(image.metadataVersion())
                            ? shard.withReplicas(target)
                            : MoveDecisions.towards(shard, target)));
        }
    }
}
