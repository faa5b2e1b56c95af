package io.braid.broker.shard;

import io.braid.broker.peer.Decider;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.broker.shard.replica.ShardStore;
import io.braid.image.ClusterImage;
import io.braid.log.table.PartitionTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Topics that are about to be deleted because nothing is in them: the shard's leader takes no writes for them until that is decided, by the
 * leader of another shard perhaps. Once that one has lost its epoch, or this shard's leader has, nothing is decided any more.
 *
 * <p>Owned by the shard thread.
 */
final class ClosedTopics {
    /** What {@link #ends} gives when there are records. */
    static final long NOT_EMPTY = -1;

    /** No request arrives so late after the next one. */
    private static final long LONGEST_DELAY_MS = 300_000;

    private final Participation.Host host;
    private final ShardStore log;
    private final ShardReplica replica;
    private final Map<Uuid, Closed> closed = new HashMap<>();
    /** Attempts that were given up, perhaps before they came here. */
    private final Map<Uuid, GivenUp> givenUp = new HashMap<>();

    ClosedTopics(Participation.Host host, ShardStore log, ShardReplica replica) {
        this.host = host;
        this.log = log;
        this.replica = replica;
    }

    /** @param leaderEpoch of this shard */
    private record Closed(Decider decider, int leaderEpoch) {}

    private record GivenUp(Decider decider, long atMs) {}

    /**
     * The offsets at which the topic's partitions here end, all together; {@link #NOT_EMPTY} when one of them has records, if only such as no
     * consumer sees. While it stays the same nothing was written.
     */
    static long ends(PartitionTable partitions, Uuid topic) {
        long[] ends = new long[1];
        partitions.forEachOfTopic(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), row -> {
            boolean empty = partitions.logStartOffset(row) == partitions.nextOffset(row);
            ends[0] = empty && ends[0] != NOT_EMPTY ? ends[0] + partitions.nextOffset(row) : NOT_EMPTY;
        });
        return ends[0];
    }

    /**
     * Takes no more writes for a topic if it is empty.
     *
     * @param due whether it has been so for long enough, given its {@link #ends}
     * @param image the newest
     * @return the epoch in which this broker leads the shard and the topic is closed; -1 if it is not
     */
    int close(Uuid topic, Decider decider, LongPredicate due, Supplier<ClusterImage> image, long nowMs) {
        host.appendPending(nowMs);
        int leaderEpoch = host.leaderEpoch();
        if (leaderEpoch < 0 || replica.isDying(topic) || decider.isOver(image.get())) {
            return -1;
        }
        Closed current = closed.get(topic);
        if (current != null && decider.isSupersededBy(current.decider())) {
            return -1; // otherwise the end of this late attempt would reopen the topic during the current one
        }
        long ends = ends(log.partitions(), topic);
        GivenUp over = givenUp.get(topic);
        if (ends == NOT_EMPTY
                || !due.test(ends)
                || (over != null && over.decider().isNotBefore(decider))) {
            return -1;
        }
        closed.put(topic, new Closed(decider, leaderEpoch));
        return leaderEpoch;
    }

    /** The decider has found that the topic stays; what it asked before may come after this. */
    void open(Uuid topic, Decider decider, long nowMs) {
        Closed now = closed.get(topic);
        if (now != null && decider.isNotBefore(now.decider())) {
            closed.remove(topic);
        }
        if (now == null || !decider.equals(now.decider())) {
            givenUp.put(topic, new GivenUp(decider, nowMs));
        }
    }

    /** Forgets topics that are gone, and opens those about which nothing can be decided any more. */
    void sweep(ClusterImage image, long nowMs) {
        closed.entrySet()
                .removeIf(each -> image.topic(each.getKey()).isEmpty()
                        || each.getValue().leaderEpoch() != host.leaderEpoch()
                        || each.getValue().decider().isOver(image));
        givenUp.values().removeIf(each -> nowMs - each.atMs() > LONGEST_DELAY_MS);
    }

    /** Whether there is nothing to sweep. */
    boolean isEmpty() {
        return closed.isEmpty() && givenUp.isEmpty();
    }

    /** Adds the batches that may be appended to {@code welcome}; the others are to be sent again. */
    void admit(List<PartitionAppend> appends, List<PartitionAppend> welcome) {
        if (closed.isEmpty()) {
            welcome.addAll(appends);
            return;
        }
        for (PartitionAppend append : appends) {
            if (closed.containsKey(append.topicId())) {
                replica.refuse(
                        append,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        "the topic has been empty for long and is being deleted");
            } else {
                welcome.add(append);
            }
        }
    }
}
