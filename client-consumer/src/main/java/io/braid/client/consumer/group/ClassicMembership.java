package io.braid.client.consumer.group;

import io.braid.client.consumer.PartitionSet;
import io.braid.client.network.Backoff;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.SchemaException;

/**
 * A member of the classic protocol. All members send JoinGroup, the leader computes the assignment, and each member
 * gets its share with SyncGroup. Heartbeat responses announce the next rebalance. If all assignors are cooperative, a
 * member keeps the partitions that do not move, and a second rebalance assigns the revoked ones (KIP-429). Otherwise it
 * revokes everything before joining. Static members (KIP-345) do not send LeaveGroup. Topics are identified by name
 * only.
 */
final class ClassicMembership extends Membership {
    private static final int NO_GENERATION = -1;

    /** The next step of a joining member. */
    private enum Step {
        /** The topics that match the pattern are not yet known. */
        LOOK,
        JOIN,
        /** The leader is waiting for the metadata of the group's topics, and then for the computed assignment. */
        ASSIGN,
        SYNC
    }

    private final ClassicAssignment assignment;
    private final ClassicRequests requests;
    private final ClassicGroupTopics topics;

    private Step step = Step.JOIN;
    private String memberId = "";
    private int generation = NO_GENERATION;
    private String protocol = "";
    private Optional<MemberCall> inFlight = Optional.empty();
    private long nextHeartbeatNs;
    private boolean rejoinAfterRevocation; // rejoin as soon as no revocation is in progress
    private PartitionSet target = PartitionSet.EMPTY;
    private int rounds; // the number of joins completed

    private List<JoinGroupResponseMember> members = List.of(); // leader only
    private List<SyncGroupRequestAssignment> assigned = List.of(); // leader only
    private boolean computing; // leader only: the computation of this round's assignment has started

    /** @param topicsAgeNs how often to check for matching topics and, as the leader, for new partitions */
    ClassicMembership(GroupConfig config, Backoff backoff, long topicsAgeNs, long nowNs) {
        super(config, backoff, nowNs);
        this.assignment = new ClassicAssignment(config);
        this.requests = new ClassicRequests(config, assignment);
        this.topics = new ClassicGroupTopics(topicsAgeNs, nowNs);
    }

    // ---- joining and leaving

    @Override
    void onJoin(long nowNs) {
        generation = NO_GENERATION;
        assignment.forget();
        topics.follow();
        topics.subscribe(subscription, nowNs);
        inFlight = Optional.empty();
        rejoinAfterRevocation = false;
        step = Step.LOOK;
        beginIfReady();
    }

    @Override
    void onSubscription(long nowNs) {
        topics.subscribe(subscription, nowNs);
        if (phase() == Phase.MEMBER && !ownership.revoking()) {
            startRound();
        } else if (step == Step.LOOK || (step == Step.JOIN && inFlight.isEmpty())) {
            step = Step.LOOK;
            beginIfReady();
        } else {
            rejoinAfterRevocation = true; // finish this round with the old subscription, then rejoin
        }
    }

    /** Rejoins with the owned partitions. */
    private void startRound() {
        rejoinAfterRevocation = false;
        rejoin();
        step = Step.LOOK;
        beginIfReady();
    }

    private void beginIfReady() {
        if (topics.ready()) {
            step = Step.JOIN;
            prepare();
        }
    }

    /**
     * Revokes the partitions that must not be owned while joining: all of them, or only unsubscribed ones if
     * cooperative.
     */
    private void prepare() {
        PartitionSet owned = ownership.owned();
        PartitionSet surplus = assignment.cooperative() ? owned.minus(of(topics.topics(), owned)) : owned;
        if (!ownership.revoking() && !surplus.isEmpty()) {
            ownership.revoke(surplus);
        }
    }

    private static PartitionSet of(Set<String> topics, PartitionSet partitions) {
        PartitionSet.Builder some = PartitionSet.builder();
        partitions.forEachRange((topic, from, to) -> {
            if (topics.contains(topic.name())) {
                some.add(topic.name(), topic.id(), from, to);
            }
        });
        return some.build();
    }

    @Override
    boolean mustSendLeave() {
        boolean inGroup = !memberId.isEmpty() && config.instanceId().isEmpty();
        inFlight = Optional.empty(); // ignore the response to any outstanding request
        generation = NO_GENERATION;
        return inGroup;
    }

    // ---- requests

