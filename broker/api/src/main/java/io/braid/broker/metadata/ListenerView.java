package io.braid.broker.metadata;

import io.braid.broker.handler.GatewayView;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.Int2ObjectHashMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * The brokers and shards of one metadata image as the clients of one listener see them (unrelated to view topics).
 * Holds the part of a Metadata response that all partitions of a shard share, so its size depends on the number of
 * shards, not partitions.
 *
 * <p>Immutable, including shard readiness, so a response that is built in several passes is consistent.
 */
final class ListenerView {

    /** The id that represents no broker. */
    static final int NONE = -1;

    /**
     * A broker that has the listener.
     *
     * @param rack null if the broker has none
     */
    record Node(int id, String host, int port, String rack, boolean fenced) {}

    /**
     * The metadata that all partitions of a shard share.
     *
     * @param leader the broker to send writes to, or {@link #NONE} if no broker accepts them
     * @param error why there is no leader, or {@link Errors#NONE}
     * @param offline the replicas that are fenced, unknown or lack the listener
     */
    record Shard(
            int leader,
            int leaderEpoch,
            Errors error,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> offline) {}

    private static final Shard UNKNOWN_SHARD =
            new Shard(NONE, -1, Errors.LEADER_NOT_AVAILABLE, List.of(), List.of(), List.of());

    private final ClusterImage image;

    private final Map<Integer, Node> nodes = new HashMap<>();
    private final Int2ObjectHashMap<Shard> shards = new Int2ObjectHashMap<>();
    private final List<Led> led = new ArrayList<>();

    /** A shard that this broker leads, and whether it accepted writes when the view was created. */
    private record Led(int shardId, int leaderEpoch, boolean ready) {}

    /** @param nodeId this broker's id; readiness is checked for the shards that it leads */
    ListenerView(ClusterImage image, String listener, int nodeId, ShardReadiness readiness) {
        this.image = image;

        for (BrokerImage broker : image.brokers()) {
            broker.endpoint(listener)
                    .ifPresent(endpoint -> nodes.put(
                            broker.id(),
                            new Node(
                                    broker.id(),
                                    endpoint.host(),
                                    endpoint.port(),
                                    broker.rack().orElse(null),
                                    broker.fenced())));
        }
        for (ShardImage shard : image.shards()) {
            shards.put(shard.id(), view(shard, nodeId, readiness));
        }
    }

    /** Creates the view for clients of a gateway, where one node represents the cluster. */
    ListenerView(ClusterImage image, GatewayView.Node node) {
        this.image = image;

        nodes.put(node.id(), new Node(node.id(), node.host(), node.port(), null, false));
        for (ShardImage shard : image.shards()) {
            shards.put(shard.id(), view(shard, node));
        }
    }

    /**
     * Advertises the gateway as the leader of every shard that has a leader, even one that is not ready yet, because
     * the gateway waits for it.
     */
    private Shard view(ShardImage shard, GatewayView.Node node) {
        int leader = shard.leader();
        boolean led = image.broker(leader).filter(broker -> !broker.fenced()).isPresent();
        List<Integer> offline = shard.replicas().stream()
                .filter(id -> image.broker(id).map(BrokerImage::fenced).orElse(true))
                .toList();
        return new Shard(
                led ? node.id() : NONE,
                shard.leaderEpoch(),
                led ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE,
                node.advertisedId(shard.replicas(), leader),
                node.advertisedId(shard.isr(), leader),
                node.advertisedId(offline, leader));
    }

    ClusterImage image() {
        return image;
    }

    /** Returns whether the readiness of this broker's shards is unchanged since the view was created. */
    boolean agreesWith(ShardReadiness readiness) {
        for (Led shard : led) {
            if (readiness.acceptsWrites(shard.shardId(), shard.leaderEpoch()) != shard.ready()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the unfenced brokers, ordered by id. */
    List<Node> aliveNodes() {
        return nodes(false);
    }

    /** Returns the brokers that have the listener, ordered by id. */
    List<Node> nodes(boolean includeFenced) {
        List<Node> found = new ArrayList<>(nodes.size());
        for (Node node : nodes.values()) {
            if (includeFenced || !node.fenced()) {
                found.add(node);
            }
        }
        found.sort(Comparator.comparingInt(Node::id));
        return found;
    }

    boolean isAlive(int brokerId) {
        Node node = nodes.get(brokerId);
        return node != null && !node.fenced();
    }

    /** Returns the broker to advertise as the controller: any live broker, or {@link #NONE}. */
    int controllerId(int preferred) {
        if (isAlive(preferred)) {
            return preferred;
        }
        List<Node> alive = aliveNodes();
        return alive.isEmpty() ? NONE : alive.get(0).id();
    }

    Shard shard(int shardId) {
        Shard shard = shards.get(shardId);
        return shard == null ? UNKNOWN_SHARD : shard;
    }

    private Shard view(ShardImage shard, int nodeId, ShardReadiness readiness) {
        List<Integer> offline =
                shard.replicas().stream().filter(id -> !isAlive(id)).toList();
        Errors error = leaderError(shard, nodeId, readiness);
        return new Shard(
                error == Errors.NONE ? shard.leader() : NONE,
                shard.leaderEpoch(),
                error,
                shard.replicas(),
                shard.isr(),
                offline);
    }

    private Errors leaderError(ShardImage shard, int nodeId, ShardReadiness readiness) {
        int leader = shard.leader();
        if (leader == NONE
                || image.broker(leader).isEmpty()
                || image.broker(leader).get().fenced()) {
            return Errors.LEADER_NOT_AVAILABLE;
        }
        if (!nodes.containsKey(leader)) {
            return Errors.LISTENER_NOT_FOUND;
        }
        if (leader == nodeId) {
            boolean ready = readiness.acceptsWrites(shard.id(), shard.leaderEpoch());
            led.add(new Led(shard.id(), shard.leaderEpoch(), ready));
            return ready ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE;
        }
        return Errors.NONE;
    }
}
