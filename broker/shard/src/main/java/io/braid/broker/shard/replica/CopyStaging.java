package io.braid.broker.shard.replica;

import io.braid.log.config.Durability;
import io.braid.log.entry.EntryBatch;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.table.CopyNote;
import io.braid.log.table.CopyState;
import io.braid.log.table.PartitionTable;
import io.braid.log.table.TransactionTable;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.agrona.collections.IntHashSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks the changes of mirrored and moving partitions against a leader's log, and turns them into entries. A crash or a follower
 * can keep any prefix of the entries, so every prefix leaves a valid copy: the log start offset never passes the end,
 * and the time of completeness and the fault come after the batches. Owned by the shard thread.
 *
 * <p>A transaction counts as copied if it starts below the end of the partition's copies. If an unclean election loses
 * the abort markers of a promotion, the next local batch writes them again.
 */
public final class CopyStaging {
    /** A staged entry that moves an offset of a partition. A log start entry has no bytes. */
    private record Move(int entry, int row, long from, long to, int bytes) {}

    private record Staged(PartitionCopy copy, int row) {}

    private final ShardStore store;
    private final CommitState commit;
    private final ShardReplica leader;
    private final EntryBatch entries = new EntryBatch();
    private final List<Move> moves = new ArrayList<>();
    private final List<Staged> staged = new ArrayList<>();
    private final IntHashSet rows = new IntHashSet();
    private int leaderEpoch;
    /** The staged batches and records of mirrors. Moves and restores are not traffic, which the balancer would react to. */
    private int mirrored;

    private long records;
    private long nowMs;

    public CopyStaging(ShardReplica leader) {
        this.store = leader.store();
        this.commit = leader.commitState();
        this.leader = leader;
    }

    /** Returns the position of the partition in a row, or of a partition without state if the row is -1. */
    public CopyPosition position(int row) {
        if (row < 0) {
            return CopyPosition.EMPTY;
        }
        PartitionTable partitions = store.partitions();
        TransactionTable transactions = store.transactions();
        long end = partitions.nextOffset(row);
        return new CopyPosition(
                partitions.logStartOffset(row),
                end,
                transactions.openCount(row),
                transactions.firstOpen(row, end),
                partitions.copy(row));
    }

    /** Returns whether a copied transaction is open in a partition. */
    public static boolean hasOpenTransactions(ShardReplica replica, int row) {
        long copiedEnd = replica.store().partitions().copiedEnd(row);
        return copiedEnd > 0 && replica.store().transactions().firstOpen(row, copiedEnd) < copiedEnd;
    }

    /** Appends an abort marker for each copied transaction that is open in a partition. The markers are not copies. */
    public void abortTransactions(int row, long timeMs) throws IOException {
        TransactionTable transactions = store.transactions();
        for (long producerId : new TreeSet<>(transactions.openIn(row).keySet())) {
            if (transactions.firstOffset(row, producerId) < store.partitions().copiedEnd(row)) {
                short epoch = transactions.epoch(row, producerId);
                leader.appendToEach(
                        new int[] {row},
                        EndOfTransaction.of(producerId, epoch, false, 0, timeMs),
                        leader.flushesControlEntries(),
                        timeMs);
            }
        }
    }

    /** Returns the producers of this cluster that have an open transaction in a row, which may be -1. */
    public Set<Long> ownTransactions(int row) {
        Set<Long> producers = new TreeSet<>();
        if (row >= 0) {
            producers.addAll(store.transactions().openIn(row).keySet());
            producers.removeIf(id -> store.transactions().firstOffset(row, id)
                    < store.partitions().copiedEnd(row));
        }
        return producers;
    }

