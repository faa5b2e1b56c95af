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
 * One request of a client on its way through a gateway: what of it is still to be asked, what was asked, and what was answered. Owned by its {@link
 * Lane}.
 *
 * @param <T> what the shell knows the request by
 */
final class Passage<T> {
    /** Where a request stands. */
    enum Stage {
        /** Nothing of it was sent. */
        QUEUED,
        /** All of it was sent once. */
        SENT,
        /** All that was sent is answered; something was refused, and waits for another leader. */
        HELD,
        /** What was held is sent again. */
        REPEATED,
        DONE
    }

    /** What was refused, and what the client gets if that is the last word. */
    private record Open(ApiMessage part, Optional<ApiMessage> refusal) {}

    /** What a broker was asked and has not answered. */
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
    private long seenVersion = -1; // of the map by which all flights go where they should
    Stage stage = Stage.QUEUED;
    /** Whether there is news since something was refused, so that it may be asked again. */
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

    /** It waits for a leader, or for a request that does. How long so far? */
    long waitsMs(long nowMs) {
        waitsSinceMs = waitsSinceMs == NEVER ? nowMs : waitsSinceMs;
        return nowMs - waitsSinceMs;
    }

    // ---- asking

    /** Divides what is open among the brokers that serve it; all of that is on its way from now on. */
    List<Flight> depart(ClusterMap map) {
        for (Open next : open) {
            routing.split(map, version, next.part()).forEach((broker, part) -> flights.add(new Flight(broker, part)));
        }
        open = new ArrayList<>(0);
        news = false;
        seenVersion = map.image().version();
        return List.copyOf(flights);
    }

    /** Takes what became of a part. */
    void take(ClusterMap map, ApiMessage part, Sorted answer) {
        int broker = land(part);
        answer.settled().ifPresent(settled::add);
        answer.again().ifPresent(again -> {
            open.add(new Open(again, answer.refusal()));
            news |= !routing.servedBy(broker, map, again);
        });
    }

    /** Who was asked this part. */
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
        throw new IllegalStateException("answered twice, or never asked: " + part);
    }

    boolean isOnItsWay() {
        return !flights.isEmpty();
    }

    /** Whether something of it is to be asked, for the first time or again. */
    boolean isOpen() {
        return !open.isEmpty();
    }

    // ---- its order among others

    /** Whether something is on its way to a broker that does not serve it now. */
    boolean isAstray(ClusterMap map) {
        long now = map.image().version();
        if (seenVersion != now && flights.stream().anyMatch(one -> !routing.servedBy(one.broker(), map, one.part()))) {
            return true;
        }
        seenVersion = now;
        return false;
    }

    /** What it has yet to change. */
    Set<Subject> toChange(ClusterMap map) {
        Set<Subject> subjects = new HashSet<>();
        open.forEach(one -> subjects.addAll(routing.changed(map, one.part())));
        return subjects;
    }

    /** Whether it may be changing one of these now. */
    boolean isChanging(ClusterMap map, Set<Subject> subjects) {
        return flights.stream().anyMatch(one -> !Collections.disjoint(routing.changed(map, one.part()), subjects));
    }

    /** Whether it is to change one of these, or may be doing so now. */
    boolean concerns(ClusterMap map, Set<Subject> subjects) {
        return isChanging(map, subjects) || !Collections.disjoint(toChange(map), subjects);
    }

    /** What it has changed, or tried to. */
    Set<Subject> hasChanged(ClusterMap map) {
        Set<Subject> subjects = new HashSet<>(routing.changed(map, body));
        subjects.removeAll(toChange(map));
        flights.forEach(one -> subjects.removeAll(routing.changed(map, one.part())));
        return subjects;
    }

    /** Gives up what would undo the effect of later requests, which have changed {@code overtaken}. */
    void giveUpWhatIsLate(ClusterMap map, Set<Subject> overtaken) {
        List<Open> left = new ArrayList<>(open.size());
        for (Open one : open) {
            Sorted sorted = routing.late(map, version, one.part(), overtaken);
            sorted.settled().ifPresent(settled::add);
            sorted.again().ifPresent(again -> left.add(new Open(again, one.refusal())));
        }
        open = left;
    }

    // ---- the end

    /** The answer, with refusals for what is open; empty where the client wants none. */
    Optional<ApiMessage> answer() {
        List<ApiMessage> answers = new ArrayList<>(settled);
        open.forEach(one -> one.refusal().ifPresent(answers::add));
        return answers.isEmpty() ? Optional.empty() : Optional.of(routing.join(version, answers));
    }
}
