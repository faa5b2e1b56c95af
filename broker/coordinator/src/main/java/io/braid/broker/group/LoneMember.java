package io.braid.broker.group;

import io.braid.image.ClusterImage;
import java.util.List;

/**
 * Spares a lone member an assignment that takes it minutes. The "range" assignor of kafka-clients takes time by the square of
 * what the last member gets; to a lone member, which gets everything, every assignor gives the same. So it is told to use
 * "cooperative-sticky", where it has both, as it does by default. Stateless.
 */
final class LoneMember {
    /** Up to here nobody notices. */
    static final int MANY_PARTITIONS = 10_000;

    private static final String SLOW = "range";
    private static final String QUICK = "cooperative-sticky";

    private LoneMember() {}

    /** The protocol for a group, in place of the one that its members have voted for. */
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
