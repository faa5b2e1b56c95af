package io.braid.broker.metadata;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.access.DescribableTopics;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.ClientSoftware;
import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.topic.TopicAutoCreator;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyPlacementTag;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles Metadata: returns the brokers, and each partition's leader, replicas and in-sync replicas, which are those of
 * its shard. A request selects topics by name or by id (from version 12), or selects all topics. A missing topic is
 * auto-created if both the client and the broker allow it, and the response waits for the creation. If the response
 * would be too large, the topics with the most partitions get {@link Errors#POLICY_VIOLATION} instead of partitions, so
 * clients can still list all topics and use the others.
 *
 * <p>A leader is advertised only once it accepts writes (see {@link ShardReadiness}). Responses and the leader hints in
 * Produce and Fetch responses (KIP-951) come from the same metadata image, so Metadata never lags behind an epoch that
 * this broker has announced.
 *
 * @param autoCreator creates missing topics
 * @param autoCreate tests {@code auto.create.topics.enable} for a name, as set by a prefix rule or this broker
 * @param background serves requests that are too large for an event loop
 */
public record MetadataHandler(
        NodeRuntime runtime,
        ListenerViews views,
        Authorizer authorizer,
        TopicAutoCreator autoCreator,
        BiPredicate<ClusterImage, String> autoCreate,
        Executor background)
        implements ChargingHandler<MetadataRequestData, MetadataResponseData> {
    private static final short FIRST_VERSION_WITH_IDS = 12;
    private static final short FIRST_VERSION_WITH_OPERATIONS = 8;
    private static final short LAST_VERSION_WITH_CLUSTER_OPERATIONS = 10;

    /** Responses with up to this many partitions are built on the event loop, which takes about 0.5 ms. */
    private static final int SMALL_PARTITIONS = 20_000;
    /** The time that a response waits for auto-creation before it reports the topics as unknown. */
    private static final long CREATE_WAIT_MS = 5_000;

    @Override
    public Executor executorFor(short version, MetadataRequestData request) {
        ClusterImage image = views.image();
        if (image.hasTopicFiles() && wantsAll(version, request)) {
            return background;
        }
        long partitions = image.partitionCount();
        if (partitions > SMALL_PARTITIONS && !wantsAll(version, request)) {
            partitions = 0;
            for (MetadataRequestTopic topic : request.topics()) {
                partitions += find(image, topic).map(TopicImage::partitionCount).orElse(1);
            }
        }
        return partitions > SMALL_PARTITIONS ? background : INLINE;
    }

    /**
     * Omits the topics that have no name for the Java client. Its consumer asks for the ids that a regular expression has
     * matched, throws an exception on a null name, and never updates its metadata again. Its admin client reports an omitted
     * id in the same way as one with an error.
     */
    @Override
    public CompletableFuture<MetadataResponseData> respondTo(RequestContext context, MetadataRequestData request) {
        boolean namedOnly = ClientSoftware.of(context.connection()).isKafkaJava();
        return respond(Caller.of(context), context.apiVersion(), request, ResponseMemory.of(context), namedOnly);
    }

    @Override
    public CompletableFuture<MetadataResponseData> respond(
            Caller caller, short version, MetadataRequestData request, ResponseMemory memory) {
        return respond(caller, version, request, memory, false);
    }

    private CompletableFuture<MetadataResponseData> respond(
            Caller caller, short version, MetadataRequestData request, ResponseMemory memory, boolean namedOnly) {
        if (wantsAll(version, request)) {
            return CompletableFuture.completedFuture(allTopics(caller, version, request, memory));
        }
        if (!isValid(version, request)) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.INVALID_REQUEST));
        }
        if (request.topics().stream().anyMatch(topic -> !topic.topicId().equals(Uuid.ZERO_UUID))) {
            return CompletableFuture.completedFuture(topicsById(caller, version, request, memory, namedOnly));
        }
        Set<String> names = new LinkedHashSet<>();
        request.topics().forEach(topic -> names.add(topic.name()));
        Set<String> missing = missingToCreate(caller, request, names);
        if (missing.isEmpty()) {
            return CompletableFuture.completedFuture(topicsByName(caller, version, request, names, Map.of(), memory));
        }
        return runtime.completeOnTimeout(autoCreator.createFor(caller.principal(), missing), Map.of(), CREATE_WAIT_MS)
                .thenApply(failures -> topicsByName(caller, version, request, names, failures, memory));
    }

    @Override
    public MetadataResponseData failure(short version, MetadataRequestData request, Errors error) {
        return (MetadataResponseData) new MetadataRequest(request, version)
                .getErrorResponse(0, error.exception())
                .data();
    }

    public static boolean wantsAll(short version, MetadataRequestData request) {
        return request.topics() == null || (version == 0 && request.topics().isEmpty());
    }

    /** Versions 10 and 11 have a topic id field, but do not support lookup by id. */
    private static boolean isValid(short version, MetadataRequestData request) {
        return version >= FIRST_VERSION_WITH_IDS
                ? request.topics().stream()
                        .noneMatch(t -> t.name() == null && t.topicId().equals(Uuid.ZERO_UUID))
                : request.topics().stream()
                        .allMatch(t -> t.name() != null && t.topicId().equals(Uuid.ZERO_UUID));
    }

    /** The Java client sends an empty name with each id. */
    private static Optional<TopicImage> find(ClusterImage image, MetadataRequestTopic topic) {
        boolean byName = topic.name() != null && topic.topicId().equals(Uuid.ZERO_UUID);
        return byName ? image.topic(topic.name()) : image.topic(topic.topicId());
    }

    private MetadataResponseData allTopics(
            Caller caller, short version, MetadataRequestData request, ResponseMemory memory) {
        ListenerView view = views.of(caller.listener());
        List<String> names = DescribableTopics.candidates(view.image(), authorizer, caller, "", "");
        // Reading all topics in order is faster than looking up each name.
        Iterable<TopicImage> all = names.size() == view.image().topicCount()
                ? view.image().topicsWithPrefix("")
                : () -> names.stream()
                        .map(name -> view.image().topic(name).orElseThrow())
                        .iterator();
        BitSet shown = describable(caller, names, memory);
        Iterable<TopicImage> visible = () -> select(all, shown, topic -> topic);
        int maxPartitions = maxPartitions(visible, view, version, memory);
        MetadataTopics topics = new MetadataTopics(view, version, KeyPlacementTag.isRequested(request));
        boolean operations = wantsOperations(version, request);
        return new ChunkedMetadataResponse(
                frame(caller, version, request, view),
                shown.cardinality(),
                () -> select(all, shown, topic -> describe(caller, operations, topics, topic, maxPartitions)));
    }

    /** Returns the indexes of the names that the caller may describe, and fails as soon as they cannot fit. */
    private BitSet describable(Caller caller, List<String> names, ResponseMemory memory) {
        Authorizer quiet = authorizer.quietly();
        long room = MetadataSize.maxTopics(memory.maxWireBytes());
        if (names.size() > room && quiet.allowsOnPrefix(caller, AclOperation.DESCRIBE, ResourceType.TOPIC, "")) {
            throw memory.rejectAsTooLarge();
        }
        memory.charge(names.size() / Byte.SIZE);
        BitSet shown = new BitSet(names.size());
        int index = 0;
        for (String name : names) {
            boolean allowed = quiet.allowsOnTopic(caller, AclOperation.DESCRIBE, name);
            if (allowed && --room < 0) {
                throw memory.rejectAsTooLarge();
            }
            shown.set(index++, allowed);
        }
        return shown;
    }

    /** Maps the topics at the set indexes, one at a time. */
    private static <T> Iterator<T> select(Iterable<TopicImage> all, BitSet indexes, Function<TopicImage, T> mapping) {
        Iterator<TopicImage> topics = all.iterator();
        return new Iterator<>() {
            private int next;

            @Override
            public boolean hasNext() {
                return next < indexes.length();
            }

            @Override
            public T next() {
                TopicImage topic;
                do {
                    topic = topics.next();
                } while (!indexes.get(next++));
                return mapping.apply(topic);
            }
        };
    }

    private MetadataResponseData topicsById(
            Caller caller, short version, MetadataRequestData request, ResponseMemory memory, boolean namedOnly) {
        ListenerView view = views.of(caller.listener());
        MetadataResponseData response = frame(caller, version, request, view);
        Set<Uuid> ids = new LinkedHashSet<>();
        request.topics().forEach(topic -> ids.add(topic.topicId()));
        ids.remove(Uuid.ZERO_UUID);
        int maxPartitions = maxPartitions(visible(caller, ids, view.image()::topic), view, version, memory);
        MetadataTopics topics = new MetadataTopics(view, version, KeyPlacementTag.isRequested(request));
        for (Uuid id : ids) {
            Optional<TopicImage> topic = view.image().topic(id);
            if (topic.isPresent() && mayDescribe(caller, topic.get().name())) {
                response.topics()
                        .add(describe(caller, wantsOperations(version, request), topics, topic.get(), maxPartitions));
            } else if (!namedOnly) {
                Errors error = topic.isEmpty() ? Errors.UNKNOWN_TOPIC_ID : Errors.TOPIC_AUTHORIZATION_FAILED;
                response.topics().add(noTopic(error, null).setTopicId(id));
            }
        }
        return response;
    }

    /** Returns the missing topics that may be auto-created. */
    private Set<String> missingToCreate(Caller caller, MetadataRequestData request, Collection<String> names) {
        Set<String> missing = new LinkedHashSet<>();
        if (!request.allowAutoTopicCreation()) {
            return missing;
        }
        ClusterImage image = views.image();
        for (String name : names) {
            if (image.topic(name).isEmpty()
                    && autoCreate.test(image, name)
                    && mayDescribe(caller, name)
                    && authorizer.allowsCreation(caller, name)) {
                missing.add(name);
            }
        }
        return missing;
    }

    /** @param failures the errors of failed auto-creations, by name */
    private MetadataResponseData topicsByName(
            Caller caller,
            short version,
            MetadataRequestData request,
            Collection<String> names,
            Map<String, Errors> failures,
            ResponseMemory memory) {
        ListenerView view = views.of(caller.listener());
        int maxPartitions = maxPartitions(visible(caller, names, view.image()::topic), view, version, memory);
        MetadataTopics topics = new MetadataTopics(view, version, KeyPlacementTag.isRequested(request));
        MetadataResponseData response = frame(caller, version, request, view);
        for (String name : names) {
            if (!mayDescribe(caller, name)) {
                response.topics().add(noTopic(Errors.TOPIC_AUTHORIZATION_FAILED, name));
                continue;
            }
            Optional<TopicImage> topic = view.image().topic(name);
            if (topic.isPresent()) {
                response.topics()
                        .add(describe(caller, wantsOperations(version, request), topics, topic.get(), maxPartitions));
            } else if (request.allowAutoTopicCreation()
                    && autoCreate.test(view.image(), name)
                    && !authorizer.allowsCreation(caller, name)) {
                response.topics().add(noTopic(Errors.TOPIC_AUTHORIZATION_FAILED, name));
            } else {
                Errors error = Topic.isValid(name)
                        ? failures.getOrDefault(name, Errors.UNKNOWN_TOPIC_OR_PARTITION)
                        : Errors.INVALID_TOPIC_EXCEPTION;
                response.topics().add(noTopic(error, name).setIsInternal(Topic.isInternal(name)));
            }
        }
        return response;
    }

    private <K> List<TopicImage> visible(Caller caller, Collection<K> keys, Function<K, Optional<TopicImage>> find) {
        List<TopicImage> topics = new ArrayList<>(keys.size());
        for (K key : keys) {
            find.apply(key)
                    .filter(topic -> authorizer.quietly().allowsOnTopic(caller, AclOperation.DESCRIBE, topic.name()))
                    .ifPresent(topics::add);
        }
        return topics;
    }

    /** See {@link MetadataSize#maxPartitions}. Fails the request if not even the names fit. */
    private static int maxPartitions(
            Iterable<TopicImage> topics, ListenerView view, short version, ResponseMemory memory) {
        int maxPartitions = MetadataSize.maxPartitions(topics, view, version, memory.maxWireBytes());
        if (maxPartitions < 0) {
            throw memory.rejectAsTooLarge();
        }
        if (maxPartitions < Integer.MAX_VALUE) {
            memory.onTruncated();
        }
        return maxPartitions;
    }

    /** Returns the response without its topics. */
    private MetadataResponseData frame(Caller caller, short version, MetadataRequestData request, ListenerView view) {
        MetadataResponseData response = new MetadataResponseData()
                .setClusterId(view.image().clusterId())
                .setControllerId(view.controllerId(views.nodeId()));
        for (ListenerView.Node node : view.aliveNodes()) {
            response.brokers()
                    .add(new MetadataResponseBroker()
                            .setNodeId(node.id())
                            .setHost(node.host())
                            .setPort(node.port())
                            .setRack(node.rack()));
        }
        if (version >= FIRST_VERSION_WITH_OPERATIONS
                && version <= LAST_VERSION_WITH_CLUSTER_OPERATIONS
                && request.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(DescribeClusterHandler.clusterOperations(authorizer, caller));
        }
        return response;
    }

    private MetadataResponseTopic describe(
            Caller caller, boolean operations, MetadataTopics topics, TopicImage topic, int maxPartitions) {
        boolean fits = topic.partitionCount() <= maxPartitions;
        MetadataResponseTopic response = (fits ? topics.withPartitions(topic) : new MetadataResponseTopic())
                .setName(topic.name())
                .setTopicId(topic.id())
                .setIsInternal(topic.internal());
        if (!fits) {
            return response.setErrorCode(Errors.POLICY_VIOLATION.code());
        }
        if (operations) {
            response.setTopicAuthorizedOperations(
                    authorizer.allowedOperations(caller, ResourceType.TOPIC, topic.name()));
        }
        return response;
    }

    private static MetadataResponseTopic noTopic(Errors error, String name) {
        return new MetadataResponseTopic().setErrorCode(error.code()).setName(name);
    }

    private static boolean wantsOperations(short version, MetadataRequestData request) {
        return version >= FIRST_VERSION_WITH_OPERATIONS && request.includeTopicAuthorizedOperations();
    }

    private boolean mayDescribe(Caller caller, String name) {
        return authorizer.allowsOnTopic(caller, AclOperation.DESCRIBE, name);
    }
}
