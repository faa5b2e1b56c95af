package io.braid.simulation.scale;

import io.braid.client.routing.RoutingTable;
import io.braid.image.ClusterImage;
import io.braid.simulation.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The clients, grouped into kinds. Clients of one kind watch the same randomly chosen topics. Immutable. */
final class Population {
    private static final int MAX_KINDS = 100;

    private final int clients;
    private final List<WatchedTopics> kinds;

    private Population(int clients, List<WatchedTopics> kinds) {
        this.clients = clients;
        this.kinds = kinds;
    }

    static Population of(ClusterSize size, SeededRandom chance) {
        List<WatchedTopics> kinds = new ArrayList<>();
        for (int kind = 0; kind < Math.min(MAX_KINDS, size.clients()); kind++) {
            Set<String> topics = new TreeSet<>();
            int wanted = Math.min(size.topicsPerClient(), size.topics());
            while (topics.size() < wanted) {
                topics.add(SizedCluster.topic(SizedCluster.FAMILY, chance.below(size.topics())));
            }
            kinds.add(new WatchedTopics(List.copyOf(topics)));
        }
        return new Population(size.clients(), List.copyOf(kinds));
    }

    int clients() {
        return clients;
    }

    int kinds() {
        return kinds.size();
    }

    WatchedTopics kind(int kind) {
        return kinds.get(kind);
    }

    /** Returns the routing table of each kind of client for an image. */
    List<RoutingTable> tables(ClusterImage image) {
        return kinds.stream().map(kind -> kind.tableOf(image)).toList();
    }
}
