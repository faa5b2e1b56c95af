package io.braid.client.consumer;

import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.TopicRoute;
import org.agrona.collections.Int2ObjectHashMap;
import org.apache.kafka.common.Uuid;

/** A topic with assigned partitions. Guarded by the {@link Fetcher}'s lock. */
final class AssignedTopic {
    final String name;
    final Int2ObjectHashMap<AssignedPartition> partitions = new Int2ObjectHashMap<>();
    Uuid id = Uuid.ZERO_UUID; // zero until the routing table has it, and on brokers without topic ids

    /** Null unless some partitions are scanned. These are in {@link #partitions} only while they need a row. */
    ScannedTopic scanned;

    /** Whether the group assigned the topic by its id. A re-created topic is then read only after a rebalance. */
    boolean pinned;

    /** Whether the topic had a route and has lost it, because it was deleted or its permissions were removed. */
    boolean vanished;

    AssignedTopic(String name) {
        this.name = name;
    }

    /** Returns the topic's route, or null. */
    TopicRoute routeIn(RoutingTable table) {
        TopicRoute route = table.topic(name).orElse(null);
        return route != null && pinned && !route.id().equals(id) ? null : route;
    }
}
