package io.braid.client.consumer;

import io.braid.client.ClusterClient;
import io.braid.client.routing.BrokerNode;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.TopicRoute;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.TopicPartitions;

/** Groups a share consumer's assignment by leader, without the partitions that have just failed. Owned by the event loop. */
final class ShareRouting {
    private final ClusterClient cluster;
    private final Map<TopicIdPartition, Long> pausedUntilNs = new HashMap<>();
    private List<TopicPartitions> assignment = List.of();
    private Map<BrokerNode, SharePartitions> byLeader = Map.of();
    private RoutingTable table; // null if byLeader is stale
    private boolean incomplete;

    ShareRouting(ClusterClient cluster) {
        this.cluster = cluster;
    }

    void assign(List<TopicPartitions> partitions) {
        assignment = partitions;
        table = null;
    }

    void pause(TopicIdPartition partition, long untilNs) {
        pausedUntilNs.put(partition, untilNs);
        table = null;
    }

    /** Resumes the partitions whose pause has ended, and requests the leaders that are unknown. */
    void maintain(long nowNs) {
        if (pausedUntilNs.values().removeIf(untilNs -> nowNs - untilNs >= 0)) {
            table = null;
        }
        if (incomplete) {
            cluster.refresh();
        }
    }

    /** Returns the partitions to fetch. The sets are never modified, and are reused until something changes. */
    Map<BrokerNode, SharePartitions> byLeader() {
        if (!cluster.routing().equals(table)) {
            table = cluster.routing();
            byLeader = new HashMap<>();
            incomplete = false;
            Map<Uuid, TopicRoute> routes = new HashMap<>();
            table.forEachTopic(route -> routes.put(route.id(), route));
            assignment.forEach(topic -> topic.partitions().forEach(index -> place(routes.get(topic.topicId()), index)));
        }
        return byLeader;
    }

    private void place(TopicRoute route, int index) {
        BrokerNode leader = route == null || index >= route.partitionCount()
                ? null
                : table.brokers().get(table.leader(route, index));
        if (leader == null) {
            incomplete = true;
            return;
        }
        SharePartitions led = byLeader.computeIfAbsent(leader, unused -> new SharePartitions());
        if (pausedUntilNs.isEmpty()
                || !pausedUntilNs.containsKey(new TopicIdPartition(route.id(), index, route.name()))) {
            led.add(route.id(), route.name(), index);
        }
    }
}
