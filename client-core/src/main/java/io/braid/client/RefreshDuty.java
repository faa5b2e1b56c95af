package io.braid.client;

import io.braid.client.network.Backoff;
import io.braid.client.network.BrokerLink;
import io.braid.client.routing.RoutingNews;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.TopicRoute;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the routing table current with Metadata requests, as Kafka clients do. It requests new topics, retries missing
 * ones, and refreshes all topics in use when the table is stale or has reached its maximum age. It sends one request at
 * a time, for at most {@link #MAX_TOPICS_PER_REQUEST} topics. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class RefreshDuty implements MetadataDuty {
    private static final Logger log = LoggerFactory.getLogger(RefreshDuty.class);

    /** Keeps a response to about 1 MB if the topics have few partitions. */
    static final int MAX_TOPICS_PER_REQUEST = 10_000;

    private final ClientConfig config;
    private final RoutingState state;
    private final Backoff backoff;
    private final Runnable wake;
    private final Set<String> requested = new LinkedHashSet<>(); // in flight
    private final Set<String> missing = new LinkedHashSet<>(); // not found, or without a leader
    private final Set<String> old = new LinkedHashSet<>(); // remaining topics of a full refresh
    private boolean outstanding;
    private boolean wanted = true; // a full refresh is needed
    private long notBeforeNs = Long.MIN_VALUE;
    private long renewedNs;

    RefreshDuty(ClientConfig config, RoutingState state, Backoff backoff, Runnable wake) {
        this.config = config;
        this.state = state;
        this.backoff = backoff;
        this.wake = wake;
    }

    @Override
    public void takeOver() {
        wanted = true;
    }

    @Override
    public void begin() {
        outstanding = false;
        state.requestAgain(requested);
        requested.clear();
    }

    @Override
    public void refresh() {
        wanted = true;
    }

    @Override
    public void seen(BrokerLink from, long version, long nowNs) {
        // Kafka brokers report no version. Without the watch, errors and age trigger refreshes.
    }

    @Override
    public long poll(BrokerLink link, long nowNs) {
        long ageLeftNs = config.metadataMaxAge().toNanos() - (nowNs - renewedNs);
        if (outstanding) {
            return Math.max(1, ageLeftNs);
        }
        boolean mayRepeat = notBeforeNs == Long.MIN_VALUE || notBeforeNs - nowNs <= 0;
        boolean renews = old.isEmpty() && (wanted || ageLeftNs <= 0) && mayRepeat;
        if (renews) {
            wanted = false;
            renewedNs = nowNs;
            missing.clear();
            old.addAll(state.inUse());
        }
        state.takeUnasked(requested, MAX_TOPICS_PER_REQUEST); // new topics do not wait for the backoff
        RoutingState.take(old, requested, MAX_TOPICS_PER_REQUEST);
        if (mayRepeat && (renews || !missing.isEmpty())) {
            RoutingState.take(missing, requested, MAX_TOPICS_PER_REQUEST);
            notBeforeNs = nowNs + backoff.nextNs();
        }
        requested.retainAll(state.inUse());
        if (!requested.isEmpty() || renews) {
            send(link);
        } else if (wanted || !missing.isEmpty()) {
            return Math.max(1, notBeforeNs - nowNs);
        }
        return Math.max(1, config.metadataMaxAge().toNanos() - (nowNs - renewedNs));
    }

    private void send(BrokerLink link) {
        outstanding = true;
        Set<String> names = Set.copyOf(requested);
        MetadataRequests.send(link, names, config.autoCreateTopics(), config.requestTimeout())
                .whenComplete((response, failure) -> {
                    outstanding = false;
                    requested.clear();
                    if (failure != null || response.brokers().isEmpty()) {
                        log.debug(
                                "metadata refresh failed broker={} cause={}",
                                link.node().address(),
                                String.valueOf(failure));
                        old.clear();
                        wanted = true;
                    } else {
                        onResponse(names, response);
                    }
                    wake.run();
                });
    }

    private void onResponse(Collection<String> names, MetadataResponseData response) {
        RoutingTable table = RoutingNews.apply(state.table(), response);
        state.publishUsed(table, response.topics().stream().map(MetadataResponseTopic::name));
        MetadataRequests.failUnusableTopics(state, response);
        for (String name : names) {
            Optional<TopicRoute> route = state.table().topic(name);
            if (state.inUse().contains(name)
                    && (route.isEmpty() || state.table().incomplete(route.get()))) {
                missing.add(name);
            }
        }
        if (missing.isEmpty() && !wanted) {
            backoff.reset();
        }
    }
}
