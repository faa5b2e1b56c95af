package io.braid.broker.group;

import io.braid.image.ClusterImage;
import java.util.List;

/**
 * Avoids a protocol whose assignment would take minutes to compute in a single-member group. The "range" assignor of
 * kafka-clients is quadratic in the number of partitions of the last member. Every assignor gives a sole member all
 * partitions, so the group uses "cooperative-sticky" instead if the member supports both, as it does by default.
 * Stateless.
 */
final class SingleMemberProtocol {
    /** The "range" assignor is fast enough up to this number of partitions. */
    static final int MANY_PARTITIONS = 10_000;

    private static final String SLOW = "range";
    private static final String QUICK = "cooperative-sticky";

    private SingleMemberProtocol() {}

    /** Returns the protocol to use, given the one that won the vote. */
    static String protocol(ClassicGroup group, String voted, ClusterImage image) {
        if (group.members().size() != 1 || !voted.equals(SLOW)) {
            return voted;
        }
        ClassicMember member = group.members().iterator().next();
        boolean wide = member.metadata(QUICK).isPresent()
                && SubscribedTopics.of(List.of(member), group.protocolType(), voted)
                                .partitions(image)
                        > MANY_PARTITIONS;
        return wide ? QUICK : voted;
    }
}
