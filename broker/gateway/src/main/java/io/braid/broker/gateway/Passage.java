package io.braid.broker.gateway;

import io.braid.broker.gateway.Routing.Sorted;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * One client request in a gateway, with its unsent, in-flight and completed parts. Owned by its {@link Lane}.
 *
 * @param <T> the shell's handle for the request
 */
final class Passage<T> {
    /** The progress of a request. */
    enum Stage {
        /** No part has been sent. */
        QUEUED,
        /** All parts have been sent once. */
        SENT,
        /** No part is in flight, and a rejected part waits for a new leader. */
        HELD,
        /** The held parts are being retried. */
        REPEATED,
        DONE
    }

    /** A part to send, and the response that the client gets if it is never retried. */
    private record Open(ApiMessage part, Optional<ApiMessage> refusal) {}

    /** A part in flight to a broker. */
    record Flight(int broker, ApiMessage part) {}

    private static final long NEVER = Long.MIN_VALUE;

    private final T request;
    private final Routing routing;
    private final short version;
    private final ApiMessage body;
    private final long sizeBytes;
    private final long begunMs;
    private final List<ApiMessage> settled = new ArrayList<>(1);
    private final List<Flight> flights = new ArrayList<>(1);
    private List<Open> open;
    private long waitsSinceMs = NEVER;
    private long seenVersion = -1; // the last map version in which all in-flight parts had the right target
    Stage stage = Stage.QUEUED;
    /** Whether something has changed since a part was rejected, so that a retry may succeed. */
    boolean news;

    Passage(T request, Routing routing, short version, ApiMessage body, long sizeBytes, long nowMs) {
        this.request = request;
        this.routing = routing;
        this.version = version;
        this.body = body;
        this.sizeBytes = sizeBytes;
        this.begunMs = nowMs;
        this.open = List.of(new Open(body, Optional.empty()));
    }

    T request() {
        return request;
    }

    Routing routing() {
        return routing;
    }

    short version() {
        return version;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    long begunMs() {
        return begunMs;
    }

    /**
     * Returns how long the request has waited for a leader or for an earlier request. The first call starts the clock.
     */
    long waitsMs(long nowMs) {
        waitsSinceMs = waitsSinceMs == NEVER ? nowMs : waitsSinceMs;
        return nowMs - waitsSinceMs;
    }

    // ---- sending

    /** Splits the unsent parts by broker and marks them as in flight. */
    List<Flight> depart(ClusterMap map) {
        for (Open next : open) {
            routing.split(map, version, next.part()).forEach((broker, part) -> flights.add(new Flight(broker, part)));
        }
        open = new ArrayList<>(0);
        news = false;
        seenVersion = map.image().version();
        return List.copyOf(flights);
    }

    /** Records the result of a part. */
    void take(ClusterMap map, ApiMessage part, Sorted answer) {
        int broker = land(part);
        answer.settled().ifPresent(settled::add);
        answer.again().ifPresent(retry -> {
            open.add(new Open(retry, answer.refusal()));
            news |= !routing.servedBy(broker, map, retry);
        });
    }

    /** Returns the broker to which a part was sent. */
    int brokerOf(ApiMessage part) {
        return flights.stream()
                .filter(one -> one.part() == part)
                .mapToInt(Flight::broker)
                .findFirst()
                .orElse(Routing.NOBODY);
    }

    private int land(ApiMessage part) {
        for (Iterator<Flight> all = flights.iterator(); all.hasNext(); ) {
            Flight next = all.next();
            if (next.part() == part) {
                all.remove();
                return next.broker();
            }
        }
        throw new IllegalStateException("duplicate or unexpected response for " + part);
    }

    boolean isOnItsWay() {
        return !flights.isEmpty();
    }

    /** Returns whether any part still has to be sent or retried. */
    boolean isOpen() {
        return !open.isEmpty();
    }

    // ---- ordering

    /** Returns whether a part is in flight to a broker that no longer serves it. */
    boolean isAstray(ClusterMap map) {
        long now = map.image().version();
        if (seenVersion != now && flights.stream().anyMatch(one -> !routing.servedBy(one.broker(), map, one.part()))) {
            return true;
        }
        seenVersion = now;
        return false;
    }

    /** Returns the ordering keys of the unsent parts. */
    Set<Subject> toChange(ClusterMap map) {
        Set<Subject> keys = new HashSet<>();
        open.forEach(one -> keys.addAll(routing.changed(map, one.part())));
        return keys;
    }

    /** Returns whether an in-flight part has one of these keys. */
    boolean isChanging(ClusterMap map, Set<Subject> keys) {
        return flights.stream().anyMatch(one -> !Collections.disjoint(routing.changed(map, one.part()), keys));
    }

    /** Returns whether an unsent or in-flight part has one of these keys. */
    boolean concerns(ClusterMap map, Set<Subject> keys) {
        return isChanging(map, keys) || !Collections.disjoint(toChange(map), keys);
    }

    /** Returns the ordering keys of the completed parts, whether or not they succeeded. */
    Set<Subject> hasChanged(ClusterMap map) {
        Set<Subject> keys = new HashSet<>(routing.changed(map, body));
        keys.removeAll(toChange(map));
        flights.forEach(one -> keys.removeAll(routing.changed(map, one.part())));
        return keys;
    }

    /** Fails the parts that would undo later requests, which have changed the keys in {@code overtaken}. */
    void giveUpWhatIsLate(ClusterMap map, Set<Subject> overtaken) {
        List<Open> left = new ArrayList<>(open.size());
        for (Open one : open) {
            Sorted sorted = routing.late(map, version, one.part(), overtaken);
            sorted.settled().ifPresent(settled::add);
            sorted.again().ifPresent(retry -> left.add(new Open(retry, one.refusal())));
        }
        open = left;
    }

    // ---- completion

    /** Returns the merged response, with errors for the unsent parts, or empty if the client expects none. */
    Optional<ApiMessage> answer() {
        List<ApiMessage> answers = new ArrayList<>(settled);
        open.forEach(one -> one.refusal().ifPresent(answers::add));
        return answers.isEmpty() ? Optional.empty() : Optional.of(routing.join(version, answers));
    }
}
