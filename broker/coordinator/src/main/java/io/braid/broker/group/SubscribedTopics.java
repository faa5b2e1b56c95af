package io.braid.broker.group;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.DuplicateKeys;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;

/** The topics to which the members of a generation subscribe, according to their metadata. Immutable. */
final class SubscribedTopics {
    static final SubscribedTopics NONE = new SubscribedTopics(Optional.of(Set.of()));

    /** Used when the metadata is not a consumer subscription, so that any topic might be in use. */
    private static final SubscribedTopics UNKNOWN = new SubscribedTopics(Optional.empty());

    /** The estimated heap usage of a name in the set, excluding its characters. */
    private static final int NAME_BYTES = 88;

    private final Optional<Set<String>> names;
    private final long bytes;

    private SubscribedTopics(Optional<Set<String>> names) {
        this.names = names;
        this.bytes = names.orElse(Set.of()).stream()
                .mapToLong(name -> NAME_BYTES + name.length())
                .sum();
    }

    /** Estimates the heap usage of the topic names in a member's metadata, without parsing them. */
    static long estimate(byte[] metadata) {
        int header = Short.BYTES + Integer.BYTES; // the version and the number of topics
        if (metadata.length < header) {
            return 0;
        }
        int count = ByteBuffer.wrap(metadata).getInt(Short.BYTES);
        boolean plausible = count >= 0 && count <= (metadata.length - header) / Short.BYTES;
        return plausible ? (long) count * NAME_BYTES : 0;
    }

    long bytes() {
        return bytes;
    }

    static SubscribedTopics of(ClassicGroup group) {
        return of(group.members(), group.protocolType(), group.protocol());
    }

    /** @param protocol the protocol whose metadata holds the subscriptions */
    static SubscribedTopics of(Collection<ClassicMember> members, String protocolType, String protocol) {
        if (members.isEmpty()) {
            return NONE;
        }
        if (!protocolType.equals(ClassicGroup.CONSUMER)) {
            return UNKNOWN;
        }
        Set<String> names = new HashSet<>();
        try {
            for (ClassicMember member : members) {
                byte[] metadata = member.metadata(protocol).orElse(ClassicMember.EMPTY_BYTES);
                names.addAll(ConsumerProtocol.deserializeSubscription(DuplicateKeys.checkedSubscription(metadata))
                        .topics());
            }
        } catch (RuntimeException e) {
            return UNKNOWN; // the metadata is opaque, so it need not be a valid subscription
        }
        return new SubscribedTopics(Optional.of(names));
    }

    Set<String> names() {
        return names.orElse(Set.of());
    }

    boolean contains(String topic) {
        return names.map(known -> known.contains(topic)).orElse(true);
    }

    /** Returns the total partition count of the subscribed topics that exist. */
    long partitions(ClusterImage image) {
        long count = 0;
        for (String name : names.orElse(Set.of())) {
            count += image.topic(name).map(TopicImage::partitionCount).orElse(0);
        }
        return count;
    }
}
