package io.braid.simulation.scale;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.metadata.WatchHistory;
import io.braid.broker.metadata.WatchResponses;
import io.braid.broker.metadata.WatchScope;
import io.braid.client.routing.RoutingNews;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.TopicRoute;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.Principal;
import io.braid.protocol.watch.MetadataWatchRequest;
import io.braid.protocol.watch.MetadataWatchResponse;
import io.braid.protocol.watch.WatchApi;
import io.braid.simulation.SeededRandom;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * The topics that a client watches, with the production code for both ends of the watch: the broker's response and the
 * client's routing table. Immutable.
 */
final class WatchedTopics {
    private static final int WAIT_MS = 10_000;
    private static final int MAX_CHECKED_PARTITIONS = 100;
    private static final WatchResponses RESPONSES = new WatchResponses(Authorizer.ALLOW_ALL);
    private static final Caller CALLER = new Caller(
            Principal.ANONYMOUS, SizedCluster.LISTENER, InetSocketAddress.createUnresolved("client", 1), "scale");

    final List<String> topics;
    private final Set<String> names;
    final long requestBytes;

    WatchedTopics(List<String> topics) {
        this.topics = List.copyOf(topics);
        this.names = new HashSet<>(topics);
        this.requestBytes = encode(request(0)).remaining();
    }

    /** Picks random topics from the initial ones. */
    static WatchedTopics random(ClusterSize size, int count, SeededRandom chance) {
        Set<String> names = new TreeSet<>();
        while (names.size() < Math.min(count, size.topics())) {
            names.add(SizedCluster.topic(SizedCluster.FAMILY, chance.below(size.topics())));
        }
        return new WatchedTopics(List.copyOf(names));
    }

    /** Returns the request for the changes after a version. */
    MetadataWatchRequest request(long afterVersion) {
        return new MetadataWatchRequest(afterVersion, WAIT_MS, topics, List.of());
    }

    /** Returns the initial request of a client without metadata. */
    MetadataWatchRequest firstRequest() {
        return new MetadataWatchRequest(MetadataWatchRequest.FROM_NOTHING, WAIT_MS, List.of(), topics);
    }

    boolean concernedBy(WatchHistory.Difference difference, ClusterImage image) {
        return WatchResponses.affects(difference, names, WatchScope.of(image, topics)::contains);
    }

    /** Returns the encoded response. */
    static ByteBuffer respond(
            MetadataWatchRequest request, ClusterImage image, Optional<WatchHistory.Difference> difference) {
        return encode(RESPONSES.response(CALLER, image, request, difference));
    }

    static RoutingTable apply(RoutingTable table, ByteBuffer reply) {
        MetadataWatchResponse response = new MetadataWatchResponse();
        response.read(new ByteBufferAccessor(reply.duplicate()), WatchApi.VERSION);
        return RoutingNews.apply(table, response);
    }

    /** Returns the routing table after a client's first response. */
    RoutingTable tableOf(ClusterImage image) {
        return apply(RoutingTable.EMPTY, respond(firstRequest(), image, Optional.empty()));
    }

    /** @throws IllegalStateException if the table disagrees with the image */
    void check(RoutingTable table, ClusterImage image) {
        for (String name : topics) {
            TopicImage truth = image.topic(name).orElseThrow();
            TopicRoute route = table.topic(name)
                    .orElseThrow(() -> new IllegalStateException("the routing table lacks topic " + name));
            int step = Math.max(1, truth.partitionCount() / MAX_CHECKED_PARTITIONS);
            for (int partition = 0; partition < truth.partitionCount(); partition += step) {
                ShardImage shard = image.shardOf(truth, partition);
                if (route.partitionCount() != truth.partitionCount()
                        || table.leader(route, partition) != shard.leader()
                        || table.leaderEpoch(route, partition) != shard.leaderEpoch()) {
                    throw new IllegalStateException("a client routes " + name + "-" + partition + " to "
                            + table.leader(route, partition) + ", but the image has " + shard);
                }
            }
        }
        Set<Integer> running = new TreeSet<>();
        image.brokers().stream().filter(b -> !b.fenced()).forEach(b -> running.add(b.id()));
        if (!table.brokers().keySet().equals(running)) {
            throw new IllegalStateException(
                    "a client has the wrong set of brokers: " + table.brokers().keySet());
        }
    }

    static ByteBuffer encode(ApiMessage message) {
        return MessageUtil.toByteBufferAccessor(message, (short) 0).buffer();
    }
}
