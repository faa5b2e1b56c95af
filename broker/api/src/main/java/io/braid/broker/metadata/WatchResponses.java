package io.braid.broker.metadata;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.GatewayView;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.watch.MetadataWatchRequest;
import io.braid.protocol.watch.MetadataWatchResponse;
import io.braid.protocol.watch.MetadataWatchResponse.Coverage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Builds the responses to metadata watches. Thread-safe. */
public final class WatchResponses {
    private static final int NO_LEADER = -1;

    /** The maximum size of the names that one response lists for a prefix. */
    static final int MAX_CHANGED_BYTES = 512 << 10;

    private record Described(TopicImage topic, MetadataWatchResponse.Topic response) {}

    private final Authorizer authorizer;
    private final GatewayView gateways;

    /** Null at first. After a move, all clients of the topic need the same rules, which may be many. */
    private volatile Described lastMoved;

    public WatchResponses(Authorizer authorizer) {
        this(authorizer, GatewayView.NONE);
    }

    /** @param gateways the listeners whose clients see a single node, but the true leaders of shards */
    WatchResponses(Authorizer authorizer, GatewayView gateways) {
        this.gateways = gateways;
        this.authorizer = authorizer;
    }

    /** Returns whether a change affects a watch on these topics, whose shards are in {@code scope}. */
    public static boolean affects(WatchHistory.Difference difference, Set<String> topics, IntPredicate scope) {
        return !difference.brokers().isEmpty()
                || difference.shards().stream().anyMatch(scope)
                || intersect(difference.topics(), topics);
    }

    private static boolean intersect(Set<String> one, Set<String> other) {
        return one.size() <= other.size() ? one.stream().anyMatch(other::contains) : intersect(other, one);
    }

    /** Returns the topics that the caller may describe. Not even changes to the others are revealed. */
    List<String> visible(Caller caller, List<String> topics) {
        return topics.stream()
                .filter(name -> authorizer.quietly().allowsOnTopic(caller, AclOperation.DESCRIBE, name))
                .toList();
    }

    /**
     * Builds the response for an image.
     *
     * @param difference the changes since the request's version; empty if they are unknown or the request has no
     *     version
     */
    public MetadataWatchResponse response(
            Caller caller,
            ClusterImage image,
            MetadataWatchRequest request,
            Optional<WatchHistory.Difference> difference) {
        Set<String> included = new LinkedHashSet<>(request.added());
        List<String> visible = visible(caller, request.known());
        if (difference.isEmpty()) {
            included.addAll(request.known());
        } else {
            visible.stream().filter(difference.get().topics()::contains).forEach(included::add);
        }
        List<MetadataWatchResponse.Topic> topics = new ArrayList<>(included.size());
        List<String> described = new ArrayList<>(included.size());
        for (String name : included) {
            MetadataWatchResponse.Topic topic = topic(caller, image, name);
            topics.add(topic);
            if (topic.error() == Errors.NONE) {
                described.add(name);
            }
        }
        List<MetadataWatchResponse.Broker> brokers = new ArrayList<>();
        List<Integer> removedBrokers = new ArrayList<>();
        Optional<GatewayView.Node> gateway = gateways.node(image, caller.listener());
        if (gateway.isPresent()) {
            brokers.add(new MetadataWatchResponse.Broker(
                    gateway.get().id(), gateway.get().host(), gateway.get().port(), ""));
        } else if (difference.isEmpty()) {
            image.brokers().forEach(broker -> endpointOf(caller, broker).ifPresent(brokers::add));
        } else {
            for (int id : new TreeSet<>(difference.get().brokers())) {
                image.broker(id)
                        .flatMap(broker -> endpointOf(caller, broker))
                        .ifPresentOrElse(brokers::add, () -> removedBrokers.add(id));
            }
        }
        return new MetadataWatchResponse(
                image.version(),
                difference.isEmpty(),
                image.clusterId(),
                brokers,
                removedBrokers,
                shards(image, visible, WatchScope.of(image, described), difference),
                topics);
    }

