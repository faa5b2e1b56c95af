package io.braid.client.producer;

import io.braid.client.routing.ExtendedRouting;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.TopicRoute;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.collections.IntHashSet;

/**
 * The accumulator's topics. A <em>tracked</em> topic keeps its {@link TopicState}, and the routing table keeps its route
 * current. A <em>packed</em> topic is stored in {@link PackedTopics}, and is <em>active</em>, with a state, only while
 * it has unacknowledged batches. A packed topic can become tracked, but never the reverse. An idle tracked topic can
 * be <em>evicted</em>. Guarded by the producer's lock.
 */
final class TopicStates {
    /** The fetch time of a packed route that is obsolete, because its topic was tracked and then evicted. */
    private static final int OBSOLETE = Integer.MIN_VALUE;

    private final Map<String, TopicState> tracked = new HashMap<>();
    private final Map<String, TopicState> active = new HashMap<>();
    private final IntHashSet indexes = new IntHashSet();
    private final long maxPackedBytes;
    private PackedTopics packed = new PackedTopics();
    private int nextIndex;

    /** Routes that were fetched before this second may have missed a change. */
    private long validFromS = Long.MIN_VALUE;

    /** The packed topics before {@link #listedUpTo}, as objects. Empty until the application requests the routing table. */
    private ExtendedRouting listed = new ExtendedRouting();

    private int listedUpTo;

    /** The listed topics whose routes were refreshed since. */
    private final Map<String, TopicRoute> refreshed = new HashMap<>();

    TopicStates(long maxPackedBytes) {
        this.maxPackedBytes = maxPackedBytes;
    }

    /** Returns a tracked topic, or null. */
    TopicState tracked(String name) {
        return tracked.get(name);
    }

    /** Tracks a topic. A packed topic keeps its batches and its sequence number. */
    TopicState track(TopicRoute route) {
        TopicState topic = activate(route);
        active.remove(topic.name);
        tracked.put(topic.name, topic);
        topic.packed = false;
        topic.route(route);
        return topic;
    }

    /** Returns whether a new route belongs to a re-created topic whose predecessor has left sequence numbers. */
    boolean detectRecreation(TopicRoute route) {
        TopicState topic = tracked.getOrDefault(route.name(), active.get(route.name()));
        if (topic != null) {
            return topic.updateId(route.id());
        }
        int entry = packed.find(route.name());
        return entry != PackedTopics.NO_ENTRY
                && packed.sequence(entry) != 0
                && !packed.route(entry, route.name()).id().equals(route.id());
    }

    /** Forgets a tracked topic that has neither batches nor sequence numbers. */
    void evict(TopicState topic) {
        tracked.remove(topic.name);
        indexes.remove(topic.index);
        int entry = packed.find(topic.name);
        if (entry != PackedTopics.NO_ENTRY) {
            packed.fetchedS(entry, OBSOLETE);
        }
    }

    /** Adds or updates a packed topic that is not tracked. Returns its state if it is active, or else a handle. */
    TopicState pack(TopicRoute route, int nowS) {
        int entry = packed.put(route);
        packed.fetchedS(entry, nowS);
        if (entry < listedUpTo) {
            refreshed.put(route.name(), route);
        }
        TopicState topic = active.get(route.name());
        if (topic == null) {
            return new TopicState(TopicState.HANDLE, route);
        }
        topic.route(route);
        return topic;
    }

    /**
     * Returns a handle for a packed topic, or null.
     *
     * @param refresh receives the name, once, if the route has expired or is at least {@code maxAgeS} old
     */
    TopicState findPacked(String name, int nowS, long maxAgeS, Consumer<String> refresh) {
        int entry = packed.find(name);
        if (!hasRoute(entry)) {
            return null;
        }
        int fetchedS = packed.fetchedS(entry);
        if (Math.abs(nowS - fetchedS) >= maxAgeS || fetchedS < Math.min(nowS, validFromS)) {
            packed.fetchedS(entry, nowS);
            refresh.accept(name);
        }
        return new TopicState(TopicState.HANDLE, packed.route(entry, name));
    }

    /** Returns the one state to which a topic's records are appended. The route applies only if the topic is unknown. */
    TopicState activate(TopicRoute route) {
        String name = route.name();
        TopicState topic = tracked.getOrDefault(name, active.get(name));
        if (topic == null) {
            int entry = packed.find(name);
            topic = new TopicState(newIndex(), entry == PackedTopics.NO_ENTRY ? route : packed.route(entry, name));
            if (entry != PackedTopics.NO_ENTRY) {
                topic.sequences.set(0, packed.sequence(entry));
            }
            active.put(name, topic);
        }
        return topic;
    }

    /** Discards the state of an active topic that has no more batches. The object remains usable as a handle. */
    void deactivate(TopicState topic) {
        active.remove(topic.name);
        indexes.remove(topic.index);
        packed.sequence(packed.put(topic.route()), topic.sequences.get(0));
    }

    /** Avoids recent indexes too, because an open transaction remembers its partitions by index. */
    private int newIndex() {
        do {
            nextIndex = (nextIndex + 1) & Integer.MAX_VALUE;
        } while (!indexes.add(nextIndex));
        return nextIndex;
    }

    /** Returns the table with the packed topics added. */
    RoutingTable addPacked(RoutingTable table) {
        List<TopicRoute> added = new ArrayList<>(refreshed.values());
        refreshed.clear();
        listedUpTo = packed.forEachFrom(listedUpTo, added::add);
        added.removeIf(route -> !isPacked(route.name()));
        return listedUpTo == 0 ? table : listed.extend(table, added, this::isPacked);
    }

    boolean isPacked(String name) {
        return !tracked.containsKey(name) && hasRoute(packed.find(name));
    }

    private boolean hasRoute(int entry) {
        return entry != PackedTopics.NO_ENTRY && packed.fetchedS(entry) != OBSOLETE;
    }

    /** Causes the next send to each packed topic to refresh its route, but at most once per second. */
    void expirePacked(int nowS) {
        validFromS = nowS + 1L;
    }

    boolean isActive(String name) {
        return active.containsKey(name);
    }

    List<String> activeNames() {
        return List.copyOf(active.keySet());
    }

    boolean isFull() {
        return packed.bytes() > maxPackedBytes;
    }

    /** Returns whether the packed topics exceed their limit by half, which only a transaction can cause. */
    boolean isExhausted() {
        return packed.bytes() - maxPackedBytes > maxPackedBytes / 2;
    }

    /** Resets all partitions to sequence 0. Only then is it safe to forget the packed topics, if they exceed their limit. */
    void clearSequences() {
        tracked.values().forEach(topic -> topic.sequences.clear());
        active.values().forEach(topic -> topic.sequences.clear());
        if (isFull()) {
            packed = new PackedTopics();
            listed = new ExtendedRouting();
            listedUpTo = 0;
            refreshed.clear();
        } else {
            packed.clearSequences();
        }
    }
}
