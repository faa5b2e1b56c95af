package io.braid.broker.metadata;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.Placement;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/**
 * The shards that hold the partitions of some topics, which a client of these topics must know. Uses one bit per shard
 * of the affected pools. Immutable.
 */
public final class WatchScope {
    private final Map<Integer, BitSet> pools = new TreeMap<>();

    private WatchScope() {}

    /**
     * Returns a test of {@link #contains} that looks the topics up at its first use. It accepts all shards if the lookups
     * would read files. Not thread-safe.
     */
    static IntPredicate lazy(ClusterImage image, List<String> topics) {
        IntPredicate[] scope = {null};
        return shard -> {
            scope[0] = scope[0] == null ? withoutBlocking(image, topics) : scope[0];
            return scope[0].test(shard);
        };
    }

    /** Like {@link #lazy}, but looks the topics up now. The result is thread-safe. */
    static IntPredicate withoutBlocking(ClusterImage image, List<String> topics) {
        return topics.stream().allMatch(image::isTopicInMemory) ? of(image, topics)::contains : shard -> true;
    }

    /** Returns the scope of the topics, ignoring those that do not exist. */
    public static WatchScope of(ClusterImage image, Iterable<String> topics) {
        WatchScope scope = new WatchScope();
        for (String name : topics) {
            Optional<TopicImage> topic = image.topic(name);
            topic.ifPresent(scope::add);
        }
        return scope;
    }

    private void add(TopicImage topic) {
        topic.relocations()
                .forEachShard(id -> pools.computeIfAbsent(ShardImage.poolId(id), unused -> new BitSet())
                        .set(ShardImage.index(id)));
        List<Placement> rules = new ArrayList<>(topic.placements());
        for (int i = 0; i < rules.size(); i++) {
            int end = i + 1 < rules.size() ? rules.get(i + 1).fromPartition() : topic.partitionCount();
            add(rules.get(i), end - rules.get(i).fromPartition());
        }
    }

    private void add(Placement rule, int partitions) {
        BitSet shards = pools.computeIfAbsent(rule.poolId(), unused -> new BitSet());
        if (partitions >= rule.modulus()) {
            shards.set(0, rule.modulus());
        } else if (rule.stride() == 1) {
            int end = rule.first() + partitions;
            shards.set(rule.first(), Math.min(end, rule.modulus()));
            shards.set(0, Math.max(0, end - rule.modulus()));
        } else {
            for (int i = 0; i < partitions; i++) {
                shards.set(ShardImage.index(rule.shardOf(rule.fromPartition() + i)));
            }
        }
    }

    public boolean contains(int shard) {
        BitSet shards = pools.get(ShardImage.poolId(shard));
        return shards != null && shards.get(ShardImage.index(shard));
    }

    /** Visits the shard ids in ascending order. */
    public void forEach(IntConsumer action) {
        pools.forEach((pool, shards) -> shards.stream().forEach(index -> action.accept(ShardImage.id(pool, index))));
    }
}
