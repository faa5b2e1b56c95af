package io.braid.broker.shard.replica;

import io.braid.log.table.PartitionTable;
import io.braid.protocol.invariant.Invariants;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import org.apache.kafka.common.Uuid;

/**
 * The commit LSN of a replica and the partition offsets that follow from it. Owned by the shard thread.
 *
 * <p>The entries that were in the log when it was opened may or may not be committed, and they are not tracked by
 * partition. The high watermarks are therefore unknown until the commit LSN has passed those entries.
 */
final class CommitState {
    /** A topic deletion in the log, with the topic's batches that are not known to be committed. */
    record Deletion(long lsn, Uuid topicId, List<Integer> rows, List<UncommittedTail.Entry> batches) {}

    private final ShardStore store;
    private final CommitListener listener;
    private final UncommittedTail tail = new UncommittedTail();
    private final PendingLogStarts logStarts;
    private final ArrayDeque<Deletion> deletions = new ArrayDeque<>();
    private final Set<Uuid> dying = new HashSet<>();
    private long recoveredLsn;
    private long commitLsn;

    CommitState(ShardStore store, CommitListener listener) {
        this.store = store;
        this.listener = listener;
        this.recoveredLsn = store.nextLsn();
        this.logStarts = new PendingLogStarts(store.partitions().startsMoved() ? recoveredLsn : 0);
        this.commitLsn = store.startLsn();
    }

    long commitLsn() {
        return commitLsn;
    }

    /** Returns whether the high watermarks are known. */
    boolean known() {
        return commitLsn >= recoveredLsn;
    }

    /** Returns the partition's high watermark, or its log start offset while high watermarks are unknown. */
    long highWatermark(int row) {
        return known() ? tail.highWatermark(row, store.partitions().nextOffset(row)) : logStartOffset(row);
    }

    /** Returns the log start offset that consumers see. A change takes effect when it is committed. */
    long logStartOffset(int row) {
        return logStarts.visible(row, store.partitions().logStartOffset(row));
    }

    /** See {@link PendingLogStarts#takenBelow}. */
    long logStartsTakenBelow() {
        return logStarts.takenBelow();
    }

    LogStarts logStarts() {
        return logStarts.all(store.tableSnapshot());
    }

    /** Returns whether a partition has uncommitted entries, which are tracked by its row number. */
    boolean holds(int row) {
        return tail.holds(row) || logStarts.holds(row);
    }

    void forEachUncommitted(IntConsumer row) {
        tail.forEachRow(row);
        logStarts.forEachRow(row);
    }

    /** Returns whether there are uncommitted batches. */
    boolean hasTail() {
        return !tail.isEmpty();
    }

    /** Records an appended batch that moved a partition's log end offset. */
    void onBatch(long lsn, int row, long startOffset, long endOffset, int bytes) {
        Invariants.checkOrder(commitLsn, lsn, "a new batch is not committed yet");
        Invariants.checkOrder(startOffset, endOffset, "a batch does not lower its partition's end offset");
        tail.add(lsn, row, startOffset, endOffset, bytes);
    }

    /** Records an appended batch that is committed immediately because no other replica must acknowledge it. */
    void onCommittedImmediately(int row, int bytes) {
        listener.onAdvance(row, bytes);
    }

    /** Records a change of a log start offset, just before or after it is applied. */
    void onLogStart(long lsn, int row, long from, long to) {
        logStarts.add(lsn, store.partitions(), row, from, to);
    }

    /** Captures the state that a deletion will remove. Must be called before the deletion is applied. */
    Deletion deletion(long lsn, Uuid topicId) {
        PartitionTable partitions = store.partitions();
        List<Integer> found = new ArrayList<>();
        partitions.forEachCachedOfTopic(
                topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), found::add);
        Set<Integer> rows = new HashSet<>(found);
        return new Deletion(lsn, topicId, found, tail.isEmpty() ? List.of() : tail.of(rows::contains, partitions));
    }

    /** Records a deletion, just before or after it is applied. Its rows may be reused for other partitions. */
    void onDeletion(Deletion deletion) {
        for (int row : deletion.rows()) {
            tail.removeRow(row);
            logStarts.removeRow(row);
        }
        deletions.add(deletion);
        dying.add(deletion.topicId());
    }

    /** Returns whether the topic's deletion is in the log but uncommitted. No batch of the topic may follow it. */
    boolean isDying(Uuid topicId) {
        return !dying.isEmpty() && dying.contains(topicId);
    }

    /** Commits the entries below {@code lsn}. Returns false if they were already committed. */
    boolean advance(long lsn) {
        if (lsn <= commitLsn) {
            return false;
        }
        Invariants.checkOrder(lsn, store.nextLsn(), "the commit LSN is within the log");
        boolean knownBefore = known();
        commitLsn = lsn;
        if (!knownBefore && known()) {
            listener.onHighWatermarksKnown();
        }
        if (!tail.isEmpty()) {
            tail.commit(lsn, store.partitions()::nextOffset, listener::onAdvance);
        }
        logStarts.commit(lsn, store.partitions(), listener);
        while (!deletions.isEmpty() && deletions.peek().lsn() < lsn) {
            dying.remove(deletions.poll().topicId());
        }
        store.onCommitted(lsn);
        return true;
    }

    /** Passes the commit LSN to the log, so that the log does not treat later entries as committed. */
    void hold() {
        store.onCommitted(commitLsn);
    }

    /** Truncates the log at {@code lsn}, which may renumber the partition rows. */
    void truncate(long lsn, long nowMs) throws IOException {
        Invariants.checkOrder(commitLsn, lsn, "committed entries are not truncated");
        List<UncommittedTail.Entry> rest = tail.below(lsn, store.partitions());
        List<Deletion> kept = new ArrayList<>();
        for (Deletion deletion : deletions) {
            if (deletion.lsn() < lsn) {
                kept.add(deletion);
            } else {
                deletion.batches().stream().filter(b -> b.lsn() < lsn).forEach(rest::add);
            }
        }
        rest.sort(Comparator.comparingLong(UncommittedTail.Entry::lsn));
        store.truncateTo(lsn, nowMs);
        tail.restore(rest, store.partitions());
        logStarts.onTruncated(lsn, store.partitions());
        recoveredLsn = Math.min(recoveredLsn, lsn);
        deletions.clear();
        dying.clear();
        for (Deletion deletion : kept) {
            deletions.add(deletion);
            dying.add(deletion.topicId());
        }
    }
}
