package io.braid.broker.gateway;

import io.braid.broker.gateway.Passage.Flight;
import io.braid.broker.gateway.Passage.Stage;
import io.braid.broker.gateway.Routing.Sorted;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Forwards the requests of one connection in order.
 *
 * <p>Requests are pipelined: each is sent without waiting for earlier responses. A request that is rejected because of
 * a leader change is held, and all unsent requests queue after it. The client receives responses in order, so this
 * delays none of them. These rules prevent the reordering of requests that change the same partition, group or
 * transaction:
 *
 * <ul>
 * <li>No new request is sent while an earlier one is held, is being retried, or is in flight to a former leader.
 * <li>A request that changes offsets, groups or transactions waits for the responses to earlier requests with the
 *     same ordering key.
 * <li>Held requests are retried one at a time, oldest first, and only while no other request with the same key is
 *     in flight.
 * <li>If a later request has taken effect anyway, an earlier one is retried only if brokers can detect that it is
 *     late. Otherwise the client receives the error and decides.
 * </ul>
 *
 * <p>Has no clock or network dependencies. Owned by the connection's event loop; the shell may call back reentrantly.
 *
 * @param <T> the shell's handle for a request
 */
final class Lane<T> {

    /** The I/O that a lane needs. */
    interface Shell<T> {
        ClusterMap map();

        /**
         * Sends a part to a broker, which may be this one, and calls {@link #onAnswer}, {@link #onUnsent} or
         * {@link #onLost}, possibly before returning. Parts reach a broker in order, and a lost part arrives before any
         * later one or never. After a broker rejects a part unprocessed, it rejects all later ones until those sent
         * after this lane learned of the rejection.
         */
        void send(Passage<T> forwarded, int broker, ApiMessage part);

        /** Completes the client's request. The response is empty if the client expects none. */
        void answer(T request, Optional<ApiMessage> answer);

        /** Schedules {@link #onChange} for when the map changes, or after a short timeout. */
        void awaitChange();

        /** Accounts for a held request, or returns false if there is no room. */
        boolean hold(long bytes);

        /** Releases a request that {@link #hold} accepted. */
        void release(long bytes);
    }

    private final Shell<T> shell;
    private final long holdMs;
    /** In arrival order, up to about 64; the first is never done. */
    private final List<Passage<T>> requests = new ArrayList<>();

    private boolean advancing;
    private boolean closed;

    /** @param holdMs the time that a request may wait for a leader before its client gets an error */
    Lane(Shell<T> shell, long holdMs) {
        this.shell = shell;
        this.holdMs = holdMs;
    }

    /** Accepts a new request. */
    void onRequest(Passage<T> forwarded) {
        if (closed) {
            shell.answer(forwarded.request(), Optional.empty());
            return;
        }
        requests.add(forwarded);
        advance(forwarded.begunMs());
        if (forwarded.stage == Stage.QUEUED) { // not counted as held, because a connection's frames are already bounded
            forwarded.waitsMs(forwarded.begunMs());
        }
    }

    /** Processes a broker's response to a part. {@code answer} is empty if the request has no response. */
    void onAnswer(Passage<T> forwarded, ApiMessage part, Optional<ApiMessage> answer, long nowMs) {
        ClusterMap map = shell.map();
        Sorted sorted = answer.map(given -> forwarded.routing().from(forwarded.brokerOf(part), given))
                .map(given -> forwarded
                        .routing()
                        .sort(map, forwarded.version(), part, given, () -> isEarly(map, forwarded, part)))
                .orElse(new Sorted(Optional.empty(), Optional.empty(), Optional.empty()));
        take(map, forwarded, part, sorted, nowMs);
    }

    /** Returns whether an earlier request with one of the part's ordering keys is unfinished. */
    private boolean isEarly(ClusterMap map, Passage<T> forwarded, ApiMessage part) {
        Set<Subject> keys = forwarded.routing().changed(map, part);
        return requests.subList(0, requests.indexOf(forwarded)).stream()
                .anyMatch(earlier -> earlier.stage != Stage.DONE && earlier.concerns(map, keys));
    }

    /** Processes a part that could not be sent or was rejected unprocessed. */
    void onUnsent(Passage<T> forwarded, ApiMessage part, long nowMs) {
        take(shell.map(), forwarded, part, forwarded.routing().unsent(forwarded.version(), part), nowMs);
    }

    /** Processes a part that was sent but whose response was lost. */
    void onLost(Passage<T> forwarded, ApiMessage part, long nowMs) {
        ClusterMap map = shell.map();
        take(map, forwarded, part, forwarded.routing().lost(map, forwarded.version(), part), nowMs);
    }

    /** Retries held requests after the map has changed or a backoff has elapsed. */
    void onChange(long nowMs) {
        requests.forEach(forwarded -> forwarded.news = true);
        advance(nowMs);
    }

