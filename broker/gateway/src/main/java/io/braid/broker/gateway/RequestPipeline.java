package io.braid.broker.gateway;

import io.braid.broker.gateway.ForwardedRequest.InFlightPart;
import io.braid.broker.gateway.ForwardedRequest.Stage;
import io.braid.broker.gateway.Routing.Classification;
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
 * a leader change is held, that is, kept for a retry, and all unsent requests queue after it. This delays no response,
 * because the client receives responses in order anyway. These rules prevent the reordering of requests that change the
 * same partition, group or transaction:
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
 * <p>Has no clock or network dependencies: all I/O goes through a {@link Shell}, which may call back reentrantly. Owned
 * by the connection's event loop.
 *
 * @param <T> the shell's handle for a request
 */
final class RequestPipeline<T> {

    /** The I/O operations that a pipeline needs. */
    interface Shell<T> {
        ClusterMap map();

        /**
         * Sends a part to a broker, which may be this one, and calls {@link #onResponse}, {@link #onUnsent} or
         * {@link #onLost}, possibly before returning. Parts reach a broker in order: a part that is reported as lost
         * never arrives after a later part. Once a broker rejects a part unprocessed, it also rejects every later part
         * that was sent before this pipeline learned of the rejection.
         */
        void send(ForwardedRequest<T> forwarded, int broker, ApiMessage part);

        /** Completes the client's request. The response is empty if the client expects none. */
        void respond(T request, Optional<ApiMessage> response);

        /** Schedules {@link #onChange} for when the map changes, or after a short timeout. */
        void awaitChange();

        /** Counts a request against the size limit for held requests, or returns false if there is no room. */
        boolean hold(long bytes);

        /** Releases a request that {@link #hold} accepted. */
        void release(long bytes);
    }

    private final Shell<T> shell;
    private final long holdMs;
    /** The requests in arrival order, at most about 64. The first is always unfinished. */
    private final List<ForwardedRequest<T>> requests = new ArrayList<>();

    private boolean advancing;
    private boolean closed;

    /** @param holdMs the time that a request may wait for a leader before its client gets an error */
    RequestPipeline(Shell<T> shell, long holdMs) {
        this.shell = shell;
        this.holdMs = holdMs;
    }

    /** Accepts a new request. */
    void onRequest(ForwardedRequest<T> forwarded) {
        if (closed) {
            shell.respond(forwarded.request, Optional.empty());
            return;
        }
        requests.add(forwarded);
        advance(forwarded.startMs);
        if (forwarded.stage == Stage.QUEUED) {
            // Start the wait clock. A queued request does not count against the size limit for held requests,
            // because the connection already limits its requests in flight.
            forwarded.waitedMs(forwarded.startMs);
        }
    }

    /** Processes a broker's response to a part. {@code response} is empty if the request has no response. */
    void onResponse(ForwardedRequest<T> forwarded, ApiMessage part, Optional<ApiMessage> response, long nowMs) {
        ClusterMap map = shell.map();
        Classification sorted = response.map(given -> forwarded.routing.from(forwarded.brokerOf(part), given))
                .map(given -> forwarded.routing.classify(
                        map, forwarded.version, part, given, () -> isEarly(map, forwarded, part)))
                .orElse(new Classification(Optional.empty(), Optional.empty(), Optional.empty()));
        onResult(map, forwarded, part, sorted, nowMs);
    }

    /** Returns whether an earlier request with one of the part's ordering keys is unfinished. */
    private boolean isEarly(ClusterMap map, ForwardedRequest<T> forwarded, ApiMessage part) {
        Set<OrderingKey> keys = forwarded.routing.orderingKeys(map, part);
        return requests.subList(0, requests.indexOf(forwarded)).stream()
                .anyMatch(earlier -> earlier.stage != Stage.DONE && earlier.hasUnfinishedKey(map, keys));
    }

    /** Processes a part that could not be sent or was rejected unprocessed. */
    void onUnsent(ForwardedRequest<T> forwarded, ApiMessage part, long nowMs) {
        onResult(shell.map(), forwarded, part, forwarded.routing.unsent(forwarded.version, part), nowMs);
    }

    /** Processes a part that was sent but whose response was lost. */
    void onLost(ForwardedRequest<T> forwarded, ApiMessage part, long nowMs) {
        ClusterMap map = shell.map();
        onResult(map, forwarded, part, forwarded.routing.lost(map, forwarded.version, part), nowMs);
    }

    /** Retries held requests after the map has changed or a backoff has elapsed. */
    void onChange(long nowMs) {
        requests.forEach(forwarded -> forwarded.retryReady = true);
        advance(nowMs);
    }

    /** Drops all queued and held requests because the client has disconnected. */
    void onClosed() {
        closed = true;
        for (ForwardedRequest<T> forwarded : List.copyOf(requests)) {
            if (forwarded.stage == Stage.HELD) {
                shell.release(forwarded.sizeBytes);
            }
            if (forwarded.stage == Stage.HELD || forwarded.stage == Stage.QUEUED) {
                forwarded.stage = Stage.DONE;
                shell.respond(forwarded.request, Optional.empty());
            }
        }
    }

