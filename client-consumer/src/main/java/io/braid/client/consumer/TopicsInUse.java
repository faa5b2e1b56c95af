package io.braid.client.consumer;

import io.braid.client.ClusterClient;
import io.braid.client.network.Failures;
import io.braid.client.routing.TopicRoute;
import io.braid.protocol.scan.PatternSlots;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/** Keeps the topics of assigned partitions in the routing table. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class TopicsInUse {
    private final ClusterClient cluster;
    private final SharedFetcher shared;
    private final FetchLoop loop;
    private final Set<String> incomplete = ConcurrentHashMap.newKeySet();

    /** Requires the fetch loop to exist. */
    TopicsInUse(ConsumerParts parts) {
        this.cluster = parts.cluster;
        this.shared = parts.shared;
        this.loop = parts.loop;
    }

    void use(PartitionSet partitions) {
        partitions.topics().stream()
                .filter(topic -> !PatternSlots.isId(topic.id()))
                .map(PartitionSet.Topic::name)
                .forEach(topic -> use(topic, partitions));
    }

    private void use(String topic, PartitionSet partitions) {
        cluster.use(topic).whenComplete((route, failure) -> {
            if (failure == null) {
                loop.renewRouting(); // if the topic was already in the table, no update will follow
                if (partitions.rangesOf(topic).end() > route.partitionCount() || isAnother(route)) {
                    awaitPartitions(topic);
                }
            } else if (Failures.cause(failure) instanceof RuntimeException reason) {
                boolean assigned = shared.get(fetcher -> fetcher.onUnusableTopic(topic, reason));
                shared.signal();
                if (assigned && !cluster.eventLoop().isShuttingDown()) {
                    cluster.schedule(cluster.config().retryBackoffMax().toNanos(), () -> again(topic));
                }
            }
        });
    }

    private boolean isAnother(TopicRoute route) {
        Uuid assigned = shared.get(fetcher -> fetcher.ids.of(route.name()));
        return !assigned.equals(Uuid.ZERO_UUID) && !assigned.equals(route.id());
    }

    /** Refreshes a route that lacks assigned partitions. No request names them, so no error would trigger a refresh. */
    private void awaitPartitions(String topic) {
        if (!cluster.eventLoop().isShuttingDown() && incomplete.add(topic)) {
            cluster.eventLoop().execute(cluster::refresh);
            cluster.schedule(cluster.config().retryBackoffMax().toNanos(), () -> {
                incomplete.remove(topic);
                again(topic);
            });
        }
    }

    private void again(String topic) {
        PartitionSet assignment = shared.get(Fetcher::assignment);
        if (!assignment.rangesOf(topic).isEmpty()) {
            use(topic, assignment);
        }
    }

    /** Stops tracking the topics that have no partitions left. */
    void release(PartitionSet removed, PartitionSet left) {
        release(removed, left, name -> false);
    }

    /** @param kept selects topics to keep tracking even though they have no partitions left */
    void release(PartitionSet removed, PartitionSet left, Predicate<String> kept) {
        Set<String> names = removed.topicNames();
        names.removeAll(left.topicNames());
        names.removeIf(kept);
        if (!names.isEmpty()) {
            cluster.release(names);
        }
    }
}
