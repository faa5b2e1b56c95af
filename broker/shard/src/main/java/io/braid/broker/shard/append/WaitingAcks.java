package io.braid.broker.shard.append;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/** Responses that wait until the log is committed or durable up to an LSN. Owned by the shard thread. */
final class WaitingAcks {
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long earliestDeadlineMs = Long.MAX_VALUE;
    private int continuations; // The acks that are not responses.

    private record Waiting(long lsn, long deadlineMs, boolean isResponse, Consumer<Errors> ack) {}

    /**
     * Adds an acknowledgement. They complete in insertion order, so one with a lower LSN than its predecessor is delayed.
     *
     * @param isResponse see {@link AppendTask.Response}
     * @param ack receives NONE when the LSN is reached
     */
    void add(long lsn, long deadlineMs, boolean isResponse, Consumer<Errors> ack) {
        waiting.add(new Waiting(lsn, deadlineMs, isResponse, ack));
        continuations += isResponse ? 0 : 1;
        earliestDeadlineMs = Math.min(earliestDeadlineMs, deadlineMs);
    }

    void reached(long lsn) {
        while (!waiting.isEmpty() && waiting.peek().lsn() <= lsn) {
            complete(waiting.poll(), Errors.NONE);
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
                complete(one, error);
            } else {
                earliestDeadlineMs = Math.min(earliestDeadlineMs, one.deadlineMs());
            }
        }
    }

    void fail(Errors error) {
        Waiting one;
        while ((one = waiting.poll()) != null) {
            complete(one, error);
        }
        earliestDeadlineMs = Long.MAX_VALUE;
    }

    boolean hasOnlyResponses() {
        return continuations == 0;
    }

    private void complete(Waiting one, Errors error) {
        continuations -= one.isResponse() ? 0 : 1;
        one.ack().accept(error);
    }
}
