package io.braid.broker.shard.replica;

import io.braid.controller.ElectionHistory;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import java.util.List;
import java.util.Optional;

/**
 * The metadata of one shard that its replicas need. Immutable.
 *
 * @param leader the leader's broker id, or {@link ShardImage#NO_LEADER}
 * @param version the shard's version, on which ISR changes are conditional
 * @param replicas all replicas, with the preferred leader first
 * @param inSync the broker ids in the ISR
 * @param metadataVersion the version of the image
 * @param settledReplicas the number of replicas, excluding those that a move is adding
 * @param forcedEpoch the latest leader epoch that an operator has forced, or -1
 */
public record ShardAssignment(
        int shardId,
        int leader,
        int leaderEpoch,
        int version,
        List<Replica> replicas,
        List<Integer> inSync,
        long metadataVersion,
        int settledReplicas,
        int forcedEpoch) {
    public ShardAssignment {
        replicas = List.copyOf(replicas);
        inSync = List.copyOf(inSync);
    }

    /**
     * A broker that holds a replica.
     *
     * @param brokerEpoch its current incarnation, or -1 if it is not registered
     * @param unfenced whether it is eligible for the ISR
     * @param demoted whether its disk is slow, so that it belongs in the ISR only if writes need it
     */
    public record Replica(int brokerId, long brokerEpoch, boolean unfenced, boolean demoted) {}

    public static ShardAssignment of(ClusterImage image, ShardImage shard) {
        return new ShardAssignment(
                shard.id(),
                shard.leader(),
                shard.leaderEpoch(),
                shard.version(),
                shard.replicas().stream().map(id -> replica(image, id)).toList(),
                shard.isr(),
                image.version(),
                shard.settledReplicas().size(),
                ElectionHistory.forcedEpoch(image, shard));
    }

    /** Returns the replica on a broker, if there is one. */
    public Optional<Replica> replica(int brokerId) {
        for (Replica replica : replicas) {
            if (replica.brokerId() == brokerId) {
                return Optional.of(replica);
            }
        }
        return Optional.empty();
    }

    /** Returns whether the log has, or may have, replicas on other brokers. */
    public boolean replicated() {
        return replicas.size() > 1 || inSync.size() > 1;
    }

    /** Returns whether the broker is a replica of this shard and has a leader to follow. */
    public boolean followedBy(int brokerId) {
        return leader != ShardImage.NO_LEADER
                && leader != brokerId
                && replica(brokerId).isPresent();
    }

    /** Returns whether both assignments are the same, ignoring the version of the metadata image. */
    public boolean sameAs(ShardAssignment other) {
        return leader == other.leader
                && leaderEpoch == other.leaderEpoch
                && version == other.version
                && forcedEpoch == other.forcedEpoch
                && replicas.equals(other.replicas)
                && inSync.equals(other.inSync);
    }

    private static Replica replica(ClusterImage image, int brokerId) {
        Optional<BrokerImage> broker = image.broker(brokerId);
        return new Replica(
                brokerId,
                broker.map(BrokerImage::epoch).orElse(-1L),
                broker.map(b -> !b.fenced()).orElse(false),
                broker.map(BrokerImage::demoted).orElse(false));
    }
}
