package io.braid.client.routing;

import io.braid.protocol.keys.KeyPlacement;
import java.util.Arrays;
import org.apache.kafka.common.Uuid;

/**
 * A topic in a Kafka cluster, with the leader and leader epoch of each partition (8 bytes per partition). Immutable.
 */
public final class ListedTopic extends TopicRoute {
    private final int[] leaders;
    private final int[] epochs;

    /**
     * Takes ownership of both arrays.
     *
     * @param leaders the leader of each partition, or {@link ShardTable#NONE}
     * @param epochs the leader epoch of each partition, or -1 if unknown
     */
    public ListedTopic(String name, Uuid id, int[] leaders, int[] epochs) {
        this(name, id, KeyPlacement.unrestricted(leaders.length), leaders, epochs);
    }

    ListedTopic(String name, Uuid id, KeyPlacement keys, int[] leaders, int[] epochs) {
        super(name, id, keys);
        if (epochs.length != leaders.length) {
            throw new IllegalArgumentException("each partition needs a leader and an epoch, but there are "
                    + leaders.length + " leaders and " + epochs.length + " epochs");
        }
        this.leaders = leaders;
        this.epochs = epochs;
    }

    /** Merges in any newer leader epochs from the previous route, because Metadata may come from a lagging broker. */
    ListedTopic notOlderThan(TopicRoute before) {
        if (!(before instanceof ListedTopic listed) || !before.id().equals(id())) {
            return this;
        }
        ListedTopic merged = this;
        for (int p = 0; p < Math.min(leaders.length, listed.leaders.length); p++) {
            if (listed.epochs[p] > merged.epochs[p] && merged.epochs[p] >= 0) {
                merged = merged == this
                        ? new ListedTopic(name(), id(), keyPlacement(), leaders.clone(), epochs.clone())
                        : merged;
                merged.leaders[p] = listed.leaders[p];
                merged.epochs[p] = listed.epochs[p];
            }
        }
        return merged;
    }

    /** Returns this topic with a new leader for one partition, or this instance if the epoch is not newer. */
    ListedTopic with(int partition, int leader, int leaderEpoch) {
        if (partition >= leaders.length || leaderEpoch <= epochs[partition]) {
            return this;
        }
        int[] newLeaders = leaders.clone();
        int[] newEpochs = epochs.clone();
        newLeaders[partition] = leader;
        newEpochs[partition] = leaderEpoch;
        return new ListedTopic(name(), id(), keyPlacement(), newLeaders, newEpochs);
    }

    @Override
    int leader(int partition, ShardTable shards) {
        return leaders[partition];
    }

    @Override
    int leaderEpoch(int partition, ShardTable shards) {
        return epochs[partition];
    }

    @Override
    boolean incomplete(ShardTable shards) {
        return Arrays.stream(leaders).anyMatch(leader -> leader == ShardTable.NONE);
    }
}
