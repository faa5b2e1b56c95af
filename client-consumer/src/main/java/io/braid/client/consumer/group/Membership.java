package io.braid.client.consumer.group;

import io.braid.client.consumer.PartitionSet;
import io.braid.client.network.Backoff;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * The state machine of one member. This class decides when the member joins, stays and leaves, and a subclass
 * implements the group protocol.
 *
 * <p>It uses no thread, socket or clock: {@link #poll} returns the requests to send, and {@link #takeEvents} returns the
 * events to dispatch after each call. All times are in nanoseconds and come from the same clock. Owned by the member's
 * event loop.
 */
abstract class Membership {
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

    Membership(GroupConfig config, Backoff backoff, long nowNs) {
        this.config = config;
        this.backoff = backoff;
        this.aliveNs = nowNs;
        this.notBeforeNs = nowNs;
    }

    // ---- implemented by each protocol

    /** Returns the next request, if any. Report its outcome with {@link #onResponse} or {@link #onNoResponse}. */
    abstract Optional<MemberCall> poll(long nowNs);

    /** Returns the latest time at which to poll again, or {@code Long.MAX_VALUE} if there is none. */
    abstract long nextNs(long nowNs);

    abstract void onResponse(MemberCall call, ApiMessage response, long nowNs);

    /** Handles a lost connection or a timeout. The coordinator may or may not have processed the request. */
    abstract void onNoResponse(MemberCall call, long nowNs);

    /** Supplies the topics that were requested by name or id. Topics that are omitted do not currently exist. */
    abstract void onTopics(Collection<KnownTopic> topics, long nowNs);

    /** Supplies one topic that is in the routing table. It implies nothing about other topics. */
    abstract void onRoute(KnownTopic topic, long nowNs);

    /** Supplies the requested list of all topics. */
    abstract void onAllTopics(Collection<KnownTopic> topics, long nowNs);

    /**
     * Supplies the computed assignment of all members, or empty if the computation failed. Results of earlier rounds
     * are ignored.
     */
    abstract void onComputed(int round, Optional<Map<String, byte[]>> parts, long nowNs);

    /** Returns the identity to use for commits. */
    abstract MemberIdentity identity();

    /** Sets the number of matching topics from which the member accepts the slots of its pattern. */
    void acceptSlots(int threshold) {}

    /** Called when the member must join without owning any partitions. */
    abstract void onJoin(long nowNs);

    /** Called when the subscription of a joining or joined member has changed. */
    abstract void onSubscription(long nowNs);

    /** Called when a revocation has completed, unless it is part of leaving. */
    abstract void onRevocationComplete(long nowNs);

    /** Returns whether a leave request is needed, because the coordinator knows this member or soon may. */
    abstract boolean mustSendLeave();

    // ---- application calls

    /** Replaces the subscription. {@link Subscription#NONE} leaves the group until the next subscription. */
    final void subscribe(Subscription next, long nowNs) {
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

    /** Reports that the application is alive. */
    final void alive(long nowNs) {
        aliveNs = nowNs;
        if (phase == Phase.STALE) {
            join(nowNs);
        } else if (isLeaving() && afterLeave == Phase.STALE) {
            afterLeave = Phase.JOINING;
        }
    }

    /** Revokes all partitions and ends the membership permanently. */
    final void leave(long nowNs) {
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
        ownership.add(MemberEvents::left);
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
        KafkaException fatal = error.exception("group " + config.groupId() + ": " + text);
        ownership.add(to -> to.fail(fatal));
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

    /**
     * Completes a revocation, after which its partitions are neither processed nor committed. Obsolete revocations are
     * ignored.
     */
    final void onRevoked(int revocation, long nowNs) {
        if (!ownership.revoked(revocation)) {
            return;
        }
        if (phase == Phase.EMPTYING) {
            empty(afterLeave, nowNs);
        } else {
            onRevocationComplete(nowNs);
        }
    }

    /** Returns the events since the last call, in order. */
    final List<MemberEvent> takeEvents() {
        return ownership.takeEvents();
    }

    final MemberState state() {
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

    final PartitionSet owned() {
        return ownership.owned();
    }
}
