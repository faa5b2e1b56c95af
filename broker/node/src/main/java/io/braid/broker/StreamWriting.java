package io.braid.broker;

import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.TopicDefaultKeys;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.key.TransactionKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.data.DataService;
import io.braid.broker.gateway.Gateway;
import io.braid.broker.gateway.InternalRequests;
import io.braid.broker.handler.InternalTopicCreator;
import io.braid.broker.handler.ProducerIds;
import io.braid.broker.shard.StreamExpiry;
import io.braid.broker.writer.SharedWriter;
import io.braid.broker.writer.StreamStore;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.records.CommandId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** Wires a node's shared writer and its stream store together. */
record StreamWriting(SharedWriter writer, StreamStore store) {
    private static final int CLAIM_PARTITIONS = 16;

    /** The time by which the record of a claim outlasts its producer, which expires only periodically. */
    private static final long CLAIM_MARGIN_MS = 3_600_000;

    static StreamWriting of(BrokerContext node, Gateway gateway, InternalRequests requests, DataService data) {
        long expirationMs = node.values().get(NodeKeys.PRODUCER_ID_EXPIRATION_MS);
        long retentionMs = Math.min(expirationMs, Long.MAX_VALUE - CLAIM_MARGIN_MS) + CLAIM_MARGIN_MS;
        InternalTopicCreator claims = new InternalTopicCreator(
                CommandId.CLAIMS_TOPIC,
                CLAIM_PARTITIONS,
                node.values().get(TransactionKeys.TOPIC_REPLICATION_FACTOR),
                Map.of("cleanup.policy", "delete", "retention.ms", Long.toString(retentionMs)),
                node.internalPools(),
                node.metadata());
        SharedWriter writer = new SharedWriter(
                requests,
                data,
                node.metadata()::image,
                new ProducerIds(node.id(), node.metadata())::next,
                claims::ensure,
                node.pools().topicReaders());
        StreamStore store = new StreamStore(
                writer, node.metadata(), node.authorizer(), node.pools().topicReaders(), new Services(node, gateway));
        return new StreamWriting(writer, store);
    }

    private record Services(BrokerContext node, Gateway gateway) implements StreamStore.Node {

        @Override
        public RequestHandler broker(int id) {
            return request -> gateway.forward(request, id);
        }

        @Override
        public boolean hasSizeLimit(String topic) {
            ClusterImage image = node.metadata().image();
            ConfigKey<Integer> key = TopicDefaultKeys.MESSAGE_MAX_BYTES;
            return node.values().isSet(key.name())
                    || image.config(ConfigResourceType.BROKER, "").containsKey(key.name())
                    || image.config(ConfigResourceType.BROKER, Integer.toString(node.id()))
                            .containsKey(key.name())
                    || image.prefixRules()
                            .settings(topic, Configs.EMPTY)
                            .containsKey(TopicKeys.MAX_MESSAGE_BYTES.name());
        }

        @Override
        public Optional<String> expiresBefore(String topic, Map<String, String> configs, long lifetimeMs) {
            ClusterImage image = node.metadata().image();
            return node.topicSettings()
                    .withOverrides(image, image.prefixRules().settings(topic, Configs.of(configs)))
                    .expiresBefore(lifetimeMs);
        }

        @Override
        public CompletableFuture<?> deleteExpired(TopicImage topic) {
            if (!node.config().topics().deleteEnabled()) {
                throw Errors.TOPIC_DELETION_DISABLED.exception("stream " + topic.name()
                        + " has expired, but delete.topic.enable=false keeps it; use another name");
            }
            return StreamExpiry.delete(node.metadata(), List.of(topic.id()));
        }
    }
}
