package io.braid.chaos.cluster;

import io.braid.chaos.load.Clients;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Reassigns random partitions of the load, and cancels some of these moves. Used by one thread. */
public final class PartitionMoves {
    private final ClusterAdmin admin;
    private final int nodes;
    public final int replicas;
    private final List<List<TopicPartition>> topics = new ArrayList<>();
    private final Set<String> movedOnce = new HashSet<>();

    public PartitionMoves(ClusterAdmin admin, int nodes, int replicas) {
        this.admin = admin;
        this.nodes = nodes;
        this.replicas = replicas;
    }

    public void add(String topic, int partitions) {
        topics.add(new ArrayList<>(Clients.partitions(topic, partitions)));
    }

    /** Adds a topic whose partitions move only once, so that each partition of a view has their records in order. */
    public void addViewed(String topic, int partitions) {
        add(topic, partitions);
        movedOnce.add(topic);
    }

    /**
     * Requests a move without waiting for the response, because the cluster may be down.
     *
     * @param chance a random number that selects the partition and its replicas
     * @return a description of the move
     */
    public String moveOne(int chance) {
        Random random = new Random(chance);
        List<TopicPartition> topic = topics.get(random.nextInt(topics.size()));
        TopicPartition partition = topic.get(random.nextInt(topic.size()));
        if (movedOnce.contains(partition.topic())) {
            topic.remove(partition);
            topics.removeIf(List::isEmpty);
        }
        int first = random.nextInt(nodes);
        List<Integer> target = IntStream.range(first, first + replicas)
                .mapToObj(i -> 1 + i % nodes)
                .toList();
        boolean cancels = random.nextInt(5) == 0;
        var unused = admin.reassign(partition, Optional.of(target)).whenComplete((accepted, failure) -> {
            if (cancels) {
                var unusedCancellation = admin.reassign(partition, Optional.empty());
            }
        });
        return "moving " + partition + " to " + target + (cancels ? ", then cancelling" : "");
    }
}
