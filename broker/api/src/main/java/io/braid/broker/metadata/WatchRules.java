package io.braid.broker.metadata;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.watch.MetadataWatchResponse.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Expresses a topic's placements and moved partitions as ranges, so that clients need no concept of a move. A moved
 * partition adds at most two rules, and neighbors that moved to consecutive shards share one.
 */
final class WatchRules {
    private WatchRules() {}

    static List<Rule> of(ClusterImage image, TopicImage topic) {
        Placements placements = topic.placements();
        List<Rule> rules = new ArrayList<>();
        Placement current = null;
        int index = 0;
        for (int from : boundaries(topic)) {
            if (index + 1 < placements.size() && placements.get(index + 1).fromPartition() == from) {
                index++;
            }
            Placement placed = placements.get(index);
            int shard = topic.shardOf(from);
            int pool = ShardImage.poolId(shard);
            int first = ShardImage.index(shard);
            if (shard == placed.shardOf(from)) {
                current = new Placement(from, pool, first, placed.stride(), placed.modulus());
            } else if (current == null || current.shardOf(from) != shard) {
                current = new Placement(
                        from, pool, first, 1, image.pool(pool).orElseThrow().shardCount());
            } else {
                continue;
            }
            rules.add(new Rule(from, pool, first, current.stride(), current.modulus()));
        }
        return rules;
    }

    /** Returns the sorted partitions at which another rule may have to start. */
    private static int[] boundaries(TopicImage topic) {
        IntStream.Builder starts = IntStream.builder();
        topic.placements().forEach(placement -> starts.add(placement.fromPartition()));
        topic.relocations().forEach(moved -> {
            if (moved.home().shardId() != topic.placements().shardOf(moved.partition())) {
                starts.add(moved.partition()).add(moved.partition() + 1);
            }
        });
        return starts.build()
                .filter(from -> from < topic.partitionCount())
                .sorted()
                .distinct()
                .toArray();
    }

    /** Returns whether the only difference is the progress of moves that have not switched a partition's shard. */
    static boolean differOnlyInProgress(TopicImage before, TopicImage after) {
        boolean[] same = {before.withRelocations(after.relocations()).equals(after)};
        after.relocations().difference(before.relocations(), (was, now) -> {
            int partition = (now == null ? was : now).partition();
            same[0] = same[0] && before.shardOf(partition) == after.shardOf(partition);
        });
        return same[0];
    }
}
