package io.braid.client;

import io.braid.client.annotation.Internal;
import io.braid.client.network.Backoff;
import io.braid.client.network.BrokerLink;
import io.braid.client.network.Failures;
import io.braid.client.routing.BrokerNode;
import io.braid.client.routing.RoutingTable;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the coordinator of a group or transactional id and connects to it. The lookup happens on first use, and again
 * when a connection is lost or the coordinator moves. The connections are dedicated, because a waiting fetch or join
 * would delay the requests after it. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
@Internal
public final class Coordinator implements BrokerLink.Listener, ClusterClient.Listener {
    private static final Logger log = LoggerFactory.getLogger(Coordinator.class);

    /** The type of key that identifies a coordinator. */
    public enum Kind {
        GROUP((byte) 0, "group"),
        TRANSACTION((byte) 1, "transactional id");

        private final byte code;
        private final String title;

        Kind(byte code, String title) {
            this.code = code;
            this.title = title;
        }

        byte code() {
            return code;
        }

        String title() {
            return title;
        }
    }

    private final ClusterClient cluster;
    private final Kind kind;
    private final String key;
    private final Backoff backoff;
    private final Runnable wake;
    private final Consumer<KafkaException> fatal;
    private Optional<BrokerNode> node = Optional.empty();
    private Optional<BrokerLink> link = Optional.empty();
    private Optional<BrokerLink> slowLink = Optional.empty();
    private boolean lookupInFlight;
    private boolean closed;

    /**
     * Creates an instance that has not yet looked up its coordinator.
     *
     * @param key the group id or transactional id
     * @param wake called when the state changes, so that the owner calls {@link #link} again
     * @param fatal called when the coordinator is unreachable because of a non-retriable error
     */
    public Coordinator(
            ClusterClient cluster,
            Kind kind,
            String key,
            Backoff backoff,
            Runnable wake,
            Consumer<KafkaException> fatal) {
        this.cluster = cluster;
        this.kind = kind;
        this.key = key;
        this.backoff = backoff;
        this.wake = wake;
        this.fatal = fatal;
        cluster.addListener(this);
    }

    /**
     * Returns the connection for requests with immediate responses if it is ready, and otherwise starts establishing
     * it.
     */
    public Optional<BrokerLink> link(long nowNs) {
        if (closed || find(nowNs).isEmpty()) {
            return Optional.empty();
        }
        link = link.or(() -> Optional.of(cluster.ownLink(node.orElseThrow(), this)));
        return ready(link.get(), nowNs);
    }

    /** Returns the connection for requests that can take as long as a rebalance, if it is ready. */
    public Optional<BrokerLink> slowLink(long nowNs) {
        if (closed || find(nowNs).isEmpty()) {
            return Optional.empty();
        }
        slowLink = slowLink.or(() -> Optional.of(cluster.ownLink(node.orElseThrow(), this)));
        return ready(slowLink.get(), nowNs);
    }

    private static Optional<BrokerLink> ready(BrokerLink created, long nowNs) {
        created.ensure(nowNs);
        return Optional.of(created).filter(BrokerLink::ready);
    }

    /** Returns whether {@link #link} is ready and, if {@code slowly} is set, whether {@link #slowLink} is too. */
    public boolean connected(boolean slowly) {
        return link.filter(BrokerLink::ready).isPresent()
                && (!slowly || slowLink.filter(BrokerLink::ready).isPresent());
    }

    /** Returns the time of the next lookup attempt, or {@code Long.MAX_VALUE} if none is scheduled. */
    public long nextNs() {
        return node.isEmpty() && !lookupInFlight && !closed ? backoff.endNs() : Long.MAX_VALUE;
    }

    private Optional<BrokerNode> find(long nowNs) {
        if (node.isEmpty() && !lookupInFlight && backoff.remainingNs(nowNs) == 0) {
            cluster.anyLink(nowNs).ifPresentOrElse(this::sendLookup, this::pause);
        }
        return node;
    }

    private void sendLookup(BrokerLink to) {
        lookupInFlight = true;
        BrokerRequests.coordinator(to, kind, key, cluster.config().requestTimeout())
                .whenComplete((found, failure) -> {
                    lookupInFlight = false;
                    if (closed) {
                        return;
                    }
                    if (failure == null) {
                        onFound(found);
                    } else {
                        onNotFound(Failures.cause(failure));
                    }
                    wake.run();
                });
    }

    private void onFound(BrokerNode found) {
        backoff.reset();
        node = Optional.of(found);
        log.debug("coordinator found {}={} broker={}", kind.title(), key, found.id());
    }

    private void onNotFound(Throwable cause) {
        if (cause instanceof ApiException permanent && !(cause instanceof RetriableException)) {
            fatal.accept(permanent);
        } else {
            log.debug("coordinator not found {}={} cause={}", kind.title(), key, cause.toString());
            pause();
        }
    }

    private void pause() {
        backoff.pause(System.nanoTime());
    }

    /** Discards a coordinator that has moved or is unreachable, and looks it up again after a backoff. */
    public void moved() {
        if (node.isPresent()) {
            pause();
            closeLinks();
        }
    }

    private void closeLinks() {
        List<BrokerLink> old =
                Stream.of(link, slowLink).flatMap(Optional::stream).toList();
        node = Optional.empty();
        link = Optional.empty();
        slowLink = Optional.empty();
        old.forEach(BrokerLink::close);
    }

    public void close() {
        closed = true;
        cluster.removeListener(this);
        closeLinks();
    }

    @Override
    public void onReady(BrokerLink ready) {
        wake.run();
    }

    @Override
    public void onDown(BrokerLink down, Throwable cause) {
        boolean ours = link.filter(down::equals).isPresent()
                || slowLink.filter(down::equals).isPresent();
        if (ours && Failures.cause(cause) instanceof AuthenticationException failure) {
            fatal.accept(failure);
        } else if (ours) {
            moved();
        }
        wake.run();
    }

    @Override
    public void onRouting(RoutingTable table) {
        boolean dead = node.isPresent()
                && !table.brokers().isEmpty()
                && !table.brokers().containsKey(node.get().id());
        if (dead) {
            moved();
        }
        if (node.isEmpty()) {
            wake.run();
        }
    }
}
