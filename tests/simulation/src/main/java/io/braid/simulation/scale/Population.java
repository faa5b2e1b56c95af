package io.braid.simulation.scale;

import io.braid.client.routing.RoutingTable;
import io.braid.image.ClusterImage;
import io.braid.simulation.SeededRandom;
import java.util.List;
import java.util.stream.Stream;

/** The clients, grouped into kinds. Clients of one kind watch the same randomly chosen topics. Immutable. */
record Population(int clients, List<WatchedTopics> kinds) {
    private static final int MAX_KINDS = 100;

    static Population of(ClusterSize size, SeededRandom chance) {
        return new Population(
                size.clients(),
                Stream.generate(() -> WatchedTopics.random(size, size.topicsPerClient(), chance))
                        .limit(Math.min(MAX_KINDS, size.clients()))
                        .toList());
    }

    /** Returns the routing table of each kind of client for an image. */
    List<RoutingTable> tables(ClusterImage image) {
        return kinds.stream().map(kind -> kind.tableOf(image)).toList();
    }
}
