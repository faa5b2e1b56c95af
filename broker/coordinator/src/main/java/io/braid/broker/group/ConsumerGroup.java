package io.braid.broker.group;

import io.braid.broker.group.record.ConsumerGroupRecord;
import io.braid.protocol.scan.RangeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * A group whose assignment the broker computes: a consumer, streams or share group. Requests of
 * the classic protocol go to the {@code classic} methods, because a consumer group may contain classic members during
 * an online upgrade.
 */
public non-sealed interface ConsumerGroup extends Group {
    /** Applies one of the group's records. This is the only way to change persistent state. */
    void apply(ConsumerGroupRecord<?> record);

    /** Returns whether the last applied record deleted the group, so that the state can discard it. */
    boolean isDeleted();

    default JoinGroupResponseData classicJoin(DecisionContext context, JoinGroupRequestData request, RequestInfo from) {
        return ClassicResponses.joinFailed(request.memberId(), Errors.INCONSISTENT_GROUP_PROTOCOL);
    }

    default SyncGroupResponseData classicSync(DecisionContext context, SyncGroupRequestData request) {
        return new SyncGroupResponseData().setErrorCode(Errors.UNKNOWN_MEMBER_ID.code());
    }

    default Errors classicHeartbeat(DecisionContext context, HeartbeatRequestData request) {
        return Errors.UNKNOWN_MEMBER_ID;
    }

    /**
     * Removes a member of either protocol for a LeaveGroup request, which may come from an administrator. Returns the
     * error code.
     */
    default Errors classicLeave(DecisionContext context, MemberIdentity member) {
        return Errors.UNKNOWN_MEMBER_ID;
    }

    /** Returns whether the member has owned all the partitions since an epoch. Partitions pending revocation count. */
    boolean ownsSince(String memberId, int memberEpoch, Uuid topicId, RangeSet partitions);
}
