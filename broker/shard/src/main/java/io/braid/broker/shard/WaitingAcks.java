package io.braid.broker.shard;

import java.util.ArrayDeque;
import java.util.Iterator;
import org.apache.kafka.common.protocol.Errors;

/** Responses that wait until the log is committed or durable up to an LSN. Owned by the shard thread. */
final class WaitingAcks {
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long earliestDeadlineMs = Long.MAX_VALUE;
    private int continuations; // The acks that are not responses.

    /** A pending response. */
    interface Ack {
        /** Called when the LSN is reached. */
        void reached();

        void failed(Errors error);

        /** See {@link AppendTask.Response}. */
        default boolean isResponse() {
            return false;
        }
    }

    private record Waiting(long lsn, long deadlineMs, Ack ack) {}

    /**
     * Adds a response. Responses complete in insertion order, so one with a lower LSN than its predecessor is delayed.
     */
    void add(long lsn, long deadlineMs, Ack ack) {
        waiting.add(new Waiting(lsn, deadlineMs, ack));
        continuations += ack.isResponse() ? 0 : 1;
        earliestDeadlineMs = Math.min(earliestDeadlineMs, deadlineMs);
    }

    void reached(long lsn) {
        while (!waiting.isEmpty() && waiting.peek().lsn() <= lsn) {
            removed(waiting.poll()).reached();
        }
    }

    /** Fails the responses whose deadlines have passed. */
    void expire(long nowMs) {
        if (nowMs >= earliestDeadlineMs) {
            failExpired(nowMs, Errors.REQUEST_TIMED_OUT);
        }
    }

    /** Fails all responses that have a deadline. */
    void giveUp(Errors error) {
        failExpired(Long.MAX_VALUE - 1, error);
    }

    private void failExpired(long nowMs, Errors error) {
        earliestDeadlineMs = Long.MAX_VALUE;
        for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
            Waiting one = all.next();
            if (one.deadlineMs() <= nowMs) {
                all.remove();
                removed(one).failed(error);
            } else {
                earliestDeadlineMs = Math.min(earliestDeadlineMs, one.deadlineMs());
            }
        }
    }

    void fail(Errors error) {
        Waiting one;
        while ((one = waiting.poll()) != null) {
            removed(one).failed(error);
        }
        earliestDeadlineMs = Long.MAX_VALUE;
    }

    boolean hasOnlyResponses() {
        return continuations == 0;
    }

    private Ack removed(Waiting one) {
        continuations -= one.ack().isResponse() ? 0 : 1;
        return one.ack();
    }
}
