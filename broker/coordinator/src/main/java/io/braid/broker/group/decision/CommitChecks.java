package io.braid.broker.group.decision;

import io.braid.broker.group.DecisionContext;
import io.braid.image.TopicImage;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/**
 * The checks that commits inside and outside transactions share.
 *
 * @param mayRead tests whether the caller may read a topic
 */
record CommitChecks(String groupId, String memberId, int epoch, Predicate<String> mayRead) {

    /** @param byId whether the request identifies the topic by id */
    Errors topicError(boolean byId, Optional<TopicImage> topic, String requestedName) {
        if (byId && topic.isEmpty()) {
            return Errors.UNKNOWN_TOPIC_ID;
        }
        if (!mayRead.test(byId ? topic.get().name() : requestedName)) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        return topic.isEmpty() ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NONE;
    }

    static Errors partitionError(TopicImage topic, int partition) {
        return partition >= 0 && partition < topic.partitionCount() ? Errors.NONE : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    /** Returns the group's error, unless the member has owned the partition since its stale epoch (KIP-1251). */
    Errors memberError(DecisionContext context, Errors groupError, TopicImage topic, int partition) {
        boolean outdated = groupError == Errors.STALE_MEMBER_EPOCH || groupError == Errors.ILLEGAL_GENERATION;
        boolean held = outdated
                && context.group(groupId)
                        .filter(group -> group.mayCommitSince(memberId, epoch, topic, partition))
                        .isPresent();
        return held ? Errors.NONE : groupError;
    }

    /** Returns the member id, or "" without an epoch, because the group has then not validated the id. */
    String validatedMember() {
        return epoch < 0 ? "" : memberId;
    }
}
