package io.braid.perf.routing;

import io.braid.client.routing.RoutingTable;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Records when each leader epoch of a topic's partitions first appeared in a client's routing table. Written by the
 * client's thread and read after the client is closed.
 */
final class EpochArrivalTimes implements Consumer<RoutingTable> {
    private final String topic;

    /** Per partition, the wall-clock time at which each leader epoch first appeared. */
    private final List<NavigableMap<Integer, Long>> seen;

    EpochArrivalTimes(String topic, int partitions) {
        this.topic = topic;
        seen = Stream.<NavigableMap<Integer, Long>>generate(TreeMap::new)
                .limit(partitions)
                .toList();
    }

    @Override
    public synchronized void accept(RoutingTable table) {
        long nowMs = System.currentTimeMillis();
        table.topic(topic).ifPresent(route -> {
            for (int partition = 0; partition < seen.size(); partition++) {
                if (table.leader(route, partition) >= 0) {
                    see(partition, table.leaderEpoch(route, partition), nowMs);
                }
            }
        });
    }

    synchronized void see(int partition, int leaderEpoch, long atMs) {
        seen.get(partition).putIfAbsent(leaderEpoch, atMs);
    }

    /** Returns the time at which the table first had this leader epoch or a later one, if it ever did. */
    synchronized OptionalLong sawMs(LeaderChange change) {
        return seen.get(change.partition()).tailMap(change.leaderEpoch()).values().stream()
                .mapToLong(Long::longValue)
                .min();
    }
}
