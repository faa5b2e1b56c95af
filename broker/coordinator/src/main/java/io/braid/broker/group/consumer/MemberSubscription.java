package io.braid.broker.group.consumer;

import io.braid.broker.group.ClassicMember;
import io.braid.broker.group.RequestInfo;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The metadata and subscription that a member has sent. Immutable.
 *
 * @param instanceId "" for a dynamic member
 * @param rackId "" if not set
 * @param rebalanceTimeoutMs the time that the member may take to revoke partitions
 * @param topics the sorted topic names, without duplicates
 * @param regex "" if not set
 * @param assignor the requested assignor, or ""
 * @param classic the JoinGroup data of a classic member; empty for a consumer protocol member
 */
public record MemberSubscription(
        String instanceId,
        String rackId,
        String clientId,
        String clientHost,
        int rebalanceTimeoutMs,
        List<String> topics,
        String regex,
        String assignor,
        Optional<Classic> classic) {

    public static final MemberSubscription NONE =
            new MemberSubscription("", "", "", "", 0, List.of(), "", "", Optional.empty());

    public MemberSubscription {
        Objects.requireNonNull(instanceId);
        Objects.requireNonNull(rackId);
        Objects.requireNonNull(clientId);
        Objects.requireNonNull(clientHost);
        topics = List.copyOf(topics);
        Objects.requireNonNull(regex);
        Objects.requireNonNull(assignor);
        Objects.requireNonNull(classic);
    }

    /** Returns whether both subscribe to the same topic names and regular expression. */
    boolean sameTopics(MemberSubscription other) {
        return topics.equals(other.topics) && regex.equals(other.regex);
    }

    /**
     * Merges the fields that a heartbeat sets into this subscription. Returns the same object if nothing changes. An omitted
     * field is null or negative.
     */
    public MemberSubscription merge(
            RequestInfo from,
            String newInstanceId,
            String newRackId,
            int newTimeoutMs,
            List<String> newTopics,
            String newRegex,
            String newAssignor) {
        MemberSubscription merged = new MemberSubscription(
                Objects.requireNonNullElse(newInstanceId, instanceId),
                Objects.requireNonNullElse(newRackId, rackId),
                from.clientId(),
                from.clientHost(),
                newTimeoutMs < 0 ? rebalanceTimeoutMs : newTimeoutMs,
                newTopics == null ? topics : List.copyOf(new TreeSet<>(newTopics)),
                Objects.requireNonNullElse(newRegex, regex),
                Objects.requireNonNullElse(newAssignor, assignor),
                Optional.empty());
        return merged.equals(this) ? this : merged;
    }

    /**
     * The additional metadata of a classic protocol member.
     *
     * @param protocols its assignors in order of preference, each with its encoded subscription
     */
    public record Classic(int sessionTimeoutMs, List<ClassicMember.Protocol> protocols) {
        public Classic {
            protocols = List.copyOf(protocols);
        }
    }
}
