package io.braid.broker.shard.read;

import io.braid.broker.feed.ChangeJournal;
import io.braid.broker.shard.read.PartitionChanges.PartitionId;
import io.braid.broker.shard.replica.CommitListener;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.broker.shard.replica.FetchInterests;
import io.braid.log.SharedLog;
import io.braid.log.table.PartitionTable;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Notifies waiting fetches when their partitions have new committed records, or when another change requires them to
 * check again. Owned by the shard thread. A batch that no fetch waits for costs at most two map lookups.
 */
public final class FetchNotifier implements CommitListener {
    private final SharedLog log;
    private final FetchInterests interests = new FetchInterests();

    /** The interests of view fetchers, which cover all partitions, mapped to the id of the view. */
    private final Map<FetchInterest, Uuid> viewInterests = new HashMap<>();

    private final ChangeJournal<PartitionId> journal = new ChangeJournal<>(key -> 0);

    public FetchNotifier(SharedLog log) {
        this.log = log;
    }

    /** Returns the recent changes, for readers that register no interest. It is closed on every change of role. */
    ChangeJournal<PartitionId> journal() {
        return journal;
    }

    /** Registers a fetcher's interest in a partition. */
    void add(Uuid topicId, int partition, FetchInterest interest) {
        interests.add(topicId, partition, interest);
    }

    /** Registers the interest of a view's fetcher in every committed batch. */
    void addForAll(Uuid viewId, FetchInterest interest) {
        viewInterests.put(interest, viewId);
    }

    /** Removes a fetcher's interest in the partition, or in all partitions if it reads a view. */
    void remove(Uuid topicId, int partition, FetchInterest interest) {
        if (viewInterests.remove(interest) == null) {
            interests.remove(topicId, partition, interest);
        }
    }

    /** Called when topics are deleted from the metadata. Their data may remain until the leader deletes it. */
    public void onTopicsDeleted(Set<Uuid> topics) {
        if (!interests.isEmpty()) {
            topics.forEach(interests::topicDeleted);
        }
        viewInterests.entrySet().removeIf(each -> {
            boolean removed = topics.contains(each.getValue());
            if (removed) {
                each.getKey().onChange();
            }
            return removed;
        });
    }

    /** Wakes the fetchers of a partition that is now stored elsewhere. */
    void onMovedAway(Uuid topicId, int storedAs) {
        interests.changed(topicId, storedAs);
    }

    /** Wakes all fetchers because the leader has changed or the log is offline. */
    public void onRoleChanged() {
        changed();
    }

    public void onTruncated() {
        changed();
    }

    private void changed() {
        journal.close();
        interests.changed();
        viewInterests.keySet().forEach(FetchInterest::onChange);
    }

    @Override
    public void onAdvance(int partitionRow, int bytes) {
        record(partitionRow);
        if (!viewInterests.isEmpty()) {
            long idMsb = log.partitions().topicIdMsb(partitionRow);
            long idLsb = log.partitions().topicIdLsb(partitionRow);
            int storedAs = log.partitions().partition(partitionRow);
            viewInterests.keySet().forEach(interest -> interest.onShardData(idMsb, idLsb, storedAs, bytes));
        }
        if (!interests.isEmpty()) {
            PartitionTable partitions = log.partitions();
            // A transaction marker is small, but it releases all the records that the transaction held back.
            interests.data(
                    new Uuid(partitions.topicIdMsb(partitionRow), partitions.topicIdLsb(partitionRow)),
                    partitions.partition(partitionRow),
                    log.transactions().isEnding(partitionRow) ? ENOUGH_BYTES : bytes);
        }
    }

    @Override
    public void onLogStart(int partitionRow) {
        record(partitionRow);
    }

    private void record(int row) {
        if (journal.isOpen()) {
            PartitionTable partitions = log.partitions();
            journal.add(
                    new PartitionId(partitions.topicIdMsb(row), partitions.topicIdLsb(row), partitions.partition(row)));
        }
    }

    @Override
    public void onHighWatermarksKnown() {
        changed();
    }
}
