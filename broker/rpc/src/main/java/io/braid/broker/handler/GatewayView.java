package io.braid.broker.handler;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.ListenerKeys;
import io.braid.broker.config.value.Listener;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The cluster as the clients of gateway listeners see it: a single node that leads and coordinates everything, at this
 * broker's advertised address for the listener. Immutable.
 *
 * @param brokerId this broker's id
 * @param listeners the names of the gateway listeners
 */
public record GatewayView(int brokerId, Set<String> listeners) {
    /** The view of a node without gateway listeners. */
    public static final GatewayView NONE = new GatewayView(-1, Set.of());

    /** The single node that represents the cluster. */
    public record Node(int id, String host, int port) {
        /**
         * Returns the id under which a broker appears when this node stands in for {@code leader}. This node's id and
         * the leader's are swapped, so replica lists keep their length.
         */
        public int advertisedId(int broker, int leader) {
            return broker == leader ? id : broker == id ? leader : broker;
        }

        /** Returns the advertised id of every broker in a list. */
        public List<Integer> advertisedId(List<Integer> brokers, int leader) {
            return leader == id
                    ? brokers
                    : brokers.stream()
                            .map(broker -> advertisedId(broker, leader))
                            .toList();
        }
    }

    public GatewayView {
        listeners = Set.copyOf(listeners);
    }

    /** Creates the view from the node's listener configuration. */
    public static GatewayView of(NodeConfig config) {
        return new GatewayView(
                config.node().nodeId(),
                config.listeners().clients().stream()
                        .filter(listener ->
                                ListenerConfig.of(config.values(), listener).get(ListenerKeys.GATEWAY))
                        .map(Listener::name)
                        .collect(Collectors.toSet()));
    }

    /**
     * Returns the node's id. It is a real broker id and the same on all gateways, so that several gateways behind one
     * address look identical.
     */
    public static int nodeId(ClusterImage image) {
        return image.brokers().stream().mapToInt(BrokerImage::id).min().orElse(-1);
    }

    /** Returns the node that a listener's clients see, or empty if they see all brokers. */
    public Optional<Node> node(ClusterImage image, String listener) {
        if (!listeners.contains(listener)) {
            return Optional.empty();
        }
        Optional<Endpoint> advertised = image.broker(brokerId).flatMap(broker -> broker.endpoint(listener));
        return advertised.map(at -> new Node(nodeId(image), at.host(), at.port()));
    }
}
