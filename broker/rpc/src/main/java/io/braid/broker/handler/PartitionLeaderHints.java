package io.braid.broker.handler;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.network.RequestContext;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Builds the leader hints for clients with stale metadata (KIP-951). Stateless. */
public final class PartitionLeaderHints {
    /** The leader of a shard and its address on the client's listener; {@code rack} may be null. */
    public record Hint(int leaderId, int leaderEpoch, String host, int port, String rack) {}

    private PartitionLeaderHints() {}

    /** Returns whether an error means that the client's metadata is older than this broker's. */
    public static boolean isStale(Errors error) {
        return error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH;
    }

    /**
     * Returns the hint for a partition. Braid's clients get none for a partition with a relocation: they apply a hint
     * to the entire shard in which they assume the partition to be, and they learn of moves through the watch.
     */
    public static Optional<Hint> of(ClusterImage image, Uuid topicId, int partition, RequestContext ctx) {
        TopicImage topic = image.topic(topicId).orElse(null);
        if (topic == null
                || partition < 0
                || partition >= topic.partitionCount()
                || (topic.relocations().get(partition) != null && routesByShard(ctx))) {
            return Optional.empty();
        }
        return of(image, topic.shardOf(partition), ctx.listener())
                .map(hint -> new Hint(
                        hint.leaderId(),
                        topic.leaderEpoch(partition, hint.leaderEpoch()),
                        hint.host(),
                        hint.port(),
                        hint.rack()));
    }

    private static boolean routesByShard(RequestContext ctx) {
        return ctx.connection()
                .get(ClientSoftware.class)
                .filter(client -> client.name().equals("braid-client"))
                .isPresent();
    }

    /** Returns the hint, or empty if the shard has no leader or the leader lacks the listener. */
    private static Optional<Hint> of(ClusterImage image, int shardId, String listener) {
        Optional<ShardImage> shard = image.shard(shardId);
        if (shard.isEmpty()) {
            return Optional.empty();
        }
        Optional<BrokerImage> leader = image.broker(shard.get().leader());
        Optional<Endpoint> endpoint = leader.flatMap(b -> b.endpoint(listener));
        return endpoint.map(e -> new Hint(
                shard.get().leader(),
                shard.get().leaderEpoch(),
                e.host(),
                e.port(),
                leader.get().rack().orElse(null)));
    }
}
