package io.braid.client;

import io.braid.client.network.Backoff;
import io.braid.client.network.BrokerLink;
import io.braid.client.routing.RoutingNews;
import io.braid.client.routing.RoutingTable;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.watch.MetadataWatchRequest;
import io.braid.protocol.watch.MetadataWatchResponse;
import io.braid.protocol.watch.WatchApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the routing table current with Braid's metadata watch, a long poll that is always outstanding and reports
 * changes as they happen. Owned by the event loop.
 *
 * <pre>
 * topic state   how it is requested
 * unasked       by an introduction: a request for new topics only, which also completes the
 *               outstanding watch. New topics are batched, so 100,000 take ten requests.
 * watched       by the watch, up to its size limit
 * others        again when the {@link PrefixWatch} names them, or the table is stale or reaches its
 *               maximum age. The watch reports the leaders of the shards that they share with
 *               watched topics.
 * </pre>
 *
 * <p>A missing topic is also requested with Metadata on another connection, which may create it. If any other response
 * carries a metadata version that the watch has not reported, the update is fetched from the broker that sent it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class WatchDuty implements MetadataDuty, PrefixListener {
    private static final Logger log = LoggerFactory.getLogger(WatchDuty.class);
    private static final int WAIT_MS = 10_000;
    private static final Duration GRACE = Duration.ofSeconds(5);
    private static final long LAG_GRACE_NS = 30_000_000; // the watch response may already be in flight
    private static final long CATCH_UP_PAUSE_NS = 200_000_000;
    private static final int MAX_INTRODUCED_TOPICS = 10_000;
    private static final int MAX_CREATED_TOPICS = 10_000;
    private static final int MAX_NAME_LENGTH = 249;
    /** A watch of more topics is restarted after a delay proportional to its size, not after each introduction. */
    private static final int FEW_TOPICS = 1_000;

    private static final long WATCH_PAUSE_NS = 10_000; // per watched topic
    private static final long RENEWAL_PAUSE_NS = 20_000; // per unwatched topic

    private final ClientConfig config;
    private final RoutingState state;
    private final Backoff backoff;
    private final Runnable wake;
    private final Supplier<Optional<BrokerLink>> any;
    private final Set<String> watched = new LinkedHashSet<>(); // in the table, or known not to exist
    private final Set<String> others = new LinkedHashSet<>(); // in use, but beyond the watch's size limit
    private final Set<String> old = new LinkedHashSet<>(); // unwatched topics that remain to be refreshed
    private final Set<String> introduced = new LinkedHashSet<>(); // in flight
    private boolean introducing;
    private boolean watching;
    private long watchNotBeforeNs = System.nanoTime();
    private int connection; // incremented to recognize responses from an earlier connection
    private boolean moveOn;
    private boolean onGateway;
    private boolean brokersStale; // the table may have the addresses of another kind of listener, or of another gateway

    private long notBeforeNs = System.nanoTime();
    private boolean creating;
    private long createAtNs = System.nanoTime();
    private boolean refreshWanted;
    private boolean renewalWanted;
    private long changedVersion; // an introduction from an older version could undo a reported change

    private long renewedNs = System.nanoTime();

    // a newer version seen on another connection
    private Optional<BrokerLink> ahead = Optional.empty();
    private long aheadVersion;
    private long catchUpAtNs;
    private final Set<BrokerLink> catchingUp = new HashSet<>(); // one request per link, because a broker may be silent
    private long catchUpNotBeforeNs = System.nanoTime();

    /** @param any returns a ready link to any broker, or starts connecting if there is none */
    WatchDuty(
            ClientConfig config,
            RoutingState state,
            Backoff backoff,
            Runnable wake,
            Supplier<Optional<BrokerLink>> any) {
        this.config = config;
        this.state = state;
        this.backoff = backoff;
        this.wake = wake;
        this.any = any;
        state.prefixWatch().addListener(this);
    }

    @Override
    public void takeOver() {
        brokersStale = true;
        watched.clear();
        others.clear();
        old.clear();
        state.requestAgain(state.inUse());
    }

    @Override
    public void begin() {
        connection++;
        watching = false;
        introducing = false;
        state.requestAgain(introduced);
        introduced.clear();
        moveOn = false;
        refreshWanted = false;
    }

    /** Returns whether a ready link serves the watch. A gateway does so if it advertises scans. */
    static boolean offered(BrokerLink link) {
        return link.versions().speaks(WatchApi.KEY) || link.versions().speaks(ScanApis.SCAN_FETCH);
    }

    /** Called for each new connection on which this strategy runs. */
    void onConnected(BrokerLink link) {
        boolean gateway = !link.versions().speaks(WatchApi.KEY);
        brokersStale |= gateway || onGateway;
        onGateway = gateway;
    }

    /** Returns false for a name that would make a broker reject the entire watch. */
    static boolean accepts(String topic) {
        return !topic.isEmpty() && topic.length() <= MAX_NAME_LENGTH;
    }

    /** Returns whether to switch to another broker, because this one is lagging or rejects the watch. */
    boolean moveOn() {
        return moveOn;
    }

    /** Forgets topics that are no longer in use. */
    void forget(Collection<String> topics) {
        for (String topic : topics) {
            watched.remove(topic);
            others.remove(topic);
            old.remove(topic);
            introduced.remove(topic);
        }
        if (watched.size() < WatchApi.MAX_TOPICS && !others.isEmpty()) {
            RoutingState.take(others, old, WatchApi.MAX_TOPICS - watched.size()); // the watch now has room for them
        }
    }

    @Override
    public void refresh() {
        refreshWanted = true;
        renewalWanted = true;
    }

    @Override
    public void seen(BrokerLink from, long version, long nowNs) {
        if (version > state.table().version() && (!canCatchUp() || version > aheadVersion)) {
            if (!canCatchUp()) {
                catchUpAtNs = ahead.isEmpty() ? nowNs + LAG_GRACE_NS : catchUpAtNs;
                wake.run();
            }
            ahead = Optional.of(from);
            aheadVersion = version;
        }
    }

    @Override
    public long poll(BrokerLink link, long nowNs) {
        long nextNs = Math.min(Math.min(create(nowNs), catchUp(nowNs)), renew(nowNs));
        if (notBeforeNs - nowNs > 0) {
            return Math.min(nextNs, notBeforeNs - nowNs);
        }

        if (introducing) {
            return nextNs; // a watch started now would not include these topics
        }
        if (!watching && watchNotBeforeNs - nowNs > 0) {
            nextNs = Math.min(nextNs, watchNotBeforeNs - nowNs);
        } else if (!watching) {
            watch(link, nowNs);
        }
        boolean knowsBrokers =
                state.table().version() > 0 && !brokersStale; // otherwise the initial watch requests the topics
        if (knowsBrokers && !(state.unasked().isEmpty() && old.isEmpty())) {
            introduce(link);
        }
        return nextNs;
    }

    // ---- the watch

    private void watch(BrokerLink link, long nowNs) {
        boolean nothing = state.table().version() == 0;
        if (nothing) {
            state.takeUnasked(introduced, MAX_INTRODUCED_TOPICS);
        }
        MetadataWatchRequest request = new MetadataWatchRequest(
                nothing || brokersStale
                        ? MetadataWatchRequest.FROM_NOTHING
                        : state.table().version(),
                WAIT_MS,
                List.copyOf(watched),
                List.copyOf(introduced));
        watching = true;
        watchNotBeforeNs = nowNs + (watched.size() > FEW_TOPICS ? watched.size() * WATCH_PAUSE_NS : 0);
        send(link, request, response -> {
            watching = false;
            if (response.isPresent()) {
                apply(request, response.get());
                if (nothing) {
                    settle(response.get().version());
                }
            } else if (nothing) {
                state.requestAgain(introduced);
                introduced.clear();
            }
        });
    }

    private void introduce(BrokerLink link) {
        introducing = true;
        long minVersion = changedVersion;
        state.takeUnasked(introduced, MAX_INTRODUCED_TOPICS);
        RoutingState.take(old, introduced, MAX_INTRODUCED_TOPICS);
        MetadataWatchRequest request =
                new MetadataWatchRequest(state.table().version(), 0, List.of(), List.copyOf(introduced));
        send(link, request, response -> {
            introducing = false;
            boolean current = response.isPresent()
                    && response.get().version()
                            >= Math.max(minVersion, state.table().version());
            if (current) {
                publish(RoutingNews.introduce(state.table(), response.get()), response.get());
                settle(response.get().version());
            } else {
                state.requestAgain(introduced);
                introduced.clear();
                if (response.isPresent()) {
                    pause(); // this broker's metadata is older than the routing table
                }
            }
        });
    }

    /** @param taker receives the response, or empty if it has an error; not called if the connection is lost */
    private void send(BrokerLink link, MetadataWatchRequest request, Consumer<Optional<MetadataWatchResponse>> taker) {
        int sentOn = connection;
        link.send(WatchApi.KEY, WatchApi.VERSION, request, GRACE.plusMillis(WAIT_MS))
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        // The connection is closed as well.
                        log.debug("metadata watch failed cause={}", failure.toString());
                    } else if (sentOn == connection) {
                        taker.accept(accepted((MetadataWatchResponse) response));
                    }
                    wake.run();
                });
    }

    private Optional<MetadataWatchResponse> accepted(MetadataWatchResponse response) {
        if (response.error() == Errors.NONE) {
            backoff.reset();
            return Optional.of(response);
        }
        log.warn("metadata watch rejected error={}", response.error());
        moveOn = true;
        pause();
        return Optional.empty();
    }

    /** Adds the introduced topics to the watch, unless they were released in the meantime. */
    private void settle(long version) {
        for (String topic : introduced) {
            if (state.inUse().contains(topic)) {
                others.remove(topic);
                if (watched.size() < WatchApi.MAX_TOPICS || watched.contains(topic)) {
                    watched.add(topic);
                } else {
                    others.add(topic);
                    state.prefixWatch().cover(topic, version);
                }
            }
        }
        introduced.clear();
    }

    private void pause() {
        notBeforeNs = System.nanoTime() + backoff.nextNs();
    }

    /** Returns false if the response is outdated, so that the changes must be requested again. */
    private boolean apply(MetadataWatchRequest request, MetadataWatchResponse response) {
        if (!RoutingNews.continues(state.table(), request.afterVersion(), response)) {
            return false;
        }
        publish(RoutingNews.apply(state.table(), response), response);
        if (ahead.isPresent() && state.table().version() >= aheadVersion) {
            ahead = Optional.empty();
        }
        return true;
    }

    /** Publishes the updated routing table. Topics that the client no longer uses are removed from it first. */
    private void publish(RoutingTable table, MetadataWatchResponse response) {
        boolean listsBrokers = onGateway || (brokersStale && response.full());
        brokersStale &= !listsBrokers;
        RoutingTable reached = listsBrokers ? RoutingNews.reachedAt(table, response, onGateway) : table;
        state.publishUsed(reached, response.topics().stream().map(MetadataWatchResponse.Topic::name));
        for (MetadataWatchResponse.Topic topic : response.topics()) {
            if (topic.error() == Errors.TOPIC_AUTHORIZATION_FAILED) {
                state.fail(topic.name(), topic.error().exception("not authorized to use topic " + topic.name()));
                dropUnused(topic.name());
            }
        }
    }

    /** Forgets a topic that is no longer in use after a failure. */
    private void dropUnused(String topic) {
        if (!state.inUse().contains(topic)) {
            forget(List.of(topic));
        }
    }

    // ---- unwatched topics

    @Override
    public boolean hasTopics() {
        return !others.isEmpty();
    }

    @Override
    public void onChanged(List<String> topics, long version) {
        for (String topic : topics) {
            if (others.contains(topic) || introduced.contains(topic)) {
                old.add(topic);
            }
        }
        changedVersion = Math.max(changedVersion, version);
        wake.run();
    }

    @Override
    public void onChangesLost(long version) {
        renewalWanted = true;
        changedVersion = Math.max(changedVersion, version);
        wake.run();
    }

    /** Refreshes the unwatched topics when due. Returns the nanoseconds until then. */
    private long renew(long nowNs) {
        if (others.isEmpty() || !old.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long pauseNs = renewalWanted
                ? others.size() * RENEWAL_PAUSE_NS
                : config.metadataMaxAge().toNanos();
        long dueNs = renewedNs + pauseNs - nowNs;
        if (dueNs > 0) {
            return dueNs;
        }
        renewedNs = nowNs;
        renewalWanted = false;
        old.addAll(others);
        return Long.MAX_VALUE;
    }

    // ---- missing topics

    private long create(long nowNs) {
        List<String> missing = new ArrayList<>();
        for (String topic : state.waiting()) {
            boolean tracked = watched.contains(topic) || others.contains(topic);
            if (tracked && state.table().topic(topic).isEmpty() && missing.size() < MAX_CREATED_TOPICS) {
                missing.add(topic);
            }
        }
        if (missing.isEmpty() || creating) {
            return Long.MAX_VALUE;
        }
        if (createAtNs - nowNs > 0) {
            return createAtNs - nowNs;
        }
        Optional<BrokerLink> link = any.get();
        if (link.isEmpty()) {
            return Long.MAX_VALUE; // the link wakes us when it is ready
        }
        creating = true;

        createAtNs = nowNs + config.retryBackoffMax().toNanos();
        MetadataRequests.send(link.get(), missing, config.autoCreateTopics(), config.requestTimeout())
                .whenComplete((response, failure) -> {
                    creating = false;
                    if (failure == null) {
                        MetadataRequests.failUnusableTopics(state, response);
                        missing.forEach(this::dropUnused);
                        // The watch does not cover them.
                        state.requestAgain(
                                missing.stream().filter(others::contains).toList());
                    }
                    wake.run();
                });
        return Long.MAX_VALUE;
    }

    // ---- versions seen on other connections

    private boolean canCatchUp() {
        return ahead.isPresent() && !catchingUp.contains(ahead.get());
    }

    private long catchUp(long nowNs) {
        if (refreshWanted) {
            refreshWanted = false;
            ahead = ahead.or(any);
            aheadVersion = Math.max(aheadVersion, state.table().version() + 1);
            catchUpAtNs = nowNs;
        }
        if (!canCatchUp()) {
            return Long.MAX_VALUE;
        }
        long dueNs = Math.max(catchUpAtNs - nowNs, catchUpNotBeforeNs - nowNs);
        if (dueNs > 0) {
            return dueNs;
        }
        BrokerLink from = ahead.get();
        ahead = Optional.empty();
        if (!from.ready()
                || !from.versions().speaks(WatchApi.KEY)
                || state.table().version() == 0) {
            return Long.MAX_VALUE;
        }
        catchingUp.add(from);
        catchUpNotBeforeNs = nowNs + CATCH_UP_PAUSE_NS;
        MetadataWatchRequest request =
                new MetadataWatchRequest(state.table().version(), 0, List.copyOf(watched), List.of());
        from.request(WatchApi.VERSION, request, MetadataWatchResponse.class).whenComplete((response, failure) -> {
            catchingUp.remove(from);
            if (failure == null) {

                // This response omits topics added since the request, so applying its version would hide their
                // updates.
                boolean all = new HashSet<>(request.known()).containsAll(watched);
                if (response.error() == Errors.NONE && !response.full() && all && !onGateway && !brokersStale) {
                    refreshWanted |= !apply(request, response)
                            && response.version() > state.table().version();
                }
            }
            wake.run();
        });
        return Long.MAX_VALUE;
    }
}
