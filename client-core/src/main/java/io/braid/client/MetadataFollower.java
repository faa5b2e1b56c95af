package io.braid.client;

import io.braid.client.network.Alarm;
import io.braid.client.network.Backoff;
import io.braid.client.network.BrokerLink;
import io.braid.client.routing.BrokerNode;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.AuthenticationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains one metadata connection to any broker that responds. It cycles through the known brokers in random order,
 * followed by the bootstrap addresses. Owned by the event loop.
 *
 * <p>The connection is dedicated, because a waiting watch would delay the requests after it.
 */
final class MetadataFollower implements BrokerLink.Listener {
    private static final Logger log = LoggerFactory.getLogger(MetadataFollower.class);
    private static final int NO_ID = -1;

    /** Creates dedicated links. */
    interface LinkFactory {
        BrokerLink make(BrokerNode to, BrokerLink.Listener listener);
    }

    private final ClientConfig config;
    private final RoutingState state;
    private final LinkFactory links;
    private final WatchDuty watch;
    private final RefreshDuty refresh;
    private final Random random;
    private final Alarm alarm;
    private final Queue<BrokerNode> candidates = new ArrayDeque<>();
    private Optional<BrokerLink> link = Optional.empty();
    private final DirectConnectionProbe direct;
    private MetadataDuty duty;
    private boolean closed;

    MetadataFollower(
            ClientConfig config,
            RoutingState state,
            LinkFactory links,
            EventLoop eventLoop,
            Random random,
            Supplier<Backoff> backoffs,
            Supplier<Optional<BrokerLink>> anyLink) {
        this.config = config;
        this.state = state;
        this.links = links;
        this.random = random;
        this.alarm = new Alarm(eventLoop, this::poll);
        this.watch = new WatchDuty(config, state, backoffs.get(), this::wake, anyLink);
        this.refresh = new RefreshDuty(config, state, backoffs.get(), this::wake);
        this.duty = refresh;
        this.direct = new DirectConnectionProbe(links, config.requestTimeout(), this::goTo);
    }

    /** Switches from the gateway to the brokers. */
    private void goTo(List<BrokerNode> brokers) {
        if (closed) {
            return;
        }
        candidates.clear();
        candidates.addAll(brokers);
        disconnect();
        wake();
    }

    private void disconnect() {
        link.ifPresent(BrokerLink::close);
        link = Optional.empty();
        duty.begin();
    }

    /** Schedules a poll on the event loop. Multiple calls are coalesced. */
    void wake() {
        alarm.now();
    }

    /** Forgets topics, so that they are fetched again if they come back into use. */
    void forget(Collection<String> topics) {
        watch.forget(topics);
    }

    void refresh() {
        duty.refresh();
        wake();
    }

    void seen(BrokerLink from, long version) {
        duty.seen(from, version, System.nanoTime());
    }

    /** Returns whether the watch maintains the routing table. */
    boolean watching() {
        return duty.equals(watch);
    }

    private void poll() {
        if (closed) {
            return;
        }
        long nowNs = System.nanoTime();
        if (watching() && watch.moveOn()) {
            disconnect();
        }
        if (link.isEmpty()) {
            link = Optional.of(links.make(nextCandidate(), this));
        }
        BrokerLink current = link.get();
        if (!current.ready()) {
            current.ensure(nowNs);
            return;
        }
        long nextNs = duty.poll(current, nowNs);
        if (nextNs != Long.MAX_VALUE) {
            alarm.at(nowNs + nextNs);
        }
    }

    private BrokerNode nextCandidate() {
        if (candidates.isEmpty()) {
            List<BrokerNode> known = new ArrayList<>(state.table().brokers().values());
            Collections.shuffle(known, random);
            candidates.addAll(known);
            List<ClientConfig.HostPort> bootstrap = new ArrayList<>(config.bootstrap());
            Collections.shuffle(bootstrap, random);
            bootstrap.forEach(at -> candidates.add(new BrokerNode(NO_ID, at.host(), at.port(), "")));
        }
        return candidates.remove();
    }

    @Override
    public void onReady(BrokerLink ready) {
        candidates.clear();
        boolean offered = WatchDuty.offered(ready);
        boolean usable = config.watch() && offered;
        MetadataDuty suited = usable ? watch : refresh;
        if (!suited.equals(duty)) {
            duty = suited;
            duty.takeOver();
        }
        duty.begin();
        if (usable) {
            watch.onConnected(ready);
        }
        if (config.watch()) {
            direct.begin(ready);
        }
        log.debug("metadata connection broker={} way={}", ready.node().address(), usable ? "watch" : "refresh");
        wake();
    }

    @Override
    public void onDown(BrokerLink down, Throwable cause) {
        if (link.isEmpty() || !link.get().equals(down)) {
            return;
        }
        if (cause instanceof AuthenticationException failure) {
            log.warn("authentication failed broker={} cause={}", down.node().address(), failure.toString());
            state.onAuthenticationFailed(failure);
        }
        duty.begin();
        down.close(); // it may already be reconnecting
        link = Optional.empty();
        // Try the next address immediately, or back off once all have been tried.
        long pauseNs = candidates.isEmpty() ? Math.max(1, down.retryInNs(System.nanoTime())) : 1;
        alarm.at(System.nanoTime() + pauseNs);
    }

    void close() {
        closed = true;
        direct.close();
        alarm.cancel();
        link.ifPresent(BrokerLink::close);
    }
}
