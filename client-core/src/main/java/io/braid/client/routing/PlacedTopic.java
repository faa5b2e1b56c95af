package io.braid.client.routing;

import io.braid.protocol.keys.KeyPlacement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** A topic in a Braid cluster, with the placement rules that map any number of partitions to shards. Immutable. */
public final class PlacedTopic extends TopicRoute {
    private static final int INTS = 5;

    private final int[] rules; // from, pool, first, stride, modulus; sorted by from

    /**
     * Maps each partition {@code p >= from} to the shard {@code pool[(first + (p - from) * stride) mod modulus]}.
     *
     * @param first must be less than the modulus
     */
    public record Rule(int from, int pool, int first, int stride, int modulus) {
        public Rule {
            if (from < 0 || pool < 0 || modulus < 1 || first < 0 || first >= modulus || stride < 1) {
                throw new IllegalArgumentException("invalid placement: from=" + from + " pool=" + pool + " first="
                        + first + " stride=" + stride + " modulus=" + modulus);
            }
        }
    }

    /**
     * Creates a topic from its placement rules.
     *
     * @param rules sorted by first partition, starting at 0
     */
    public PlacedTopic(String name, Uuid id, int partitionCount, List<Rule> rules) {
        this(name, id, KeyPlacement.unrestricted(partitionCount), rules);
    }

    /** Like the other constructor, for a topic that may have {@code key.partitioner}. */
    public PlacedTopic(String name, Uuid id, KeyPlacement keys, List<Rule> rules) {
        super(name, id, keys);
        if (rules.isEmpty() || rules.get(0).from() != 0) {
            throw new IllegalArgumentException("the placements of topic " + name + " do not start at partition 0");
        }
        this.rules = new int[rules.size() * INTS];
        int at = 0;
        int previous = -1;
        for (Rule rule : rules) {
            if (rule.from() <= previous) {
                throw new IllegalArgumentException("the placements of topic " + name + " are out of order");
            }
            previous = rule.from();
            this.rules[at++] = rule.from();
            this.rules[at++] = rule.pool();
            this.rules[at++] = rule.first();
            this.rules[at++] = rule.stride();
            this.rules[at++] = rule.modulus();
        }
    }

    /** Creates a topic with one partition, in the shard with the given id. */
    public static PlacedTopic inShard(String name, Uuid id, int shard) {
        int index = shard & 0xffff;
        return new PlacedTopic(name, id, 1, List.of(new Rule(0, shard >>> 16, index, 1, index + 1)));
    }

    /** Returns the id of the partition's shard: pool id * 65,536 + index in the pool. */
    public int shardOf(int partition) {
        int low = 0;
        int high = rules.length / INTS - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (rules[middle * INTS] <= partition) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        int at = low * INTS;
        long step = (long) (partition - rules[at]) * rules[at + 3];
        return rules[at + 1] << 16 | (int) ((rules[at + 2] + step) % rules[at + 4]);
    }

    /** Returns the topic's shards, each with one of its partitions. */
    public Map<Integer, Integer> partitionByShard() {
        Map<Integer, Integer> shards = new HashMap<>();
        for (int at = 0; at < rules.length; at += INTS) {
            int first = rules[at];
            int end = at + INTS < rules.length ? rules[at + INTS] : partitionCount();
            for (int partition = first; partition < end && partition - first < rules[at + 4]; partition++) {
                shards.putIfAbsent(shardOf(partition), partition);
            }
        }
        return shards;
    }

    @Override
    int leader(int partition, ShardTable shards) {
        return shards.leader(shardOf(partition));
    }

    @Override
    int leaderEpoch(int partition, ShardTable shards) {
        return shards.leaderEpoch(shardOf(partition));
    }

    @Override
    boolean incomplete(ShardTable shards) {
        return false; // the watch reports leader changes
    }
}
