package io.braid.client;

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
 * Where the coordinator of a group or of a transactional id is, and connections to it: found when they are first needed, and again
 * when they are lost or the broker says that it is another. They are the owner's own, since an answer that a fetch or a join waits
 * for would hold up what stands behind it. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // what hangs on a future takes its failure
@Internal
public final class Coordinator implements BrokerLink.Listener, ClusterClient.Listener {
    private static final Logger log = LoggerFactory.getLogger(Coordinator.class);

    /** What a coordinator is asked for by. */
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
    private boolean asked;
    private boolean closed;
    private boolean paused;
    private long notBeforeNs;

    /**
     * @param key the group, or the transactional id
     * @param wake something changed: ask again for what is needed
     * @param fatal the coordinator cannot be reached, for a reason that trying again does not mend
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

    /** A ready connection for what is answered at once; when there is none, one is on its way. */
    public Optional<BrokerLink> link(long nowNs) {
        if (closed || find(nowNs).isEmpty()) {
            return Optional.empty();
        }
        link = link.or(() -> Optional.of(cluster.ownLink(node.orElseThrow(), this)));
        return ready(link.get(), nowNs);
    }

    /** A ready connection for requests whose answers may take as long as a rebalance. */
    public Optional<BrokerLink> slowLink(long nowNs) {
        if (closed || find(nowNs).isEmpty()) {
            return Optional.empty();
        }
        slowLink = slowLink.or(() -> Optional.of(cluster.ownLink(node.orElseThrow(), this)));
        return ready(slowLink.get(), nowNs);
    }

    private static Optional<BrokerLink> ready(BrokerLink made, long nowNs) {
        made.ensure(nowNs);
        return Optional.of(made).filter(BrokerLink::ready);
    }

    /** Whether the connection for what is answered at once is ready, and if {@code slowly}, also the other one. */
    public boolean connected(boolean slowly) {
        return link.filter(BrokerLink::ready).isPresent()
                && (!slowly || slowLink.filter(BrokerLink::ready).isPresent());
    }

    /** When to ask again for a link if nothing wakes: {@code Long.MAX_VALUE} for never. */
    public long nextNs() {
        return node.isEmpty() && !asked && paused && !closed ? notBeforeNs : Long.MAX_VALUE;
    }

    private Optional<BrokerNode> find(long nowNs) {
        if (node.isEmpty() && !asked && !(paused && nowNs - notBeforeNs < 0)) {
            cluster.anyLink(nowNs).ifPresentOrElse(this::ask, this::pause);
        }
        return node;
    }

    private void ask(BrokerLink to) {
        asked = true;
        BrokerRequests.coordinator(to, kind, key, cluster.config().requestTimeout())
                .whenComplete((found, failure) -> {
                    asked = false;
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
        paused = false;
        node = Optional.of(found);
        log.debug("coordinator found {}={} broker={}", kind.title(), key, found.id());
    }

    private void onNotFound(Throwable cause) {
        if (cause instanceof ApiException hopeless && !(cause instanceof RetriableException)) {
            fatal.accept(hopeless);
        } else {
            log.debug("coordinator not found {}={} cause={}", kind.title(), key, cause.toString());
            pause();
        }
    }

    private void pause() {
        paused = true;
        notBeforeNs = System.nanoTime() + backoff.nextNs();
    }

    /** The broker is not the coordinator, or cannot be reached: looks again, after a pause. */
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
