package io.braid.client.consumer.group;

import io.braid.client.network.ApiVersionRanges;
import io.braid.client.network.Backoff;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Chooses the group protocol. Unless one is configured, it uses the consumer protocol, and falls back to the classic
 * protocol if the coordinator rejects the consumer protocol or does not support it. Owned by the event loop.
 */
final class ProtocolChoice {
    private final GroupConfig config;
    private final Supplier<Backoff> backoffs;
    private final Duration topicsAge;
    private GroupProtocol wanted;

    /** @param topicsAge how often a classic member checks for new topics and partitions */
    ProtocolChoice(GroupConfig config, Supplier<Backoff> backoffs, Duration topicsAge) {
        this.config = config;
        this.backoffs = backoffs;
        this.topicsAge = topicsAge;
        this.wanted = config.protocol();
    }

    /**
     * Creates a membership that has not yet joined.
     *
     * @param versions the versions that the coordinator supports
     * @throws UnsupportedVersionException if the coordinator does not support the configured protocol
     */
    Membership begin(ApiVersionRanges versions, Subscription subscription, long nowNs) {
        boolean spoken = versions.speaks(ApiKeys.CONSUMER_GROUP_HEARTBEAT.id);
        boolean suits = spoken
                && (subscription.expression().isEmpty()
                        || versions.version(ApiKeys.CONSUMER_GROUP_HEARTBEAT, ServerAssignedMembership.HIGHEST_VERSION)
                                >= ServerAssignedMembership.FIRST_VERSION_WITH_EXPRESSIONS);
        if (wanted == GroupProtocol.CONSUMER && !suits) {
            throw new UnsupportedVersionException("the coordinator does not support the consumer protocol"
                    + (spoken ? " with regular expressions" : ""));
        }
        return suits && wanted != GroupProtocol.CLASSIC
                ? new ServerAssignedMembership(config, Uuid.randomUuid().toString(), backoffs.get(), nowNs)
                : new ClassicMembership(config, backoffs.get(), topicsAge.toNanos(), nowNs);
    }

    /**
     * Returns whether the coordinator rejected the consumer protocol, in general or for this group, and the classic
     * protocol may be tried.
     */
    boolean mayFallBack(Membership failed, KafkaException reason) {
        boolean rejected = reason instanceof UnsupportedVersionException || reason instanceof GroupIdNotFoundException;
        return rejected && failed instanceof ServerAssignedMembership && wanted == GroupProtocol.AUTO;
    }

    /** Makes the next membership use the classic protocol. */
    void fallBack() {
        wanted = GroupProtocol.CLASSIC;
    }
}
