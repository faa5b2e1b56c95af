package io.braid.simulation.scale;

import io.braid.controller.Command;
import io.braid.controller.Command.InSyncChange;
import io.braid.controller.Command.InSyncReplica;
import io.braid.controller.balance.LeaderBalance;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Issues the metadata commands that real brokers, controllers and administrators would send. Modifies its
 * {@link Metadata}.
 */
final class MetadataOperations {
    private final Metadata metadata;
    final ClusterSize size;
    private int incarnations = 1;

    MetadataOperations(Metadata metadata, ClusterSize size) {
        this.metadata = metadata;
        this.size = size;
    }

    /** Fences a broker, as after a session expiry or a controlled shutdown. */
    void fence(int broker) {
        metadata.apply(new Command.FenceBroker(broker, metadata.epoch(broker)));
    }

    /** Restarts a fenced broker and adds it to every ISR, with one command per leader. Then balances the leaders. */
    void restart(int broker, boolean cleanShutdown) {
        long clean = cleanShutdown ? metadata.epoch(broker) : -1;
        metadata.start(SizedCluster.registration(broker, size, ++incarnations, clean));
        Map<Integer, List<InSyncChange>> byLeader = new TreeMap<>();
        for (ShardImage shard : metadata.image().shards()) {
            if (shard.replicas().contains(broker) && !shard.isr().contains(broker)) {
                byLeader.computeIfAbsent(shard.leader(), leader -> new ArrayList<>())
                        .add(expandIsr(broker, shard));
            }
        }
        byLeader.forEach(
                (leader, changes) -> metadata.apply(new Command.AlterShards(leader, metadata.epoch(leader), changes)));
        LeaderBalance.due(metadata.image()).ifPresent(metadata::apply);
    }

    private InSyncChange expandIsr(int broker, ShardImage shard) {
        List<InSyncReplica> members = new ArrayList<>();
        shard.isr().forEach(id -> members.add(new InSyncReplica(id, metadata.epoch(id))));
        members.add(new InSyncReplica(broker, metadata.epoch(broker)));
        return new InSyncChange(shard.id(), shard.leaderEpoch(), shard.version(), members);
    }

    void create(String family, int topics, int partitions) {
        metadata.apply(SizedCluster.creation(size, family, 0, topics, partitions));
    }
}