    @Override
    Optional<MemberCall> poll(long nowNs) {
        checkAlive(nowNs);
        if (active()) {
            topics.dueLookups(nowNs).forEach(ownership::add);
        }
        if (inFlight.isPresent() || paused(nowNs)) {
            return Optional.empty();
        }
        inFlight = switch (phase()) {
            case JOINING -> joinCall(nowNs);
            case MEMBER, EMPTYING -> heartbeatCall(nowNs);
            case LEAVING -> Optional.of(requests.leave(memberId));
            case OUTSIDE, STALE, ENDED -> Optional.empty();
        };
        return inFlight;
    }

    private Optional<MemberCall> joinCall(long nowNs) {
        if (ownership.revoking()) {
            return heartbeatCall(nowNs);
        }
        return switch (step) {
            case JOIN -> Optional.of(requests.join(memberId, generation, topics.topics(), ownership.owned()));
            case SYNC -> Optional.of(requests.sync(memberId, generation, protocol, assigned));
            case ASSIGN -> heartbeatCall(nowNs);
            case LOOK -> Optional.empty();
        };
    }

    private Optional<MemberCall> heartbeatCall(long nowNs) {
        if (generation == NO_GENERATION || nowNs - nextHeartbeatNs < 0) {
            return Optional.empty();
        }
        nextHeartbeatNs = nowNs + config.heartbeatInterval().toNanos();
        return Optional.of(requests.heartbeat(memberId, generation));
    }

    @Override
    long nextNs(long nowNs) {
        long nextNs = active() ? Math.min(staleNs(), topics.nextNs()) : Long.MAX_VALUE;
        if (inFlight.isPresent()) {
            return nextNs;
        }
        boolean waits = phase() == Phase.JOINING && step == Step.LOOK;
        boolean assigns = phase() == Phase.JOINING && step == Step.ASSIGN;
        boolean beats = phase() == Phase.MEMBER || phase() == Phase.EMPTYING || assigns || ownership.revoking();
        if (beats) {
            boolean inGroup = generation != NO_GENERATION;
            return inGroup ? Math.min(nextNs, Math.max(nextHeartbeatNs, notBeforeNs())) : nextNs;
        }
        boolean asks = (phase() == Phase.JOINING && !waits) || phase() == Phase.LEAVING;
        return asks ? Math.min(nextNs, Math.max(nowNs, notBeforeNs())) : nextNs;
    }

    // ---- responses

    @Override
    void onNoResponse(MemberCall call, long nowNs) {
        if (!isCurrent(call)) {
            return;
        }
        inFlight = Optional.empty();
        pause(nowNs);
        if (call.key() == ApiKeys.SYNC_GROUP) {
            startRound();
        } else if (call.key() == ApiKeys.HEARTBEAT) {
            nextHeartbeatNs = nowNs;
        }
    }

    /** Returns whether this is the awaited request. A leaving member ignores responses to earlier requests. */
    private boolean isCurrent(MemberCall call) {
        return inFlight.filter(call::equals).isPresent();
    }

    @Override
    void onResponse(MemberCall call, ApiMessage response, long nowNs) {
        if (!isCurrent(call)) {
            return;
        }
        inFlight = Optional.empty();
        switch (call.key()) {
            case JOIN_GROUP -> onJoinResponse((JoinGroupResponseData) response, nowNs);
            case SYNC_GROUP -> onSyncResponse((SyncGroupResponseData) response, nowNs);
            case HEARTBEAT -> {
                Errors error = Errors.forCode(((HeartbeatResponseData) response).errorCode());
                if (error == Errors.NONE) {
                    resetBackoff(nowNs);
                } else {
                    onError(call.key(), error, nowNs);
                }
            }
            default -> {
                memberId = "";
                onLeft(nowNs); // the member has left regardless of any error
            }
        }
    }

    private void onJoinResponse(JoinGroupResponseData response, long nowNs) {
        Errors error = Errors.forCode(response.errorCode());
        if (error == Errors.MEMBER_ID_REQUIRED) {
            memberId = response.memberId();
        } else if (error != Errors.NONE) {
            onError(ApiKeys.JOIN_GROUP, error, nowNs);
        } else if (phase() == Phase.JOINING) {
            resetBackoff(nowNs);
            rounds++;
            memberId = response.memberId();
            generation = response.generationId();
            protocol = response.protocolName();
            nextHeartbeatNs = nowNs + config.heartbeatInterval().toNanos();
            assigned = List.of();
            members = response.members();
            computing = false;
            if (response.leader().equals(memberId)) {
                // With skipAssignment, the coordinator already has an assignment, but the leader must still monitor
                // the topics.
                step = response.skipAssignment() ? Step.SYNC : Step.ASSIGN;
                ownership.add(topics.lead(ClassicAssignment.topics(members), nowNs));
            } else {
                step = Step.SYNC;
                topics.follow();
            }
        } else { // the member is leaving and has already revoked its partitions
            memberId = response.memberId();
            generation = response.generationId();
        }
    }

