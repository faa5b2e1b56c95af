package io.braid.broker.shard.append;

import io.braid.broker.shard.component.ShardComponent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * Queues appends, in order, until the leader of the shard is known.
 *
 * <p>Some appends arrive before this broker learns that it leads: brokers learn of an election a few milliseconds
 * apart, and a producer that the former leader redirected is often faster. A second rejection would make the producer
 * back off, for 100 ms in the Java client. An in-sync follower therefore holds appends until it becomes leader, another
 * broker is elected, or {@link #MAX_WAIT_MS} has passed. The leader of the previous epoch does not hold them: clients
 * that still write to it have stale metadata and are redirected immediately.
 *
 * <p>A leader that is about to hand over leadership also holds appends, because they would not be replicated in time
 * and would be truncated.
 *
 * <p>Owned by the shard thread.
 */
final class HeldAppends extends ShardComponent<AppendHost> implements AppendStage {
    /** Matches the retry backoff of the Java client. */
    static final long MAX_WAIT_MS = 100;

    private record Held(AppendTask task, long untilMs) {}

    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private int followedEpoch = -1;
    private long quietUntilMs;

    HeldAppends(AppendHost host) {
        super(host);
    }

    /** Records that this broker led the previous epoch, so appends now come from stale clients and are not held. */
    void onLeadLost() {
        followedEpoch = replica.leaderEpoch();
    }

    /** Makes the leader hold appends until the given time. */
    void quiet(long untilMs) {
        quietUntilMs = untilMs;
    }

    @Override
    public boolean holds(AppendTask task, long nowMs) {
        if (replica.leads() ? isQuiet(nowMs) : isEarly()) {
            held.add(new Held(task, Math.min(task.deadlineMs(), nowMs + MAX_WAIT_MS)));
            return true;
        }
        return false;
    }

    /** Returns whether the leader is pausing appends, or still holds earlier ones, which must stay in order. */
    private boolean isQuiet(long nowMs) {
        return nowMs < quietUntilMs || !held.isEmpty();
    }

    private boolean isEarly() {
        return replica.electable() && replica.leaderEpoch() != followedEpoch;
    }

    /** Releases the held appends in arrival order, once this broker leads and accepts appends. */
    void release(long nowMs) {
        quietUntilMs = 0;
        List<Held> all = new ArrayList<>(held);
        held.clear();
        all.forEach(one -> host.appends().resumeAt(this, one.task(), nowMs));
    }

    /** Always reports NOT_LEADER_OR_FOLLOWER, because these appends wait for a leader and not for the log. */
    @Override
    public void rejectAll(Errors error) {
        quietUntilMs = 0;
        rejectUntil(Long.MAX_VALUE);
    }

    /** Releases or rejects the appends that have waited long enough. */
    @Override
    public void tick(long nowMs) {
        if (!replica.leads()) {
            rejectUntil(nowMs);
        } else if (nowMs >= quietUntilMs && !held.isEmpty()) {
            release(nowMs);
        }
    }

    private void rejectUntil(long nowMs) {
        while (!held.isEmpty() && held.peek().untilMs() <= nowMs) {
            held.remove().task().reject(replica, Errors.NOT_LEADER_OR_FOLLOWER, null);
        }
    }
}
