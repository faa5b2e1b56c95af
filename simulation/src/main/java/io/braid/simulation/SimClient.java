package io.braid.simulation;

import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.image.ClusterImage;
import io.braid.simulation.ClientMessages.Fetch;
import io.braid.simulation.ClientMessages.Fetched;
import io.braid.simulation.ClientMessages.Produce;
import io.braid.simulation.ClientMessages.Produced;
import io.braid.simulation.ClientMessages.Route;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A client on a dedicated machine, with a possibly stale leader cache that its producers and consumers share. A cached
 * leader is never replaced by one with an older epoch (KIP-320).
 */
final class SimClient extends SimProcess {
    private static final long REQUEST_MS = 2_500;
    private static final long REFRESH_MS = 60;
    private static final int MAX_BATCHES = 16;

    private final SimCluster cluster;
    private final List<Integer> bootstrap;
    private final int number;
    /** The cached leader of each shard, by shard id. */
    private final Map<Integer, Route> routes = new HashMap<>();

    private final List<ModelProducer> producers = new ArrayList<>();
    private final List<ModelConsumer> consumers = new ArrayList<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private boolean refreshing;

    SimClient(SimCluster cluster, int machine, int number) {
        super(machine, cluster.timeline, cluster.clock(machine), cluster.trace);
        this.cluster = cluster;
        this.bootstrap = cluster.brokerIds();
        this.number = number;
        for (int index = 0; index < cluster.settings.partitions(); index++) {
            Partition partition = cluster.partition(index);
            if (index % 2 == number % 2 || cluster.chance.percent(50)) {
                producers.add(new ModelProducer(cluster, this, cluster.nextProducerId(), partition, SimBatches::build));
            }
            if (index % 2 != number % 2) {
                consumers.add(new ModelConsumer(cluster, this, partition, cluster.settings.has(Feature.TRANSACTIONS)));
            }
        }
    }

    int number() {
        return number;
    }

    void start() {
        producers.forEach(ModelProducer::start);
        consumers.forEach(ModelConsumer::start);
    }

    /** Runs an action at random intervals, whenever producers are writing and this client knows the main topic. */
    void repeat(long minMs, long maxMs, Runnable action) {
        after(cluster.chance.between(minMs, maxMs), () -> {
            if (cluster.writing() && image.topic(SimCluster.TOPIC).isPresent()) {
                action.run();
            }
            repeat(minMs, maxMs, action);
        });
    }

    List<ModelProducer> producers() {
        return producers;
    }

    List<ModelConsumer> consumers() {
        return consumers;
    }

    /** Returns the newest metadata that a broker has sent to this client. */
    ClusterImage image() {
        return image;
    }

    /** Returns the cached leader, with the partition's epoch instead of the shard's. */
    Route route(Partition partition) {
        return image.topic(partition.topicId())
                .flatMap(topic -> Optional.ofNullable(routes.get(topic.shardOf(partition.index())))
                        .map(shard -> new Route(
                                shard.shardId(),
                                shard.leader(),
                                shard.leaderEpoch() + topic.epochOffset(partition.index()))))
                .orElse(Route.UNKNOWN);
    }

    /** Applies the leader hint of a response. */
    void learn(Partition partition, Route route) {
        image.topic(partition.topicId()).ifPresent(topic -> learn(route));
    }

    /** Applies a metadata response. */
    void learn(ClusterImage metadata) {
        metadata.shards().forEach(shard -> learn(new Route(shard.id(), shard.leader(), shard.leaderEpoch())));
        if (metadata.version() > image.version()) {
            image = metadata;
        }
    }

    private void learn(Route route) {
        routes.merge(
                route.shardId(),
                route,
                (known, reported) -> reported.leaderEpoch() > known.leaderEpoch()
                                || (reported.leaderEpoch() == known.leaderEpoch() && reported.leader() >= 0)
                        ? reported
                        : known);
    }

    /** Requests metadata from a random broker, unless a refresh is in progress. */
    void refresh() {
        if (refreshing) {
            return;
        }
        refreshing = true;
        int to = cluster.chance.pick(bootstrap);
        cluster.network.<SimBroker, ClusterImage>call(
                this,
                to,
                () -> cluster.broker(to),
                (broker, response) -> broker.metadata(response),
                REQUEST_MS,
                metadata -> {
                    learn(metadata);
                    after(REFRESH_MS, () -> refreshing = false);
                },
                () -> after(REFRESH_MS, () -> refreshing = false));
    }

    void produce(int leader, Produce request, Consumer<Produced> onResponse, Runnable onFailure) {
        cluster.network.<SimBroker, Produced>call(
                this,
                leader,
                () -> cluster.broker(leader),
                (broker, response) -> broker.produce(request, response),
                REQUEST_MS,
                onResponse,
                onFailure);
    }

    /** Sends a request to a key's coordinator: the cached leader of the key's partition in an internal topic. */
    <A> void coordinate(
            String topicName,
            String key,
            BiConsumer<SimBroker, Consumer<A>> request,
            Consumer<A> onResponse,
            Runnable onFailure) {
        int leader = image.topic(topicName)
                .map(topic -> route(new Partition(topic.id(), CoordinatorTopic.partitionOf(key, topic)))
                        .leader())
                .orElse(-1);
        if (leader < 0) {
            refresh();
            after(REFRESH_MS, onFailure);
            return;
        }
        cluster.network.<SimBroker, A>call(
                this, leader, () -> cluster.broker(leader), request, REQUEST_MS, onResponse, onFailure);
    }

    /** Returns the maximum number of batches for the next fetch response. */
    int fetchLimit() {
        return cluster.chance.percent(30) ? (int) cluster.chance.between(1, 3) : MAX_BATCHES;
    }

    void fetch(int leader, Fetch request, Consumer<Fetched> onResponse, Runnable onFailure) {
        cluster.network.<SimBroker, Fetched>call(
                this,
                leader,
                () -> cluster.broker(leader),
                (broker, response) -> broker.fetch(request, response),
                REQUEST_MS,
                onResponse,
                onFailure);
    }
}