    /** Marks a copy that clients no longer use, and then raises its log start offset, at most to its end. */
    public void retire(int row, long logStartOffset, long timeMs) throws IOException {
        leaderEpoch = leader.leaderEpoch();
        nowMs = timeMs;
        CopyPosition before = position(row);
        Uuid id =
                new Uuid(store.partitions().topicIdMsb(row), store.partitions().topicIdLsb(row));
        PartitionCopy copy = new PartitionCopy(
                id, store.partitions().partition(row), CopiedBatches.none(before.endOffset()), Durability.NONE);
        try {
            if (!before.copy().movedAway()) {
                addNote(copy, CopyNote.of(CopyState.MOVED_AWAY, 0));
            }
            long start = addLogStart(copy, row, before.logStartOffset(), Math.min(logStartOffset, before.endOffset()));
            for (int i = 0; start == before.endOffset() && i < before.openTransactions(); i++) {
                addNote(copy, CopyNote.DROP_TRANSACTION);
            }
            flush();
        } finally {
            clear();
        }
    }

    /** Returns the log start offsets that a mirror link's appends would raise. */
    public List<LogStartAdvance> deletionsOf(List<PartitionAppend> appends) {
        List<LogStartAdvance> deletions = new ArrayList<>();
        for (PartitionAppend queued : appends) {
            CopyAppend append = (CopyAppend) queued;
            Uuid id = append.topicId();
            long start = append.copy().logStartOffset();
            int row = start > 0 ? leader.find(id, append.partition()) : -1;
            if (row >= 0 && start > store.partitions().logStartOffset(row) && append.acceptsCopies()) {
                deletions.add(new LogStartAdvance(
                        id.getMostSignificantBits(), id.getLeastSignificantBits(), append.partition(), start));
            }
        }
        return deletions;
    }