    /** Drops all queued and held requests because the client has disconnected. */
    void onClosed() {
        closed = true;
        for (Passage<T> forwarded : List.copyOf(requests)) {
            if (forwarded.stage == Stage.HELD) {
                shell.release(forwarded.sizeBytes());
            }
            if (forwarded.stage == Stage.HELD || forwarded.stage == Stage.QUEUED) {
                forwarded.stage = Stage.DONE;
                shell.answer(forwarded.request(), Optional.empty());
            }
        }
    }

    /**
     * Returns whether a part that waited for a connection may still be sent: the client is connected, and no earlier
     * request needs a retry.
     */
    boolean mayLeave(Passage<T> forwarded) {
        for (Passage<T> earlier : requests) {
            if (earlier == forwarded) {
                break;
            }
            if (earlier.stage != Stage.DONE && (earlier.isOpen() || earlier.stage == Stage.REPEATED)) {
                return false;
            }
        }
        return !closed;
    }

    // ---- scheduling

    private void advance(long nowMs) {
        if (advancing) {
            return; // a reentrant call; the outer loop rechecks everything
        }
        advancing = true;
        try {
            while (!closed && goOn(shell.map(), nowMs)) {
                // until all remaining requests must wait
            }
        } finally {
            advancing = false;
        }
    }

    /** Performs the next possible step, or returns false if there is none. */
    private boolean goOn(ClusterMap map, long nowMs) {
        boolean misrouted = false;
        for (int i = 0; i < requests.size(); i++) {
            Passage<T> forwarded = requests.get(i);
            switch (forwarded.stage) {
                case QUEUED -> {
                    if (misrouted || mustWait(map, forwarded)) {
                        return false;
                    }
                    send(map, forwarded, Stage.SENT, nowMs);
                    return true;
                }
                case SENT -> {
                    if (forwarded.isOpen()) {
                        return false; // one part was rejected, and others are still in flight
                    }
                    misrouted |= forwarded.isAstray(map);
                }
                case HELD -> {
                    return repeat(map, i, misrouted, nowMs);
                }
                case REPEATED -> {
                    return false;
                }
                case DONE -> {
                    // an earlier request is still unfinished
                }
            }
        }
        return false;
    }

    /**
     * Returns whether a request in flight has one of the same ordering keys, and brokers could not detect a reordering.
     */
    private boolean mustWait(ClusterMap map, Passage<T> queued) {
        if (queued.routing().followsAtOnce()) {
            return false;
        }
        Set<Subject> keys = queued.toChange(map);
        return requests.stream().anyMatch(other -> other.isChanging(map, keys));
    }

    private boolean repeat(ClusterMap map, int index, boolean misrouted, long nowMs) {
        Passage<T> held = requests.get(index);
        Set<Subject> keys = held.toChange(map);
        boolean contended =
                misrouted || requests.stream().anyMatch(other -> other != held && other.isChanging(map, keys));
        if (contended && held.waitsMs(nowMs) >= holdMs) {
            shell.release(held.sizeBytes());
            finish(held);
            return true;
        }
        if (contended || !held.news) {
            shell.awaitChange();
            return false;
        }
        Set<Subject> overtaken = new HashSet<>();
        requests.subList(index + 1, requests.size()).forEach(later -> overtaken.addAll(later.hasChanged(map)));
        overtaken.retainAll(keys);
        if (!overtaken.isEmpty()) {
            held.giveUpWhatIsLate(map, overtaken);
        }
        shell.release(held.sizeBytes());
        send(map, held, Stage.REPEATED, nowMs);
        return true;
    }

    // ---- one request

    private void send(ClusterMap map, Passage<T> forwarded, Stage stage, long nowMs) {
        forwarded.stage = stage;
        List<Flight> flights = forwarded.depart(map);
        for (Flight flight : flights) {
            if (flight.broker() == Routing.NOBODY) {
                onUnsent(forwarded, flight.part(), nowMs);
            } else {
                shell.send(forwarded, flight.broker(), flight.part());
            }
        }
        if (flights.isEmpty()) {
            finish(forwarded); // all remaining parts were overtaken and given up
        }
    }

    private void take(ClusterMap map, Passage<T> forwarded, ApiMessage part, Sorted answer, long nowMs) {
        forwarded.take(map, part, answer);
        if (!forwarded.isOnItsWay()) {
            onAllAnswered(forwarded, nowMs);
        }
        advance(nowMs);
    }

    private void onAllAnswered(Passage<T> forwarded, long nowMs) {
        if (forwarded.isOpen() && !closed && forwarded.waitsMs(nowMs) < holdMs && shell.hold(forwarded.sizeBytes())) {
            forwarded.stage = Stage.HELD;
            shell.awaitChange();
        } else {
            finish(forwarded);
        }
    }

    private void finish(Passage<T> forwarded) {
        forwarded.stage = Stage.DONE;
        if (requests.get(0) == forwarded) {
            while (!requests.isEmpty() && requests.get(0).stage == Stage.DONE) {
                requests.remove(0);
            }
            requests.forEach(later -> later.news = true); // a request that was rejected as out of order may now succeed
        }
        shell.answer(forwarded.request(), forwarded.answer());
    }
}
