package io.braid.client;

import io.braid.client.network.BrokerLink;
import io.braid.protocol.keys.KeyPlacementTag;
import java.time.Duration;
import java.util.Collection;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Sends Metadata requests and interprets their topic errors. Stateless. */
final class MetadataRequests {
    private static final int HIGHEST_VERSION = 12;
    private static final int FIRST_VERSION_WITH_AUTO_CREATION = 4;

    private MetadataRequests() {}

    static CompletableFuture<MetadataResponseData> send(
            BrokerLink link, Collection<String> topics, boolean autoCreate, Duration timeout) {
        short version = link.versions().version(ApiKeys.METADATA, HIGHEST_VERSION);
        MetadataRequestData request = new MetadataRequestData();
        topics.forEach(name -> request.topics().add(new MetadataRequestTopic().setName(name)));
        if (version >= FIRST_VERSION_WITH_AUTO_CREATION) {
            request.setAllowAutoTopicCreation(autoCreate);
        }
        if (version >= KeyPlacementTag.FIRST_VERSION) {
            KeyPlacementTag.request(request);
        }
        return link.send(ApiKeys.METADATA.id, version, request, timeout).thenApply(MetadataResponseData.class::cast);
    }

    /**
     * Returns the partition count from a single-topic response, or empty if the topic does not exist. Throws other
     * errors.
     */
    static OptionalInt partitionCount(MetadataResponseData response) {
        OptionalInt count = OptionalInt.empty();
        for (MetadataResponseTopic topic : response.topics()) {
            Errors error = Errors.forCode(topic.errorCode());
            if (error != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                error.maybeThrow();
                count = OptionalInt.of(topic.partitions().size());
            }
        }
        return count;
    }

    /** Fails the futures that are waiting for invalid or unauthorized topics. */
    static void failUnusableTopics(RoutingState state, MetadataResponseData response) {
        for (MetadataResponseTopic topic : response.topics()) {
            Errors error = Errors.forCode(topic.errorCode());
            if (error == Errors.TOPIC_AUTHORIZATION_FAILED || error == Errors.INVALID_TOPIC_EXCEPTION) {
                state.fail(topic.name(), error.exception(error.message() + " topic=" + topic.name()));
            }
        }
    }
}