    private void onSyncResponse(SyncGroupResponseData response, long nowNs) {
        Errors error = Errors.forCode(response.errorCode());
        if (error != Errors.NONE) {
            onError(ApiKeys.SYNC_GROUP, error, nowNs);
            return;
        }
        resetBackoff(nowNs);
        if (phase() != Phase.JOINING) {
            return; // the member is leaving
        }
        try {
            target = PartitionSet.of(assignment.accept(protocol, response.assignment(), identity()));
        } catch (SchemaException e) {
            fail(Errors.INCONSISTENT_GROUP_PROTOCOL, "cannot parse the leader's assignment: " + e.getMessage());
            return;
        }
        joined();
        PartitionSet surplus = ownership.owned().minus(target);
        if (surplus.isEmpty()) {
            take();
        } else {
            rejoinAfterRevocation = true;
            ownership.revoke(surplus);
        }
    }

    private void take() {
        ownership.assign(target.minus(ownership.owned()));
        if (rejoinAfterRevocation) {
            startRound();
        }
    }

    @Override
    void onRevocationComplete(long nowNs) {
        if (phase() == Phase.MEMBER) {
            take();
        } else if (rejoinAfterRevocation) {
            startRound();
        } else if (step == Step.JOIN) {
            prepare();
        }
    }

    private void onError(ApiKeys requested, Errors error, long nowNs) {
        switch (error) {
            case REBALANCE_IN_PROGRESS -> onRebalance(requested, nowNs);
            case UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION -> {
                if (error == Errors.UNKNOWN_MEMBER_ID) {
                    memberId = "";
                }
                onRemoved(nowNs);
                pause(nowNs);
            }
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE -> {
                ownership.add(MemberEvents::coordinatorMoved);
                tryAgain(requested, nowNs);
            }
            default -> {
                if (error.exception() instanceof RetriableException) {
                    tryAgain(requested, nowNs);
                } else {
                    fail(error, error.message());
                }
            }
        }
    }

    private void tryAgain(ApiKeys requested, long nowNs) {
        pause(nowNs);
        if (requested == ApiKeys.SYNC_GROUP && phase() == Phase.JOINING) {
            startRound();
        } else if (requested == ApiKeys.HEARTBEAT) {
            nextHeartbeatNs = nowNs;
        }
    }

    private void onRebalance(ApiKeys requested, long nowNs) {
        if (!active()) {
            return; // the member is leaving
        }
        if (requested == ApiKeys.JOIN_GROUP) {
            pause(nowNs);
        } else if (ownership.revoking()) {
            rejoinAfterRevocation = true;
        } else {
            startRound();
        }
    }

    // ---- topics

    @Override
    void onAllTopics(Collection<KnownTopic> found, long nowNs) {
        boolean changed = topics.onAll(found);
        if (phase() == Phase.JOINING && step == Step.LOOK) {
            beginIfReady();
        } else if (changed && active()) {
            wantRound();
        }
    }

    @Override
    void onRoute(KnownTopic topic, long nowNs) {
        topics.onRoute(topic, nowNs);
    }

    @Override
    void onTopics(Collection<KnownTopic> found, long nowNs) {
        boolean changed = topics.onLed(found);
        if (phase() == Phase.JOINING && step == Step.ASSIGN && !computing) {
            computing = true;
            Map<String, KnownTopic> known = new TreeMap<>();
            found.forEach(topic -> known.put(topic.name(), topic));
            int round = rounds;
            Supplier<Map<String, byte[]>> computation = assignment.computation(protocol, members, known);
            ownership.add(to -> to.compute(round, computation));
        } else if (changed && active()) {
            wantRound();
        }
    }

    @Override
    void onComputed(int round, Optional<Map<String, byte[]>> parts, long nowNs) {
        if (phase() != Phase.JOINING || step != Step.ASSIGN || round != rounds) {
            return;
        }
        if (parts.isEmpty()) {
            fail(Errors.INCONSISTENT_GROUP_PROTOCOL, "cannot parse a member's subscription");
            return;
        }
        assigned = new ArrayList<>();
        parts.get()
                .forEach((member, bytes) -> assigned.add(
                        new SyncGroupRequestAssignment().setMemberId(member).setAssignment(bytes)));
        step = Step.SYNC;
    }

    private void wantRound() {
        if (phase() == Phase.MEMBER && !ownership.revoking()) {
            startRound();
        } else {
            rejoinAfterRevocation = true;
        }
    }

    @Override
    MemberIdentity identity() {
        return generation == NO_GENERATION ? MemberIdentity.NONE : new MemberIdentity(memberId, generation);
    }
}