    /**
     * Returns whether a part that waited for a connection may still be sent: the client is connected, and no earlier
     * request needs a retry.
     */
    boolean maySend(ForwardedRequest<T> forwarded) {
        for (ForwardedRequest<T> earlier : requests) {
            if (earlier == forwarded) {
                break;
            }
            if (earlier.stage != Stage.DONE && (earlier.hasUnsentParts() || earlier.stage == Stage.RETRYING)) {
                return false;
            }
        }
        return !closed;
    }

    private void advance(long nowMs) {
        if (advancing) {
            return; // a reentrant call; the outer loop rechecks everything
        }
        advancing = true;
        try {
            while (!closed && step(shell.map(), nowMs)) {
                // until all remaining requests must wait
            }
        } finally {
            advancing = false;
        }
    }

    /** Performs the next possible step, or returns false if there is none. */
    private boolean step(ClusterMap map, long nowMs) {
        boolean misrouted = false;
        for (int i = 0; i < requests.size(); i++) {
            ForwardedRequest<T> forwarded = requests.get(i);
            switch (forwarded.stage) {
                case QUEUED -> {
                    if (misrouted || mustWait(map, forwarded)) {
                        return false;
                    }
                    send(map, forwarded, Stage.SENT, nowMs);
                    return true;
                }
                case SENT -> {
                    if (forwarded.hasUnsentParts()) {
                        return false; // one part was rejected, and others are still in flight
                    }
                    misrouted |= forwarded.isMisrouted(map);
                }
                case HELD -> {
                    return retry(map, i, misrouted, nowMs);
                }
                case RETRYING -> {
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
    private boolean mustWait(ClusterMap map, ForwardedRequest<T> queued) {
        if (queued.routing.canPipeline()) {
            return false;
        }
        Set<OrderingKey> keys = queued.unsentKeys(map);
        return requests.stream().anyMatch(other -> other.hasInFlightKey(map, keys));
    }

    private boolean retry(ClusterMap map, int index, boolean misrouted, long nowMs) {
        ForwardedRequest<T> held = requests.get(index);
        Set<OrderingKey> keys = held.unsentKeys(map);
        boolean contended =
                misrouted || requests.stream().anyMatch(other -> other != held && other.hasInFlightKey(map, keys));
        if (contended && held.waitedMs(nowMs) >= holdMs) {
            shell.release(held.sizeBytes);
            finish(held);
            return true;
        }
        if (contended || !held.retryReady) {
            shell.awaitChange();
            return false;
        }
        Set<OrderingKey> overtaken = new HashSet<>();
        requests.subList(index + 1, requests.size()).forEach(later -> overtaken.addAll(later.completedKeys(map)));
        overtaken.retainAll(keys);
        if (!overtaken.isEmpty()) {
            held.failOvertaken(map, overtaken);
        }
        shell.release(held.sizeBytes);
        send(map, held, Stage.RETRYING, nowMs);
        return true;
    }

    private void send(ClusterMap map, ForwardedRequest<T> forwarded, Stage stage, long nowMs) {
        forwarded.stage = stage;
        List<InFlightPart> flights = forwarded.dispatch(map);
        for (InFlightPart flight : flights) {
            if (flight.broker() == Routing.NO_BROKER) {
                onUnsent(forwarded, flight.part(), nowMs);
            } else {
                shell.send(forwarded, flight.broker(), flight.part());
            }
        }
        if (flights.isEmpty()) {
            finish(forwarded); // later requests overtook all remaining parts, so these were failed
        }
    }

    private void onResult(
            ClusterMap map, ForwardedRequest<T> forwarded, ApiMessage part, Classification response, long nowMs) {
        forwarded.onResult(map, part, response);
        if (!forwarded.isInFlight()) {
            onAllPartsCompleted(forwarded, nowMs);
        }
        advance(nowMs);
    }

    private void onAllPartsCompleted(ForwardedRequest<T> forwarded, long nowMs) {
        if (forwarded.hasUnsentParts()
                && !closed
                && forwarded.waitedMs(nowMs) < holdMs
                && shell.hold(forwarded.sizeBytes)) {
            forwarded.stage = Stage.HELD;
            shell.awaitChange();
        } else {
            finish(forwarded);
        }
    }

    private void finish(ForwardedRequest<T> forwarded) {
        forwarded.stage = Stage.DONE;
        if (requests.get(0) == forwarded) {
            while (!requests.isEmpty() && requests.get(0).stage == Stage.DONE) {
                requests.remove(0);
            }
            // A request that was rejected as out of order may now succeed.
            requests.forEach(later -> later.retryReady = true);
        }
        shell.respond(forwarded.request, forwarded.response());
    }
}
