package io.braid.broker.group.page;

import io.braid.broker.peer.HighWatermarksRequest.Partition;
import io.braid.broker.peer.PartitionEnd;
import io.braid.broker.replication.HighWatermarks;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.agrona.collections.IntArrayList;

/** Collects partitions, and requests their ends with one request per leader. Used once, by one thread. */
public final class PartitionEnds {
    private record OfLeader(List<Partition> partitions, IntArrayList indexes) {}

    private final ClusterImage image;
    private final Map<Integer, OfLeader> byLeader = new HashMap<>();
    private int count;

    public PartitionEnds(ClusterImage image) {
        this.image = image;
    }

    /**
     * Adds a partition, and returns its index in the result.
     *
     * @param committed the offset from which the records of a view are counted
     */
    public int add(TopicImage topic, int partition, long committed) {
        int leader = image.shardOf(topic, partition).leader();
        if (leader != ShardImage.NO_LEADER) {
            OfLeader of = byLeader.computeIfAbsent(leader, id -> new OfLeader(new ArrayList<>(), new IntArrayList()));
            of.partitions().add(Partition.forLag(topic, partition, committed));
            of.indexes().addInt(count);
        }
        return count++;
    }

    /** Adds the partitions that have an offset, and returns the index of the first. */
    public int addAll(GroupPartitionsPage.Committed committed) {
        int first = count;
        for (int i = 0; i < committed.partitions().length; i++) {
            add(committed.topic(), committed.partitions()[i], committed.offsets()[i]);
        }
        return first;
    }

    /** Returns the ends, with {@link PartitionEnd#UNKNOWN} where no leader responds. Completes on any thread. */
    public CompletableFuture<PartitionEnd[]> fetch(HighWatermarks leaders) {
        PartitionEnd[] ends = new PartitionEnd[count];
        Arrays.fill(ends, PartitionEnd.UNKNOWN);
        List<CompletableFuture<Void>> responses = new ArrayList<>();
        byLeader.forEach((leader, of) ->
                responses.add(leaders.fetch(leader, of.partitions()).handle((found, failure) -> {
                    for (int i = 0; failure == null && i < found.size(); i++) {
                        ends[of.indexes().getInt(i)] = found.get(i);
                    }
                    return null;
                })));
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(done -> ends);
    }
}