    /**
     * Adds the changed topics with a prefix that the caller may describe.
     *
     * @param changed empty if the changes are unknown
     */
    MetadataWatchResponse withChanged(
            MetadataWatchResponse response, Caller caller, String prefix, Optional<Set<String>> changed) {
        return changed.map(all -> visible(
                        caller,
                        all.stream().filter(name -> name.startsWith(prefix)).toList()))
                .filter(names ->
                        names.stream().mapToLong(name -> name.length() + 1L).sum() <= MAX_CHANGED_BYTES)
                .map(names -> response.withChanged(Coverage.COMPLETE, names))
                .orElseGet(() -> response.withChanged(Coverage.LOST, List.of()));
    }

    private MetadataWatchResponse.Topic topic(Caller caller, ClusterImage image, String name) {
        if (!authorizer.allowsOnTopic(caller, AclOperation.DESCRIBE, name)) {
            return MetadataWatchResponse.Topic.failed(name, Errors.TOPIC_AUTHORIZATION_FAILED);
        }
        Optional<TopicImage> topic = image.topic(name);
        if (topic.isEmpty()) {
            return MetadataWatchResponse.Topic.failed(name, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        TopicImage found = topic.get();
        Described last = lastMoved;
        if (last != null && last.topic().equals(found)) {
            return last.response();
        }
        KeyPlacement keys = found.keyPlacement();
        var described = new MetadataWatchResponse.Topic(
                name,
                Errors.NONE,
                found.id(),
                found.partitionCount(),
                WatchRules.of(image, found),
                keys.partitioner().id(),
                keys.epoch());
        if (!found.relocations().isEmpty()) {
            lastMoved = new Described(found, described);
        }
        return described;
    }

    /**
     * Returns all shards of the topics in the response, and the changed shards of the other watched topics.
     *
     * @param included the shards of the topics in the response
     */
    private static List<MetadataWatchResponse.Shard> shards(
            ClusterImage image, List<String> known, WatchScope included, Optional<WatchHistory.Difference> difference) {
        List<MetadataWatchResponse.Shard> shards = new ArrayList<>();
        included.forEach(id -> image.shard(id).ifPresent(shard -> shards.add(shard(image, shard))));
        if (difference.isEmpty()
                || (difference.get().shards().isEmpty()
                        && difference.get().brokers().isEmpty())) {
            return shards;
        }
        WatchHistory.Difference changed = difference.get();
        WatchScope.of(image, known).forEach(id -> {
            if (!included.contains(id)) {
                image.shard(id)
                        .filter(shard -> changed.shards().contains(id) || isLedByOneOf(changed.brokers(), shard))
                        .ifPresent(shard -> shards.add(shard(image, shard)));
            }
        });
        return shards;
    }

    /** Needed because fencing a leader stops it from being advertised, even if its shard has not changed. */
    private static boolean isLedByOneOf(Set<Integer> brokers, ShardImage shard) {
        return !brokers.isEmpty() && brokers.contains(shard.leader());
    }

    private static MetadataWatchResponse.Shard shard(ClusterImage image, ShardImage shard) {
        boolean alive = image.broker(shard.leader()).map(b -> !b.fenced()).orElse(false);
        return new MetadataWatchResponse.Shard(shard.id(), alive ? shard.leader() : NO_LEADER, shard.leaderEpoch());
    }

    /** Returns a broker's address on the caller's listener, unless the broker is fenced. */
    private static Optional<MetadataWatchResponse.Broker> endpointOf(Caller caller, BrokerImage broker) {
        return broker.fenced()
                ? Optional.empty()
                : broker.endpoint(caller.listener())
                        .map(at -> new MetadataWatchResponse.Broker(
                                broker.id(), at.host(), at.port(), broker.rack().orElse("")));
    }
}
