package io.braid.broker.group;

import io.braid.broker.coordinator.Footprint;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The persistent state of a classic group, written for each new generation and when a static member is replaced.
 *
 * @param protocolType for example "consumer"; "" if the group never had members
 * @param protocol the selected protocol, or "" if the group is empty
 * @param leader the leader's member id, or "" if the group is empty
 * @param changedMs the time of the change in epoch milliseconds; for an empty group, when it became empty
 * @param members the members in join order
 */
public record ClassicGroupChanged(
        String groupId,
        int generation,
        String protocolType,
        String protocol,
        String leader,
        long changedMs,
        List<Member> members)
        implements GroupRecord {
    public ClassicGroupChanged {
        Objects.requireNonNull(groupId);
        Objects.requireNonNull(protocolType);
        Objects.requireNonNull(protocol);
        Objects.requireNonNull(leader);
        members = List.copyOf(members);
    }

    private static final int MEMBER_BYTES = 80;

    /** Returns the record's estimated heap usage. The record can outlive the members that it describes. */
    long bytes() {
        long bytes = Footprint.of(protocolType) + Footprint.of(protocol);
        for (Member member : members) {
            bytes += MEMBER_BYTES
                    + Footprint.of(member.memberId())
                    + Footprint.of(member.instanceId())
                    + Footprint.of(member.clientId())
                    + member.metadata().length
                    + member.assignment().length;
        }
        return bytes;
    }

    /**
     * One member of the generation.
     *
     * @param instanceId "" for a dynamic member
     * @param metadata the member's metadata for the selected protocol; never modified
     * @param assignment the assignment from the leader; never modified
     */
    @SuppressWarnings("ArrayRecordComponent") // compared by content, never changed
    public record Member(
            String memberId,
            String instanceId,
            String clientId,
            String clientHost,
            int rebalanceTimeoutMs,
            int sessionTimeoutMs,
            byte[] metadata,
            byte[] assignment) {
        public Member {
            Objects.requireNonNull(memberId);
            Objects.requireNonNull(instanceId);
            Objects.requireNonNull(clientId);
            Objects.requireNonNull(clientHost);
            Objects.requireNonNull(metadata);
            Objects.requireNonNull(assignment);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Member that
                    && memberId.equals(that.memberId)
                    && instanceId.equals(that.instanceId)
                    && clientId.equals(that.clientId)
                    && clientHost.equals(that.clientHost)
                    && rebalanceTimeoutMs == that.rebalanceTimeoutMs
                    && sessionTimeoutMs == that.sessionTimeoutMs
                    && Arrays.equals(metadata, that.metadata)
                    && Arrays.equals(assignment, that.assignment);
        }

        @Override
        public int hashCode() {
            return memberId.hashCode();
        }
    }
}
