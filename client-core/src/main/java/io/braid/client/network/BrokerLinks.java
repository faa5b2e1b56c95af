package io.braid.client.network;

import io.braid.client.ClientConfig;
import io.braid.client.routing.BrokerNode;
import io.netty.channel.EventLoop;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** The links of one client, one per broker in use. Owned by the event loop. */
public final class BrokerLinks {
    private final ClientConfig config;
    private final Connector connector;
    private final EventLoop eventLoop;
    private final Random random;
    private final BrokerLink.Listener listener;
    private final Map<Integer, BrokerLink> links = new HashMap<>();

    /**
     * Creates an empty set of links.
     *
     * @param listener receives the events of the links that {@link #to} creates
     */
    public BrokerLinks(ClientConfig config, EventLoops loops, Random random, BrokerLink.Listener listener) {
        this.config = config;
        this.eventLoop = loops.next();
        this.connector = new Connector(config, eventLoop);
        this.random = random;
        this.listener = listener;
    }

    /** Creates another empty set of links on the same event loop. */
    public BrokerLinks(BrokerLinks other, BrokerLink.Listener listener) {
        this.config = other.config;
        this.eventLoop = other.eventLoop;
        this.connector = other.connector;
        this.random = other.random;
        this.listener = listener;
    }

    public EventLoop eventLoop() {
        return eventLoop;
    }

    /** Creates a dedicated link that the caller owns. */
    public BrokerLink make(BrokerNode to, BrokerLink.Listener ofLink) {
        Backoff backoff = new Backoff(config.reconnectBackoff(), config.reconnectBackoffMax(), random::nextDouble);
        return new BrokerLink(to, connector, backoff, ofLink);
    }

    /**
     * Returns the link to a broker and starts connecting if necessary. The link is replaced if the broker's address has
     * changed.
     */
    public BrokerLink to(BrokerNode node, long nowNs) {
        BrokerLink link = links.get(node.id());
        if (link == null || !link.node().address().equals(node.address())) {
            if (link != null) {
                link.close();
            }
            link = make(node, listener);
            links.put(node.id(), link);
        }
        link.ensure(nowNs);
        return link;
    }

    /** Closes the links to brokers that are not in the set, so that no request waits for a dead broker. */
    public void keepOnly(Set<Integer> brokers) {
        List<BrokerLink> removed = links.values().stream()
                .filter(link -> !brokers.contains(link.node().id()))
                .toList();
        links.keySet().retainAll(brokers);
        removed.forEach(BrokerLink::close);
    }

    /** Returns a ready link to any of the given brokers, at its current address. */
    public Optional<BrokerLink> ready(Collection<BrokerNode> nodes) {
        return nodes.stream()
                .map(node -> Optional.ofNullable(links.get(node.id()))
                        .filter(link -> link.node().address().equals(node.address())))
                .flatMap(Optional::stream)
                .filter(BrokerLink::ready)
                .findFirst();
    }

    /** Returns whether the link to a broker is backing off after a failure. */
    public boolean paused(BrokerNode node, long nowNs) {
        BrokerLink link = links.get(node.id());
        return link != null && link.retryInNs(nowNs) > 0;
    }

    public void close() {
        links.values().forEach(BrokerLink::close);
        links.clear();
    }
}
