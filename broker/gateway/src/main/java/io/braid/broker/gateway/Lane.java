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
 * The requests of one connection that a gateway passes on, in order.
 *
 * <p>They go out as they come, without waiting for each other's answers. One that is refused because a leader changes is held, and whatever was not
 * sent yet stays behind it: the client gets its answers in order, so none of that could be answered earlier. This keeps requests that change the same
 * partition, group or transaction from passing each other:
 *
 * <ul>
 *   <li>Nothing new is sent while an earlier request is held, is sent again, or is on its way to a broker that leads no longer.
 *   <li>What changes offsets, groups or transactions is sent when an earlier request that changes the same is answered.
 *   <li>Held requests are sent again one after the other, the oldest first, and only when nothing else that changes the same is on its way.
 *   <li>Where a later request has taken effect all the same, an earlier one is sent again only if brokers notice that it comes late. Else the
 *       client gets the refusal, and decides.
 * </ul>
 *
 * <p>Knows no clock and no network. Owned by the connection's event loop; calls may come from within those to the shell.
 *
 * @param <T> what the shell knows a request by
 */
final class Lane<T> {

    /** What the lane has done for it. */
    interface Shell<T> {
        ClusterMap map();

        /**
         * Sends a part to a broker, this one included; tells {@link #onAnswer}, {@link #onUnsent} or {@link #onLost}, perhaps before it returns. What
         * is sent to a broker arrives there in order, and what was lost arrives before anything that is sent later, or never.
         * When a broker refuses a part without a look, it refuses all that comes behind it too, until what is sent after this lane has heard so.
         */
        void send(Passage<T> passage, int broker, ApiMessage part);

        /** Answers the client; without an answer when it wanted none. */
        void answer(T request, Optional<ApiMessage> answer);

        /** Has {@link #onChange} called when the map has changed, or soon in any case. */
        void awaitChange();

        /** Counts a request that is held; false when there is no room, and then it is not counted. */
        boolean hold(long bytes);

        /** A request that was counted is held no longer. */
        void release(long bytes);
    }

    private final Shell<T> shell;
    private final long holdMs;
    /** As they came, up to 64 or so; the first one is not done. */
    private final List<Passage<T>> passages = new ArrayList<>();

    private boolean advancing;
    private boolean closed;

    /** @param holdMs how long a request may wait for a leader before its client gets a refusal */
    Lane(Shell<T> shell, long holdMs) {
        this.shell = shell;
        this.holdMs = holdMs;
    }

    /** Takes a request. */
    void onRequest(Passage<T> passage) {
        if (closed) {
            shell.answer(passage.request(), Optional.empty());
            return;
        }
        passages.add(passage);
        advance(passage.begunMs());
        if (passage.stage == Stage.QUEUED) { // the frames of a connection are bounded, so it is not counted as held
            passage.waitsMs(passage.begunMs());
        }
    }

    /** A broker has answered a part; {@code answer} is empty for a request that gets none. */
    void onAnswer(Passage<T> passage, ApiMessage part, Optional<ApiMessage> answer, long nowMs) {
        ClusterMap map = shell.map();
        Sorted sorted = answer.map(given -> passage.routing().from(passage.brokerOf(part), given))
                .map(given ->
                        passage.routing().sort(map, passage.version(), part, given, () -> isEarly(map, passage, part)))
                .orElse(new Sorted(Optional.empty(), Optional.empty(), Optional.empty()));
        take(map, passage, part, sorted, nowMs);
    }

    /** Whether an earlier request that changes the same as a part is not done with it. */
    private boolean isEarly(ClusterMap map, Passage<T> passage, ApiMessage part) {
        Set<Subject> subjects = passage.routing().changed(map, part);
        return passages.subList(0, passages.indexOf(passage)).stream()
                .anyMatch(earlier -> earlier.stage != Stage.DONE && earlier.concerns(map, subjects));
    }

    /** A part could not be sent, or was refused without having been looked at. */
    void onUnsent(Passage<T> passage, ApiMessage part, long nowMs) {
        take(shell.map(), passage, part, passage.routing().unsent(passage.version(), part), nowMs);
    }

    /** A part was sent, and its answer will not come. */
    void onLost(Passage<T> passage, ApiMessage part, long nowMs) {
        ClusterMap map = shell.map();
        take(map, passage, part, passage.routing().lost(map, passage.version(), part), nowMs);
    }

    /** The map has changed, or a moment has passed. */
    void onChange(long nowMs) {
        passages.forEach(passage -> passage.news = true);
        advance(nowMs);
    }

