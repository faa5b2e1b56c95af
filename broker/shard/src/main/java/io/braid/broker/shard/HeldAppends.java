package io.braid.broker.shard;

import io.braid.broker.shard.replica.ShardReplica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * Holds appends back, in order, until it is clear who leads the shard.
 *
 * <p>Some arrive before this broker knows that it leads: brokers learn of an election some milliseconds apart, and a producer that the
 * former leader redirected is often faster. If it were refused again, it would back off, a Java client for 100 ms. So an in-sync follower
 * holds its appends until it leads, another broker is elected, or the news should have arrived. The leader of the previous epoch does not:
 * clients that still write to it have stale metadata, and are redirected at once.
 *
 * <p>Others arrive at a leader that is about to hand the shard over: what it appended now would not be replicated in time, and be truncated.
 *
 * <p>Owned by the shard thread.
 */
final class HeldAppends {
    /** As long as the pause of a Java client that is sent away. */
    static final long MAX_WAIT_MS = 100;

    private record Held(AppendTask task, long untilMs) {}

    private final ShardReplica replica;
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private int followedEpoch = -1;
    private long quietUntilMs;

    HeldAppends(ShardReplica replica) {
        this.replica = replica;
    }

    /** This broker led until now: in the present epoch nobody comes early. */
    void onLeadLost() {
        followedEpoch = replica.leaderEpoch();
    }

    /** A leader takes no appends until then. */
    void quiet(long untilMs) {
        quietUntilMs = untilMs;
    }

    /** Keeps the task if it has to wait; false when it is to be dealt with now. */
    boolean keep(AppendTask task, long nowMs) {
        if (replica.leads() ? isQuiet(nowMs) : isEarly()) {
            held.add(new Held(task, Math.min(task.deadlineMs(), nowMs + MAX_WAIT_MS)));
            return true;
        }
        return false;
    }

    /** Also while some are held that came before: they go first. */
    private boolean isQuiet(long nowMs) {
        return nowMs < quietUntilMs || !held.isEmpty();
    }

    private boolean isEarly() {
        return replica.electable() && replica.leaderEpoch() != followedEpoch;
    }

    /** This broker leads and takes appends: what waited goes on, in the order in which it came. */
    void release(Consumer<AppendTask> stage) {
        quietUntilMs = 0;
        List<Held> all = new ArrayList<>(held);
        held.clear();
        all.forEach(one -> stage.accept(one.task()));
    }

    /** Sends all away. */
    void refuse() {
        quietUntilMs = 0;
        refuseUntil(Long.MAX_VALUE);
    }

    /** Time passes: who waited long enough goes on, or is sent away. */
    void tick(long nowMs, Consumer<AppendTask> stage) {
        if (!replica.leads()) {
            refuseUntil(nowMs);
        } else if (nowMs >= quietUntilMs && !held.isEmpty()) {
            release(stage);
        }
    }

    private void refuseUntil(long nowMs) {
        while (!held.isEmpty() && held.peek().untilMs() <= nowMs) {
            AppendTask task = held.remove().task();
            task.appends().forEach(append -> replica.refuse(append, Errors.NOT_LEADER_OR_FOLLOWER, null));
            task.onDone().run();
        }
    }
}
