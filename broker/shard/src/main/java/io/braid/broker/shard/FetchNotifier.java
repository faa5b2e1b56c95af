package io.braid.broker.shard;

import io.braid.broker.shard.replica.CommitListener;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.broker.shard.replica.FetchInterests;
import io.braid.log.SharedLog;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Notifies waiting fetches when their partitions have new committed records, or when something else changed that makes them look
 * again. A row number identifies a partition only until the partition is removed or the log is truncated, so interests are dropped then.
 *
 * <p>Owned by the shard thread. A batch that no fetch waits for costs one map lookup.
 */
final class FetchNotifier implements CommitListener {
    private final SharedLog log;
    private final FetchInterests interests = new FetchInterests();
    /** Those who want to hear of everything, with the views that they read. */
    private final Map<FetchInterest, Uuid> ofAll = new HashMap<>();

    FetchNotifier(SharedLog log) {
        this.log = log;
    }

    /** Notifies the fetcher about the partition from now on; {@code row} is -1 while it has no data. */
    void add(Uuid topicId, int partition, int row, FetchInterest interest) {
        interests.add(topicId, partition, row, interest);
    }

    /** Notifies the fetcher of all that is committed from now on, for the sake of a view. */
    void addForAll(Uuid viewId, FetchInterest interest) {
        ofAll.put(interest, viewId);
    }

    /** Stops notifying the fetcher about the partition, or about all of them if it is one of a view. */
    void remove(Uuid topicId, int partition, int row, FetchInterest interest) {
        if (ofAll.remove(interest) != null) {
            return;
        }
        interests.remove(topicId, partition, row, interest);
    }

    /** The topics are gone from the metadata; their data may go later, as only the leader ends it. */
    void onTopicsDeleted(Set<Uuid> topics) {
        interests.topicsDeleted(topics, this::topicOf);
        ofAll.entrySet().removeIf(each -> {
            boolean gone = topics.contains(each.getValue());
            if (gone) {
                each.getKey().onChange();
            }
            return gone;
        });
    }

    /** Who leads the shard has changed, or its log is of no use: all look again. */
    void onRoleChanged() {
        changed();
    }

    private void changed() {
        interests.forEach(FetchInterest::onChange);
        ofAll.keySet().forEach(FetchInterest::onChange);
    }

    /** The log was truncated: all look again, and are forgotten, as rows may have other numbers. */
    void onTruncated() {
        changed();
        interests.clear();
    }

    @Override
    public void onAdvance(int partitionRow, int bytes) {
        if (!ofAll.isEmpty()) {
            ofAll.keySet().forEach(interest -> interest.onData(bytes));
        }
        if (interests.has(partitionRow)) {
            // The end of a transaction lets readers go on to what it held back, however small it is itself.
            int gained = log.transactions().isEnding(partitionRow) ? ENOUGH_BYTES : bytes;
            interests.data(topicOf(partitionRow), log.partitions().partition(partitionRow), partitionRow, gained);
        }
    }

    private Uuid topicOf(int partitionRow) {
        return new Uuid(
                log.partitions().topicIdMsb(partitionRow), log.partitions().topicIdLsb(partitionRow));
    }

    @Override
    public void onHighWatermarksKnown() {
        changed();
    }

    @Override
    public void onRowRemoved(int partitionRow) {
        interests.rowRemoved(partitionRow);
    }
}
