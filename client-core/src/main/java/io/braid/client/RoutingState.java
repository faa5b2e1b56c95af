package io.braid.client;

import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.TopicRoute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.AuthenticationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the current routing table, its listeners, and the futures that are waiting for topics. Owned by the event loop;
 * any thread may read the table.
 */
final class RoutingState {
    private static final Logger log = LoggerFactory.getLogger(RoutingState.class);

    private final Set<String> inUse = new HashSet<>();
    private final Set<String> unasked = new LinkedHashSet<>();
    private final Map<String, CompletableFuture<TopicRoute>> waiting = new HashMap<>();
    private final List<ClusterClient.Listener> listeners = new ArrayList<>();
    private final PrefixWatch prefixWatch = new PrefixWatch();
    private volatile RoutingTable table = RoutingTable.EMPTY;
    private Optional<AuthenticationException> authenticationFailure = Optional.empty();
    private long authenticationFailedNs;

    RoutingTable table() {
        return table;
    }

    PrefixWatch prefixWatch() {
        return prefixWatch;
    }

    Set<String> inUse() {
        return inUse;
    }

    /** Returns the topics in use that have not been requested yet. The requester removes them. */
    Set<String> unasked() {
        return unasked;
    }

    /** Starts tracking a topic. Returns false if it was already in use. */
    boolean use(String topic) {
        boolean added = inUse.add(topic);
        if (added) {
            unasked.add(topic);
        }
        return added;
    }

    /** Stops tracking topics and removes them from the table. */
    void release(Collection<String> topics) {
        topics.forEach(inUse::remove);
        topics.forEach(unasked::remove);
        publish(table.without(topics));
    }

    /** Queues topics to be requested again after a failed request. */
    void requestAgain(Collection<String> topics) {
        topics.stream().filter(inUse::contains).forEach(unasked::add);
    }

    /** Moves unrequested topics to a collection until it has {@code limit} elements. */
    void takeUnasked(Collection<String> into, int limit) {
        take(unasked, into, limit);
    }

    static void take(Set<String> from, Collection<String> into, int limit) {
        Iterator<String> names = from.iterator();
        while (into.size() < limit && names.hasNext()) {
            into.add(names.next());
            names.remove();
        }
    }

    void addListener(ClusterClient.Listener listener) {
        listeners.add(listener);
    }

    void removeListener(ClusterClient.Listener listener) {
        listeners.remove(listener);
    }

    List<ClusterClient.Listener> listeners() {
        return listeners;
    }

    /** Returns a future that completes when the topic is in the table, or fails if the topic cannot be used. */
    CompletableFuture<TopicRoute> await(String topic) {
        return table.topic(topic)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> waiting.computeIfAbsent(topic, name -> new CompletableFuture<>()));
    }

    @SuppressWarnings("ReferenceEquality") // the same instance means that the table is unchanged
    void publish(RoutingTable next) {
        if (next == table) {
            return;
        }
        table = next;
        List<TopicRoute> awaited = new ArrayList<>();
        for (String topic : waiting.keySet()) {
            next.topic(topic).ifPresent(awaited::add);
        }
        for (TopicRoute route : awaited) {
            CompletableFuture<TopicRoute> waiter = waiting.remove(route.name());
            if (waiter != null) { // a dependent stage of another future may have removed it
                waiter.complete(route);
            }
        }
        for (ClusterClient.Listener listener : List.copyOf(listeners)) {
            listener.onRouting(next);
        }
    }

    /** Publishes a table after a response, without those of the response's topics that are no longer in use. */
    void publishUsed(RoutingTable next, Stream<String> responded) {
        publish(next.without(responded.filter(name -> !inUse.contains(name)).toList()));
    }

    /** Fails the future that is waiting for a topic, after a non-retriable error. */
    void fail(String topic, RuntimeException reason) {
        CompletableFuture<TopicRoute> waiter = waiting.remove(topic);
        if (waiter != null) {
            log.warn("topic cannot be used topic={} reason={}", topic, reason.toString());
            inUse.remove(topic);
            unasked.remove(topic);
            waiter.completeExceptionally(reason);
        }
    }

    /** Fails all futures that are waiting for topics after an authentication error, which is not retriable. */
    void onAuthenticationFailed(AuthenticationException reason) {
        authenticationFailure = Optional.of(reason);
        authenticationFailedNs = System.nanoTime();
        failAll(reason);
    }

    /** Returns the last authentication error if it occurred at or after the given time. */
    Optional<AuthenticationException> authenticationFailureSince(long ns) {
        return authenticationFailure.filter(reason -> authenticationFailedNs - ns >= 0);
    }

    void failAll(RuntimeException reason) {
        List<CompletableFuture<TopicRoute>> all = List.copyOf(waiting.values());
        waiting.clear();
        all.forEach(waiter -> waiter.completeExceptionally(reason));
    }

    Set<String> waiting() {
        return waiting.keySet();
    }
}
