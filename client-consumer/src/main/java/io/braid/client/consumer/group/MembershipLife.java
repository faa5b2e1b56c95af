package io.braid.client.consumer.group;

import io.braid.client.consumer.PartitionSet;
import io.braid.client.network.Backoff;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * The lifecycle that both group protocols share: when a member joins, stays and leaves. Subclasses implement the
 * protocol. Owned by the member's event loop.
 */
abstract class MembershipLife implements Membership {
    /** The lifecycle phase, independent of any revocation in progress. */
    enum Phase {
        OUTSIDE,
        JOINING,
        MEMBER,
        /** The member is revoking its partitions before it leaves. */
        EMPTYING,
        LEAVING,
        STALE,
        ENDED
    }

    final GroupConfig config;
    final Ownership ownership = new Ownership();
    Subscription subscription = Subscription.NONE;

    private final Backoff backoff;
    private Phase phase = Phase.OUTSIDE;
    private Phase afterLeave = Phase.OUTSIDE;
    private long aliveNs;
    private long notBeforeNs;

    MembershipLife(GroupConfig config, Backoff backoff, long nowNs) {
        this.config = config;
        this.backoff = backoff;
        this.aliveNs = nowNs;
        this.notBeforeNs = nowNs;
    }

    // ---- protocol hooks

    /** Called when the member must join without owning any partitions. */
    abstract void onJoin(long nowNs);

    /** Called when the subscription of a joining or joined member has changed. */
    abstract void onSubscription(long nowNs);

    /** Called when a revocation has completed, unless it is part of leaving. */
    abstract void onRevocationComplete(long nowNs);

    /** Returns whether a leave request is needed, because the coordinator knows this member or soon may. */
    abstract boolean mustSendLeave();

    // ---- application calls

    @Override
    public final void subscribe(Subscription next, long nowNs) {
        if (next.equals(subscription)) {
            return;
        }
        subscription = next;
        if (next.isEmpty()) {
            if (active()) {
                empty(Phase.OUTSIDE, nowNs);
            } else if (afterLeave == Phase.JOINING) {
                afterLeave = Phase.OUTSIDE;
            }
        } else if (phase == Phase.OUTSIDE) {
            join(nowNs);
        } else if (isLeaving() && afterLeave == Phase.OUTSIDE) {
            afterLeave = Phase.JOINING;
        } else if (active()) {
            onSubscription(nowNs);
        }
    }

    @Override
    public final void alive(long nowNs) {
        aliveNs = nowNs;
        if (phase == Phase.STALE) {
            join(nowNs);
        } else if (isLeaving() && afterLeave == Phase.STALE) {
            afterLeave = Phase.JOINING;
        }
    }

    @Override
    public final void leave(long nowNs) {
        if (active()) {
            empty(Phase.ENDED, nowNs);
        } else if (isLeaving()) {
            afterLeave = Phase.ENDED;
        } else if (phase != Phase.ENDED) {
            end();
        }
    }

    // ---- joining and leaving

    final Phase phase() {
        return phase;
    }

    /** Returns whether the member is in the group or joining it, so that the poll interval is enforced. */
    final boolean active() {
        return phase == Phase.JOINING || phase == Phase.MEMBER;
    }

    final boolean isLeaving() {
        return phase == Phase.EMPTYING || phase == Phase.LEAVING;
    }

    final void join(long nowNs) {
        phase = subscription.isEmpty() ? Phase.OUTSIDE : Phase.JOINING;
        afterLeave = Phase.OUTSIDE;
        if (phase == Phase.JOINING) {
            onJoin(nowNs);
        }
    }

    final void joined() {
        phase = Phase.MEMBER;
    }

    /** Rejoins while keeping the owned partitions. */
    final void rejoin() {
        phase = Phase.JOINING;
    }

    /** Revokes all partitions and then leaves. */
    private void empty(Phase then, long nowNs) {
        afterLeave = then;
        phase = Phase.EMPTYING;
        if (ownership.revoking()) {
            return; // continues when the revocation completes
        }
        if (ownership.owned().isEmpty()) {
            beginLeave(nowNs);
        } else {
            ownership.revoke(ownership.owned());
        }
    }

    private void beginLeave(long nowNs) {
        phase = Phase.LEAVING;
        boolean silently = afterLeave == Phase.ENDED
                && !config.leaveOnClose()
                && config.instanceId().isEmpty();
        if (silently || !mustSendLeave()) {
            onLeft(nowNs);
        }
    }

    /** Called when the member has finished leaving. */
    final void onLeft(long nowNs) {
        if (afterLeave == Phase.ENDED) {
            end();
        } else if (afterLeave == Phase.JOINING) {
            join(nowNs);
        } else {
            phase = afterLeave;
        }
    }

    private void end() {
        phase = Phase.ENDED;
        ownership.lose();
        ownership.add(new MemberEvent.Left());
    }

    /**
     * Handles removal by the coordinator. Other members may already own the partitions, so the member loses them and
     * either rejoins or finishes leaving.
     */
    final void onRemoved(long nowNs) {
        ownership.lose();
        if (isLeaving()) {
            phase = Phase.LEAVING;
            onLeft(nowNs);
        } else {
            join(nowNs);
        }
    }

    final void fail(Errors error, String message) {
        ownership.lose();
        phase = Phase.ENDED;
        String text = message == null || message.isEmpty() ? error.message() : message;
        ownership.add(new MemberEvent.Fail(error.exception("group " + config.groupId() + ": " + text)));
    }

    /** Leaves the group if the application has exceeded the poll interval. The member rejoins on the next poll. */
    final void checkAlive(long nowNs) {
        if (active() && nowNs - staleNs() >= 0) {
            ownership.lose();
            afterLeave = Phase.STALE;
            beginLeave(nowNs);
        }
    }

    /** Returns the time at which the poll interval expires. */
    final long staleNs() {
        return aliveNs + config.maxPollInterval().toNanos();
    }

    final void pause(long nowNs) {
        notBeforeNs = nowNs + backoff.nextNs();
    }

    final void resetBackoff(long nowNs) {
        backoff.reset();
        notBeforeNs = nowNs;
    }

    /** Returns the time at which the backoff ends. */
    final long notBeforeNs() {
        return notBeforeNs;
    }

    final boolean paused(long nowNs) {
        return nowNs - notBeforeNs < 0;
    }

    // ---- revocation and state

    @Override
    public final void onRevoked(int revocation, long nowNs) {
        if (!ownership.revoked(revocation)) {
            return;
        }
        if (phase == Phase.EMPTYING) {
            empty(afterLeave, nowNs);
        } else {
            onRevocationComplete(nowNs);
        }
    }

    @Override
    public final List<MemberEvent> takeEvents() {
        return ownership.takeEvents();
    }

    @Override
    public final MemberState state() {
        return switch (phase) {
            case OUTSIDE -> MemberState.OUTSIDE;
            case JOINING -> ownership.revoking() ? MemberState.REVOKING : MemberState.JOINING;
            case MEMBER -> ownership.revoking() ? MemberState.REVOKING : MemberState.STABLE;
            case EMPTYING -> MemberState.REVOKING;
            case LEAVING -> MemberState.LEAVING;
            case STALE -> MemberState.STALE;
            case ENDED -> MemberState.ENDED;
        };
    }

    @Override
    public final PartitionSet owned() {
        return ownership.owned();
    }
}
