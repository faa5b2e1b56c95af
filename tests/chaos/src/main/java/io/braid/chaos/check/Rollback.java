package io.braid.chaos.check;

import io.braid.chaos.history.Op;
import io.braid.chaos.history.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Rewrites the history of a destroyed cluster into the history of the restored one, so that all ordinary checks span
 * the restore. Operations that completed before the backup started must survive, writes that started after it ended
 * must not, and the others may. A history without a restore passes unchanged.
 */
public final class Rollback implements Consumer<Op> {
    private static final String REASON = "after the restore point";

    private final Consumer<Op> next;
    private final Map<Integer, Long> restoredEnds = new HashMap<>();

    /** Null once the restore has passed, or if there is none. */
    private Op.Event point;

    /** @param restore all events of {@link Op#RESTORE}, in order */
    public Rollback(List<Op.Event> restore, Consumer<Op> next) {
        this.next = next;
        for (Op.Event event : restore) {
            if (event.kind().equals("point")) {
                point = event;
            } else if (event.kind().equals("partition") && event.string("topic").equals(point.string("topic"))) {
                restoredEnds.put(event.partition(), event.number("o"));
            }
        }
    }

    @Override
    public void accept(Op op) {
        if (op.equals(point)) {
            point = null;
        }
        if (point == null || op.atMs() < point.number("s")) {
            next.accept(op);
        } else if (op instanceof Op.Send send) {
            rollBack(send);
        } else if (op instanceof Op.Poll poll) {
            rollBack(poll);
        } else if (op instanceof Op.Commit commit) {
            next.accept(new Op.Commit(
                    commit.atMs(),
                    commit.process(),
                    commit.group(),
                    commit.partition(),
                    commit.offset(),
                    Outcome.INFO));
        } else if (op instanceof Op.Transaction ended) {
            next.accept(new Op.Transaction(
                    ended.atMs(),
                    ended.sentMs(),
                    ended.process(),
                    ended.value(),
                    ended.partitions(),
                    outcome(ended.outcome(), ended.sentMs()),
                    REASON));
        } else {
            next.accept(op);
        }
    }

    /** Keeps an acknowledgment below the restored end offset, because a restored partition must have no gaps. */
    private void rollBack(Op.Send send) {
        Outcome outcome = outcome(send.outcome(), send.sentMs());
        if (outcome == Outcome.INFO && send.offset() >= 0 && send.offset() < end(send.partition())) {
            next.accept(send);
        } else {
            next.accept(new Op.Send(
                    send.atMs(), send.sentMs(), send.process(), send.partition(), send.value(), outcome, -1, REASON));
        }
    }

    private void rollBack(Op.Poll poll) {
        int kept = (int) Math.min(poll.values().size(), end(poll.partition()) - poll.offset());
        if (kept > 0) {
            next.accept(new Op.Poll(
                    poll.atMs(),
                    poll.process(),
                    poll.poll(),
                    poll.partition(),
                    poll.offset(),
                    poll.values().subList(0, kept)));
        }
    }

    private Outcome outcome(Outcome original, long sentMs) {
        return original == Outcome.FAIL || sentMs > point.number("done") ? Outcome.FAIL : Outcome.INFO;
    }

    private long end(int partition) {
        return restoredEnds.getOrDefault(partition, 0L);
    }
}
