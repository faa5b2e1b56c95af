package io.braid.broker.produce;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.protocol.Principal;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.stream.StreamChange;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Authorizes a call of {@link Appends}, and finds the shard and the rules of each partition. Thread-safe. */
record ProduceRouter(
        int brokerId,
        TopicRules rules,
        Optional<SchemaValidator> schemas,
        Authorizer authorizer,
        LongSupplier wallMs,
        PlacementChanges placements) {
    /** Returns the call's topics, in which each partition is either routed or rejected. */
    List<TopicProduce> route(AppendCall call, ClusterImage now) {
        Errors requestError = call.options().error();
        String id = call.options().transactionalId();
        if (requestError == Errors.NONE
                && id != null
                && !CommandId.isCommand(id) // only a node can begin such a transaction
                && !authorizer.allows(call.caller(), AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id)) {
            requestError = Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        }
        List<TopicProduce> topics = call.topics();
        for (int i = 0; i < topics.size(); i++) {
            routeTopic(call.caller(), now, topics.get(i), requestError);
        }
        return topics;
    }

    private void routeTopic(Caller caller, ClusterImage now, TopicProduce sent, Errors requestError) {
        boolean byId = sent.isNamedById();
        Optional<TopicImage> topic = byId ? now.topic(sent.id()) : now.topic(sent.name());
        topic.ifPresent(sent::resolve);
        String name = sent.name();
        Errors error = requestError;
        String message = null;
        AclOperation needed = operationOf(sent);
        boolean writes = needed == AclOperation.WRITE;
        // A client without WRITE permission must not learn whether the topic exists.
        boolean named = topic.isPresent() || !byId;
        boolean claims =
                CommandId.CLAIMS_TOPIC.equals(name) && caller.principal().equals(Principal.APPENDING_NODE);
        if (error == Errors.NONE && named && !authorizer.allowsOnTopic(caller, needed, name)) {
            error = Errors.TOPIC_AUTHORIZATION_FAILED;
        } else if (error == Errors.NONE && topic.isEmpty()) {
            error = byId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
        } else if (error == Errors.NONE && topic.get().internal() && !claims) {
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
        for (PartitionProduce p : sent.partitions()) {
            if (error != Errors.NONE) {
                p.reject(error, message);
            } else if (p.partition() < 0 || p.partition() >= topic.get().partitionCount()) {
                p.reject(Errors.UNKNOWN_TOPIC_OR_PARTITION, null);
            } else if (settings.keyIndex() && placements.isSpreading(now, topic.get())) {
                p.hold("not all brokers know the new partitions or partitioner of topic " + name + " yet; retry");
            } else {
                p.routeTo(topic.get(), sent.id(), settings);
                p.routeToStream(now, topic.get(), wallMs);
                if (p.isMoving()) {
                    p.onMoving(now, brokerId);
                }
            }
        }
    }

    /** Returns WRITE, unless the topic's only batch is a query of its stream. */
    private static AclOperation operationOf(TopicProduce sent) {
        if (sent.partitions().size() == 1) {
            StreamChange change = sent.partitions().get(0).change();
            if (change.isQuery()) {
                return change.has(StreamChange.TOUCHES) ? AclOperation.READ : AclOperation.DESCRIBE;
            }
        }
        return AclOperation.WRITE;
    }

    private TopicRules.Settings settingsOf(ClusterImage now, TopicImage topic, String name) {
        TopicRules.Settings shared = rules.of(now, topic);
        if (schemas.isEmpty()) {
            return shared.with(shared.batch().withAnyHeaders());
        }
        if (shared.validated().isEmpty()) {
            return shared;
        }
        SchemaCheck check = new SchemaCheck(schemas.get(), now.schemas(), name, shared);
        return shared.with(shared.batch().with(check));
    }
}
