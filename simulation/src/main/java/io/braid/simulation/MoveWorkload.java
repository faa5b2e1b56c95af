package io.braid.simulation;

import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.controller.MoveStep;
import io.braid.image.ClusterImage;
import io.braid.image.Location;
import io.braid.image.Relocation;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Moves random partitions to other shards, and redirects or cancels some moves. {@link MoveOracle} checks the results. */
final class MoveWorkload implements Workload {
    private static final int MAX_INTERRUPTION_US = 150_000;

    private final SimCluster cluster;
    private final Map<SimBroker, SimMoves> services = new HashMap<>();
    private Partition last;

    MoveWorkload(SimCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void start() {
        SimClient client = cluster.clients().get(0);
        client.repeat(1, cluster.chance.pick(List.of(300, 1_000, 4_000)), () -> act(client));
    }

    SimMoves on(SimBroker broker) {
        return services.computeIfAbsent(broker, any -> new SimMoves(cluster, broker));
    }

    private void act(SimClient client) {
        ClusterImage image = cluster.oracle.newestImage();
        // The oracles assume that the view is older than all moves.
        if (image.metadataVersion() < MetadataVersion.PARTITION_MOVES
                || (cluster.settings.has(Feature.VIEWS)
                        && image.topic(ViewWorkload.VIEW).isEmpty())) {
            return;
        }
        removeUnusedShards(image);
        List<Partition> movable = cluster.writable(client);
        image.topic(QueueWorkload.DEAD_LETTER_TOPIC).ifPresent(topic -> movable.addAll(Partition.allOf(topic)));
        Partition partition = last != null && cluster.chance.percent(30) ? last : cluster.chance.pick(movable);
        last = partition;
        move(partition);
        if (cluster.chance.percent(25)) {
            Runnable interruption = cluster.chance.percent(50)
                    ? () -> move(partition)
                    : () -> propose(partition, new MoveStep.Cancel());
            cluster.timeline.after(cluster.chance.between(0, MAX_INTERRUPTION_US), interruption);
        }
    }

    /** Proposes every pinned shard without a grace period. The controller must keep the shards that are in use. */
    private void removeUnusedShards(ClusterImage image) {
        List<Integer> pinned = image.shards().stream()
                .map(ShardImage::id)
                .filter(image::isPinned)
                .toList();
        if (!pinned.isEmpty()) {
            cluster.propose(new Command.RemoveShards(pinned));
        }
    }

    private void move(Partition partition) {
        ClusterImage image = cluster.oracle.newestImage();
        TopicImage topic = cluster.oracle.topic(partition.topicId());
        List<ShardImage> others = image.shards().stream()
                .filter(shard -> shard.poolId() == topic.placements().last().poolId()
                        && shard.id() != topic.shardOf(partition.index()))
                .toList();
        if (cluster.chance.percent(15)) {
            List<Integer> brokers = cluster.brokerIds();
            Collections.rotate(brokers, cluster.chance.below(2));
            propose(partition, new MoveStep.ToReplicas(brokers.subList(0, cluster.settings.replicationFactor())));
        } else if (!others.isEmpty()) {
            propose(partition, new MoveStep.ToShard(cluster.chance.pick(others).id(), cluster.chance.percent(10)));
        }
    }

    private void propose(Partition partition, MoveStep.Action action) {
        cluster.propose(
                new Command.MovePartitions(List.of(new MoveStep(partition.topicId(), partition.index(), action))));
    }

    @Override
    public List<String> missing() {
        ClusterImage image = cluster.oracle.newestImage();
        List<String> missing = new ArrayList<>();
        for (TopicImage topic : image.relocatedTopics()) {
            topic.relocations().forEach(relocation -> {
                Partition partition = new Partition(topic.id(), relocation.partition());
                if (relocation.move().isPresent()
                        && !cluster.oracle.shardOf(partition).lost()
                        && !cluster.oracle.transactions().mayHang(partition)) {
                    missing.add("the end of the move of " + partition + ": " + relocation);
                }
                if (relocation.leftovers().stream().anyMatch(leftover -> !isNeeded(partition, leftover))) {
                    missing.add("the release of the leftovers of " + partition + ": " + relocation);
                }
            });
        }
        if (missing.isEmpty()) {
            image.shards().forEach(shard -> findForgottenRecords(image, shard, missing));
        }
        return missing;
    }

    private boolean isNeeded(Partition partition, Relocation.Leftover leftover) {
        return leftover.isViewed()
                && (cluster.oracle.shardOf(partition).lost()
                        || cluster.oracle.moves().hasOwnRecords(partition.at(leftover.location())));
    }

    private void findForgottenRecords(ClusterImage image, ShardImage shard, List<String> missing) {
        if (cluster.oracle.shard(shard.id()).lost()) {
            return;
        }
        cluster.broker(shard.leader()).shard(shard.id()).store().tables().forEach(state -> image.topic(state.topicId())
                .ifPresent(topic -> {
                    Partition stored = new Partition(topic.id(), state.partition());
                    Relocation relocation = topic.relocations()
                            .get(cluster.oracle.moves().partitionOf(stored).index());
                    if (relocation != null
                            && !relocation.locations().contains(new Location(shard.id(), stored.index()))
                            && state.logStartOffset() < state.nextOffset()) {
                        missing.add("the deletion of the released copy " + stored);
                    }
                }));
    }
}