    /** The client is gone: nothing is held any more. */
    void onClosed() {
        closed = true;
        for (Passage<T> passage : List.copyOf(passages)) {
            if (passage.stage == Stage.HELD) {
                shell.release(passage.sizeBytes());
            }
            if (passage.stage == Stage.HELD || passage.stage == Stage.QUEUED) {
                passage.stage = Stage.DONE;
                shell.answer(passage.request(), Optional.empty());
            }
        }
    }

    /** Whether what waited for a connection to its broker may still go there: the client is there, and nothing earlier has come back. */
    boolean mayLeave(Passage<T> passage) {
        for (Passage<T> earlier : passages) {
            if (earlier == passage) {
                break;
            }
            if (earlier.stage != Stage.DONE && (earlier.isOpen() || earlier.stage == Stage.REPEATED)) {
                return false;
            }
        }
        return !closed;
    }

    // ---- what may go on

    private void advance(long nowMs) {
        if (advancing) {
            return; // called from within, and all is looked at again there
        }
        advancing = true;
        try {
            while (!closed && goOn(shell.map(), nowMs)) {
                // until all that is left waits
            }
        } finally {
            advancing = false;
        }
    }

    /** Does the next thing that can be done now; false when there is none. */
    private boolean goOn(ClusterMap map, long nowMs) {
        boolean astray = false;
        for (int i = 0; i < passages.size(); i++) {
            Passage<T> passage = passages.get(i);
            switch (passage.stage) {
                case QUEUED -> {
                    if (astray || mustWait(map, passage)) {
                        return false;
                    }
                    send(map, passage, Stage.SENT, nowMs);
                    return true;
                }
                case SENT -> {
                    if (passage.isOpen()) {
                        return false; // a part was refused, the others are not answered yet
                    }
                    astray |= passage.isAstray(map);
                }
                case HELD -> {
                    return repeat(map, i, astray, nowMs);
                }
                case REPEATED -> {
                    return false;
                }
                case DONE -> {
                    // and an earlier one is not
                }
            }
        }
        return false;
    }

    /** Whether it changes the same as one that is on its way, and brokers could not tell one from the other. */
    private boolean mustWait(ClusterMap map, Passage<T> queued) {
        if (queued.routing().followsAtOnce()) {
            return false;
        }
        Set<Subject> subjects = queued.toChange(map);
        return passages.stream().anyMatch(other -> other.isChanging(map, subjects));
    }

    private boolean repeat(ClusterMap map, int index, boolean astray, long nowMs) {
        Passage<T> held = passages.get(index);
        Set<Subject> subjects = held.toChange(map);
        boolean contended =
                astray || passages.stream().anyMatch(other -> other != held && other.isChanging(map, subjects));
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
        passages.subList(index + 1, passages.size()).forEach(later -> overtaken.addAll(later.hasChanged(map)));
        overtaken.retainAll(subjects);
        if (!overtaken.isEmpty()) {
            held.giveUpWhatIsLate(map, overtaken);
        }
        shell.release(held.sizeBytes());
        send(map, held, Stage.REPEATED, nowMs);
        return true;
    }

    // ---- one request

    private void send(ClusterMap map, Passage<T> passage, Stage stage, long nowMs) {
        passage.stage = stage;
        List<Flight> flights = passage.depart(map);
        for (Flight flight : flights) {
            if (flight.broker() == Routing.NOBODY) {
                onUnsent(passage, flight.part(), nowMs);
            } else {
                shell.send(passage, flight.broker(), flight.part());
            }
        }
        if (flights.isEmpty()) {
            finish(passage); // all that was left of it came too late
        }
    }

    private void take(ClusterMap map, Passage<T> passage, ApiMessage part, Sorted answer, long nowMs) {
        passage.take(map, part, answer);
        if (!passage.isOnItsWay()) {
            onAllAnswered(passage, nowMs);
        }
        advance(nowMs);
    }

    private void onAllAnswered(Passage<T> passage, long nowMs) {
        if (passage.isOpen() && !closed && passage.waitsMs(nowMs) < holdMs && shell.hold(passage.sizeBytes())) {
            passage.stage = Stage.HELD;
            shell.awaitChange();
        } else {
            finish(passage);
        }
    }

    private void finish(Passage<T> passage) {
        passage.stage = Stage.DONE;
        if (passages.get(0) == passage) {
            while (!passages.isEmpty() && passages.get(0).stage == Stage.DONE) {
                passages.remove(0);
            }
            passages.forEach(later -> later.news = true); // one that came too early does so no longer
        }
        shell.answer(passage.request(), passage.answer());
    }
}
