package io.braid.client.consumer;

import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedForMessageFormatException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;

/** Classifies the failures of the requests for scans. Stateless. */
final class ScanErrors {
    /** The errors after which the group member updates its epoch or reports its partitions as lost. */
    private static final Set<Errors> OF_MEMBERSHIP = EnumSet.of(
            Errors.REBALANCE_IN_PROGRESS,
            Errors.STALE_MEMBER_EPOCH,
            Errors.ILLEGAL_GENERATION,
            Errors.UNKNOWN_MEMBER_ID,
            Errors.FENCED_MEMBER_EPOCH,
            Errors.FENCED_INSTANCE_ID,
            Errors.GROUP_ID_NOT_FOUND);

    private ScanErrors() {}

    static RuntimeException of(Errors error, ScannedTopic topic) {
        return error.exception("topic " + topic.assigned.name + ": " + error.message());
    }

    /** Returns whether the broker or the stored data does not support scans. */
    static boolean isUnsupported(RuntimeException reason) {
        return reason instanceof UnsupportedVersionException || reason instanceof UnsupportedForMessageFormatException;
    }

    /** Returns whether the consumer cannot recover by itself. */
    static boolean concernsApplication(RuntimeException reason) {
        return !(reason instanceof RetriableException)
                && !isUnsupported(reason)
                && !OF_MEMBERSHIP.contains(Errors.forException(reason));
    }
}
