package io.braid.broker.produce;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.stream.StreamChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.resource.ResourceType;

/** Authorizes a produce request, and finds the shard and the rules of each partition. Thread-safe. */
record ProduceRouter(
        int brokerId,
        TopicRules rules,
        Optional<SchemaValidator> schemas,
        Authorizer authorizer,
        LongSupplier wallMs,
        PlacementChanges placements) {
    static final short ACKS_ALL = -1;
    private static final short FIRST_VERSION_WITH_BATCHES = 3;

    /** Returns the request's topics, in which each partition is either routed or rejected. */
    List<TopicProduce> route(RequestContext ctx, ClusterImage now) {
        ProduceRequestData request = (ProduceRequestData) ctx.body();
        Errors requestError = validate(ctx, request);
        List<TopicProduce> topics = new ArrayList<>(request.topicData().size());
        for (ProduceRequestData.TopicProduceData sent : request.topicData()) {
            topics.add(routeTopic(ctx, now, sent, requestError));
        }
        return topics;
    }

    private Errors validate(RequestContext ctx, ProduceRequestData request) {
        if (ctx.apiVersion() < FIRST_VERSION_WITH_BATCHES) {
            return Errors.UNSUPPORTED_VERSION;
        }
        if (request.acks() < ACKS_ALL || request.acks() > 1) {
            return Errors.INVALID_REQUIRED_ACKS;
        }
        String id = request.transactionalId();
        return id == null || authorizer.allows(Caller.of(ctx), AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id)
                ? Errors.NONE
                : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }

    private TopicProduce routeTopic(
            RequestContext ctx, ClusterImage now, ProduceRequestData.TopicProduceData sent, Errors requestError) {
        boolean byId = ctx.apiVersion() >= TopicProduce.FIRST_VERSION_WITH_IDS;
        Optional<TopicImage> topic = byId ? now.topic(sent.topicId()) : now.topic(sent.name());
        String name = topic.map(TopicImage::name).orElse(sent.name());
        Errors error = requestError;
        String message = null;
        AclOperation needed = operationOf(sent);
        boolean writes = needed == AclOperation.WRITE;
        // A client without WRITE permission must not learn whether the topic exists.
        boolean named = topic.isPresent() || !byId;
        if (error == Errors.NONE && named && !authorizer.allowsOnTopic(Caller.of(ctx), needed, name)) {
            error = Errors.TOPIC_AUTHORIZATION_FAILED;
        } else if (error == Errors.NONE && topic.isEmpty()) {
            error = byId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
        } else if (error == Errors.NONE && topic.get().internal()) {
            error = Errors.INVALID_TOPIC_EXCEPTION;
            message = "clients may not write to the internal topic " + name;
        } else if (error == Errors.NONE && topic.get().isView()) {
            error = Errors.INVALID_TOPIC_EXCEPTION;
            message = name + " is a view of the topics with the prefix " + new ViewImage(topic.get()).prefix()
                    + " and is read-only; write to those topics instead";
        } else if (error == Errors.NONE && writes && topic.get().isMirrored()) {
            error = Errors.POLICY_VIOLATION;
            message = topic.get().mirror().orElseThrow().readOnlyMessage(name);
        }
        if (error == Errors.NONE && writes) {
            message = rules.writeBlock(now, topic.get()).orElse(null);
            error = message == null ? Errors.NONE : Errors.POLICY_VIOLATION;
        }
        TopicRules.Settings settings = error == Errors.NONE ? settingsOf(now, topic.get(), name) : null;
        Uuid id = topic.map(TopicImage::id).orElse(sent.topicId());
        List<PartitionProduce> partitions = new ArrayList<>(sent.partitionData().size());
        for (ProduceRequestData.PartitionProduceData data : sent.partitionData()) {
            PartitionProduce p = new PartitionProduce(data, ctx.isForwarded());
            if (error != Errors.NONE) {
                p.reject(error, message);
            } else if (data.index() < 0 || data.index() >= topic.get().partitionCount()) {
                p.reject(Errors.UNKNOWN_TOPIC_OR_PARTITION, null);
            } else if (settings.keyIndex() && placements.isSpreading(now, topic.get())) {
                p.hold("not all brokers know the new partitions or partitioner of topic " + name + " yet; retry");
            } else {
                p.routeTo(topic.get(), id, settings);
                p.routeToStream(now, topic.get(), wallMs);
                if (p.isMoving()) {
                    p.onMoving(now, brokerId);
                }
            }
            partitions.add(p);
        }
        return new TopicProduce(id, name, partitions);
    }

    /** Returns WRITE, unless the topic's only batch is a query of its stream. */
    private static AclOperation operationOf(ProduceRequestData.TopicProduceData sent) {
        if (sent.partitionData().size() == 1
                && sent.partitionData().get(0).records() instanceof MemoryRecords records) {
            StreamChange change = PartitionProduce.changeOf(records.buffer());
            if (change.isQuery()) {
                return change.has(StreamChange.TOUCHES) ? AclOperation.READ : AclOperation.DESCRIBE;
            }
        }
        return AclOperation.WRITE;
    }

    private TopicRules.Settings settingsOf(ClusterImage now, TopicImage topic, String name) {
        TopicRules.Settings shared = rules.of(now, topic);
        if (schemas.isEmpty()) {
            return shared.with(shared.batch().withAnyDelay());
        }
        if (shared.validated().isEmpty()) {
            return shared;
        }
        SchemaCheck check = new SchemaCheck(schemas.get(), now.schemas(), name, shared);
        return shared.with(shared.batch().with(check));
    }
}
