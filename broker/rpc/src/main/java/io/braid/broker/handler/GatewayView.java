package io.braid.broker.handler;

import io.braid.broker.config.Listener;
import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.ListenerKeys;
import io.braid.broker.config.NodeConfig;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What clients of gateway listeners see: a cluster of one node, at the address that this broker tells for the listener, which leads and coordinates
 * everything. Immutable.
 *
 * @param brokerId this broker
 * @param listeners names of the gateways
 */
public record GatewayView(int brokerId, Set<String> listeners) {
    /** No listener is a gateway. */
    public static final GatewayView NONE = new GatewayView(-1, Set.of());

    /** The cluster as a node. */
    public record Node(int id, String host, int port) {
        /** The id that a broker has in lists where this node stands for {@code leader}: the two are exchanged, so that there are as many as before. */
        public int shown(int broker, int leader) {
            return broker == leader ? id : broker == id ? leader : broker;
        }

        /** The same for all brokers of a list. */
        public List<Integer> shown(List<Integer> brokers, int leader) {
            return leader == id
                    ? brokers
                    : brokers.stream().map(broker -> shown(broker, leader)).toList();
        }
    }

    public GatewayView {
        listeners = Set.copyOf(listeners);
    }

    /** As the node's listeners are configured. */
    public static GatewayView of(NodeConfig config) {
        return new GatewayView(
                config.node().nodeId(),
                config.listeners().clients().stream()
                        .filter(listener ->
                                ListenerConfig.of(config.values(), listener).get(ListenerKeys.GATEWAY))
                        .map(Listener::name)
                        .collect(Collectors.toSet()));
    }

    /** The id is that of a broker, and the same at all gateways: several behind one address look alike. */
    public static int nodeId(ClusterImage image) {
        return image.brokers().stream().mapToInt(BrokerImage::id).min().orElse(-1);
    }

    /** The node for clients of a listener; empty for those that see all brokers. */
    public Optional<Node> node(ClusterImage image, String listener) {
        if (!listeners.contains(listener)) {
            return Optional.empty();
        }
        Optional<Endpoint> told = image.broker(brokerId).flatMap(broker -> broker.endpoint(listener));
        return told.map(at -> new Node(nodeId(image), at.host(), at.port()));
    }
}
