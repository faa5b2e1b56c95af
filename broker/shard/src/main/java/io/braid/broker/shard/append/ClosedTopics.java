package io.braid.broker.shard.append;

import io.braid.broker.peer.DeletionOwner;
import io.braid.broker.shard.component.ComponentHost;
import io.braid.broker.shard.component.ShardComponent;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.table.PartitionTable;
import io.braid.protocol.AppendCondition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The empty topics that are about to be deleted. While a topic is <em>closed</em>, the shard's leader rejects writes
 * for it, until the {@link DeletionOwner}, which may lead another shard, has decided whether to delete it. The attempt
 * also ends when the owner or this shard's leader loses its leadership.
 *
 * <p>Owned by the shard thread.
 */
public final class ClosedTopics extends ShardComponent<ComponentHost> {
    /** The result of {@link #ends} for a topic that has records. */
    static final long NOT_EMPTY = -1;

    /** An upper bound on how long a request can arrive after one that was sent later. */
    private static final long MAX_DELAY_MS = 300_000;

    private final Map<Uuid, Closed> closed = new HashMap<>();
    /** Abandoned attempts, whose close requests may still arrive. */
    private final Map<Uuid, GivenUp> givenUp = new HashMap<>();

    /** The topics of {@code ConditionalDeletions}. Any thread may remove one. */
    private Set<Uuid> fenced = ConcurrentHashMap.newKeySet();

    public ClosedTopics(ComponentHost host) {
        super(host);
    }

    /**
     * A closed topic.
     *
     * @param leaderEpoch the leader epoch of this shard
     */
    private record Closed(DeletionOwner decider, int leaderEpoch) {}

    private record GivenUp(DeletionOwner decider, long atMs) {}

    /**
     * Returns the sum of the end offsets of the topic's partitions in this shard, or {@link #NOT_EMPTY} if any of them
     * has records, even ones that consumers cannot see. An unchanged sum means that nothing was written.
     */
    static long ends(PartitionTable partitions, Uuid topic) {
        long[] ends = new long[1];
        boolean empty =
                partitions.allOfTopicMatch(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), state -> {
                    ends[0] += state.nextOffset();
                    return state.logStartOffset() == state.nextOffset();
                });
        return empty ? ends[0] : NOT_EMPTY;
    }

    /** Implements {@code Shards.ends}. */
    public void ends(List<Uuid> topics, Consumer<long[]> respond, long nowMs) {
        LongConsumer read = laterMs -> {
            if (!host.offline()) {
                respond.accept(topics.stream()
                        .mapToLong(topic -> ends(log.partitions(), topic))
                        .toArray());
            }
        };
        host.afterLoading(rows -> topics.forEach(rows::addUntilRecords), read, nowMs);
    }

    /**
     * Stops accepting writes for a topic if it is empty.
     *
     * @param due tests, given the topic's {@link #ends}, whether it has been empty for long enough
     * @param image supplies the latest metadata image
     * @return the leader epoch in which this broker closed the topic, or -1 if it did not
     */
    public int close(Uuid topic, DeletionOwner decider, LongPredicate due, Supplier<ClusterImage> image, long nowMs) {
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

    /** Rejects writes for a topic until a future completes, if its only partition has an end offset. */
    public Errors fence(TopicImage topic, int leaderEpoch, long endOffset, CompletableFuture<?> until, long nowMs) {
        host.appendPending(nowMs);
        if (host.leaderEpoch() != leaderEpoch || !replica.isWritable(topic.id(), topic.storedAs(0))) {
            return Errors.NOT_LEADER_OR_FOLLOWER;
        }
        int row = replica.find(topic.id(), topic.storedAs(0));
        if ((row < 0 ? 0 : log.partitions().nextOffset(row)) != endOffset || !fenced.add(topic.id())) {
            return AppendCondition.CONFLICT;
        }
        var unused = until.thenRun(() -> fenced.remove(topic.id()));
        return Errors.NONE;
    }

    /** Accepts writes again for a topic that the owner keeps. The owner's close request may still arrive later. */
    public void open(Uuid topic, DeletionOwner decider, long nowMs) {
        Closed now = closed.get(topic);
        if (now != null && decider.isNotBefore(now.decider())) {
            closed.remove(topic);
        }
        if (now == null || !decider.equals(now.decider())) {
            givenUp.put(topic, new GivenUp(decider, nowMs));
        }
    }

    /** Forgets deleted topics, and reopens topics whose deletion attempt has ended. */
    public void sweep(ClusterImage image, long nowMs) {
        if (host.offline()) {
            return; // A rebuilt shard may continue in the same leader epoch.
        }
        closed.entrySet()
                .removeIf(each -> image.topic(each.getKey()).isEmpty()
                        || each.getValue().leaderEpoch() != host.leaderEpoch()
                        || each.getValue().decider().isOver(image));
        givenUp.values().removeIf(each -> nowMs - each.atMs() > MAX_DELAY_MS);
    }

    /** Takes over the attempts of this shard's previous host, which led in the same epoch. */
    void inherit(ClosedTopics previous) {
        closed.putAll(previous.closed);
        givenUp.putAll(previous.givenUp);
        fenced = previous.fenced;
    }

    /** Returns whether there is nothing to sweep. */
    public boolean isEmpty() {
        return closed.isEmpty() && givenUp.isEmpty();
    }

    /** Adds the batches that may be appended to {@code welcome}, and rejects the others with a retriable error. */
    void admit(List<PartitionAppend> appends, List<PartitionAppend> welcome) {
        if (closed.isEmpty() && fenced.isEmpty()) {
            welcome.addAll(appends);
            return;
        }
        for (PartitionAppend append : appends) {
            if (closed.containsKey(append.topicId())) {
                replica.reject(
                        append,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        "the topic is being deleted because it has been empty for longer than its prefix rule allows");
            } else if (fenced.contains(append.topicId())) {
                replica.reject(append, Errors.UNKNOWN_TOPIC_OR_PARTITION, "the topic is being deleted");
            } else {
                welcome.add(append);
            }
        }
    }
}