    public static boolean hasCopies(List<PartitionAppend> appends) {
        for (int i = 0; i < appends.size(); i++) {
            if (appends.get(i).isCopy()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Passes the producers' batches to {@link ShardReplica#append}, and then appends the copies in order. Afterward each
     * has a result or an error.
     *
     * @throws IOException if some were not appended completely
     */
    public void append(List<PartitionAppend> appends, long timeMs) throws IOException {
        leaderEpoch = leader.leaderEpoch();
        nowMs = timeMs;
        List<PartitionAppend> produced = new ArrayList<>();
        List<PartitionCopy> copies = new ArrayList<>();
        for (PartitionAppend append : appends) {
            if (!(append instanceof CopyAppend copied)) {
                produced.add(append);
            } else if (leader.admit(append)) {
                leader.staging().watches().onUnknownKeys(append);
                copies.add(copied.copy());
            }
        }
        try {
            leader.append(produced, nowMs);
            for (PartitionCopy copy : copies) {
                add(copy, leader.staging().transactionLimit());
            }
            flush();
        } catch (IOException | RuntimeException e) {
            clear();
            copies.stream()
                    .filter(copy -> copy.position() == null)
                    .forEach(copy -> copy.asAppend().fail(Errors.KAFKA_STORAGE_ERROR, e.getMessage()));
            throw e;
        }
    }

    private void add(PartitionCopy copy, OpenTransactionLimit.Account limit) throws IOException {
        Uuid id = copy.topicId();
        int row = store.partitions().find(id.getMostSignificantBits(), id.getLeastSignificantBits(), copy.partition());
        if (row >= 0 && rows.contains(row)) {
            flush();
        }
        CopyPosition before = position(row);
        CopyRejection rejection = check(copy, row, before, limit);
        if (rejection != null || !changes(copy, before)) {
            copy.complete(rejection, before, store.nextLsn());
            return;
        }
        row = store.partitions().findOrAdd(id.getMostSignificantBits(), id.getLeastSignificantBits(), copy.partition());
        stage(copy, row, before);
        rows.add(row);
        staged.add(new Staged(copy, row));
    }

    private CopyRejection check(PartitionCopy copy, int row, CopyPosition before, OpenTransactionLimit.Account limit) {
        if (!copy.isAccepted()) {
            return CopyRejection.NOT_MIRRORED;
        }
        if (before.hasOwnBatches() && !copy.isMoved()) {
            return CopyRejection.HAS_OWN_BATCHES;
        }
        if (before.copy().fault() != 0) {
            return CopyRejection.FAULTED;
        }
        if (before.endOffset() != copy.batches().fromOffset()) {
            return CopyRejection.WRONG_OFFSET;
        }
        return copy.batches().hasTransactions() ? checkTransactions(copy, row, before, limit) : null;
    }

    private CopyRejection checkTransactions(
            PartitionCopy copy, int row, CopyPosition before, OpenTransactionLimit.Account limit) {
        Set<Long> open = new HashSet<>();
        if (before.openTransactions() > 0 && !dropsTransactions(copy, before)) {
            open.addAll(store.transactions().openIn(row).keySet());
        }
        ByteBuffer bytes = copy.batches().bytes();
        for (int at = 0; at < bytes.limit(); at += BatchHeader.sizeInBytes(bytes, at)) {
            boolean hasRecords = BatchHeader.count(bytes, at) > 0;
            if (BatchHeader.isControl(bytes, at)) {
                if (open.remove(BatchHeader.producerId(bytes, at)) && !hasRecords) {
                    return CopyRejection.MARKER_REMOVED;
                }
            } else if (BatchHeader.isTransactional(bytes, at) && hasRecords) {
                open.add(BatchHeader.producerId(bytes, at));
            }
        }
        int added = open.size() - before.openTransactions();
        return added > 0 && !limit.tryAddCopied(added) ? CopyRejection.TOO_MANY_TRANSACTIONS : null;
    }

    /** Returns whether the source has deleted offsets that were never copied, and that may have held markers. */
    private static boolean dropsTransactions(PartitionCopy copy, CopyPosition before) {
        return before.openTransactions() > 0 && copy.logStartOffset() > before.endOffset();
    }

    private static boolean changes(PartitionCopy copy, CopyPosition before) {
        return copy.endOffset() > before.endOffset()
                || Math.min(copy.logStartOffset(), copy.endOffset()) > before.logStartOffset()
                || dropsTransactions(copy, before)
                || copy.fault() != 0
                || syncs(copy, before.copy());
    }

    private static boolean syncs(PartitionCopy copy, CopyState before) {
        return CopyNote.syncedMs(CopyNote.of((byte) 0, copy.syncedMs())) > before.syncedMs();
    }

    private void stage(PartitionCopy copy, int row, CopyPosition before) throws IOException {
        long logStart = before.logStartOffset();
        if (dropsTransactions(copy, before)) {
            // The records must be invisible before their transactions stop holding readers back.
            logStart = addLogStart(copy, row, logStart, before.endOffset());
            for (int i = 0; i < before.openTransactions(); i++) {
                addNote(copy, CopyNote.DROP_TRANSACTION);
            }
        }
        long end = before.endOffset();
        ByteBuffer bytes = copy.batches().bytes();
        long start = bytes.limit() == 0 ? 0 : Math.min(copy.logStartOffset(), BatchHeader.baseOffset(bytes, 0));
        if (start > end) {
            // Moving the log start offset first keeps the partition's size exact.
            end = addBatch(copy, row, end, emptyBatch(start - 1, copy.gapEpoch()));
            logStart = addLogStart(copy, row, logStart, start);
        }
        for (int at = 0; at < bytes.limit(); at += BatchHeader.sizeInBytes(bytes, at)) {
            end = addBatch(copy, row, end, bytes.slice(at, BatchHeader.sizeInBytes(bytes, at)));
        }
        if (end < copy.endOffset()) {
            addBatch(copy, row, end, emptyBatch(copy.endOffset() - 1, copy.gapEpoch()));
        }
        addLogStart(copy, row, logStart, Math.min(copy.logStartOffset(), copy.endOffset()));
        if (copy.fault() != 0 || (copy.endOffset() == before.endOffset() && syncs(copy, before.copy()))) {
            addNote(copy, CopyNote.of(copy.fault(), copy.syncedMs()));
        }
    }

    private static ByteBuffer emptyBatch(long offset, int epoch) {
        ByteBuffer batch = ByteBuffer.allocate(BatchHeader.SIZE);
        BatchHeader.write(batch, 0, BatchHeader.SIZE, offset, -1, offset, -1, -1, 0);
        BatchHeader.setLeaderEpoch(batch, 0, epoch);
        return batch;
    }

    /** Stages a batch that still has the source's leader epoch, and returns its end offset. */
    private long addBatch(PartitionCopy copy, int row, long from, ByteBuffer batch) throws IOException {
        makeRoom();
        long end = BatchHeader.lastOffset(batch, 0) + 1;
        long note = CopyNote.ofBatch(BatchHeader.leaderEpoch(batch, 0), end == copy.endOffset() ? copy.syncedMs() : 0);
        if (!copy.keepsEpochs()) {
            // A client that holds an epoch from another cluster would wait forever for this shard to reach it.
            BatchHeader.setLeaderEpoch(batch, 0, leaderEpoch);
        }
        if (!copy.isMoved() && !copy.isRestored()) {
            mirrored++;
            records += BatchHeader.count(batch, 0);
        }
        moves.add(new Move(entries.size(), row, from, end, batch.limit()));
        if (end <= copy.mirroredEnd()) {
            entries.addCopiedBatch(row, leaderEpoch, batch, note);
        } else {
            entries.addBatch(row, leaderEpoch, batch);
        }
        return end;
    }

    /** Returns the resulting log start offset. */
    private long addLogStart(PartitionCopy copy, int row, long from, long to) throws IOException {
        if (to <= from) {
            return from;
        }
        makeRoom();
        Uuid id = copy.topicId();
        moves.add(new Move(entries.size(), row, from, to, 0));
        entries.addLogStart(
                id.getMostSignificantBits(), id.getLeastSignificantBits(), copy.partition(), leaderEpoch, to);
        return to;
    }

    private void addNote(PartitionCopy copy, long note) throws IOException {
        makeRoom();
        Uuid id = copy.topicId();
        entries.addCopyNote(
                id.getMostSignificantBits(), id.getLeastSignificantBits(), copy.partition(), leaderEpoch, note);
    }

    private void makeRoom() throws IOException {
        if (entries.bytes() > ShardReplica.MAX_DOCUMENT_BYTES) {
            flush();
        }
        if (entries.size() == 0 && store.epochs().latestEpoch() < leaderEpoch) {
            entries.addEpochStart(leaderEpoch);
        }
    }

    private void flush() throws IOException {
        if (entries.size() == 0) {
            return;
        }
        store.append(entries, nowMs);
        leader.countAppended(mirrored, records, mirrored == 0 ? 0 : entries.bytes());
        for (Move move : moves) {
            if (move.bytes() == 0) {
                commit.onLogStart(entries.lsn(move.entry()), move.row(), move.from(), move.to());
            }
        }
        boolean committed = leader.commitImmediately(
                staged.isEmpty()
                        ? leader.flushesControlEntries()
                        : staged.stream()
                                .anyMatch(one ->
                                        one.copy().asAppend().durability().flushes()));
        for (Move move : moves) {
            if (move.bytes() > 0 && committed) {
                commit.onCommittedImmediately(move.row(), move.bytes());
            } else if (move.bytes() > 0) {
                commit.onBatch(entries.lsn(move.entry()), move.row(), move.from(), move.to(), move.bytes());
            }
        }
        for (Staged one : staged) {
            one.copy().complete(null, position(one.row()), store.nextLsn());
        }
        clear();
    }

    private void clear() {
        entries.clear();
        moves.clear();
        staged.clear();
        rows.clear();
        mirrored = 0;
        records = 0;
    }
}
