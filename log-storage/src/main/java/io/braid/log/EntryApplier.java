package io.braid.log;

import io.braid.log.entry.AppliedEntries;
import io.braid.log.entry.ControlEntry;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryType;
import io.braid.log.entry.ReplicatedRun;
import io.braid.log.remote.ObjectName;
import io.braid.log.retention.ReclaimSignal;
import io.braid.log.segment.Segment;
import io.braid.log.table.LogTables;
import io.braid.log.table.TransactionTable;
import io.braid.log.write.SegmentWriter;
import io.braid.protocol.invariant.Invariants;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;

/**
 * Applies newly appended entries to the tables and to the active segment's index, and can undo uncommitted entries.
 * Owned by the shard thread unless a method says "any thread".
 */
final class EntryApplier {
    private final ReclaimSignal reclaim;
    private final UndoLog undo = new UndoLog();

    private LogTables tables;
    private long nextLsn;
    private volatile long commitLsn = Long.MAX_VALUE;

    EntryApplier(ReclaimSignal reclaim) {
        this.reclaim = reclaim;
    }

    /** Starts after recovery. */
    void start(LogTables recovered, long lsn) {
        tables = recovered;
        nextLsn = lsn;
        undo.clear(lsn);
    }

    LogTables tables() {
        return tables;
    }

    long nextLsn() {
        return nextLsn;
    }

    /** Resets the next LSN, for a truncation that is followed by a replay of the log. */
    void nextLsn(long lsn) {
        nextLsn = lsn;
    }

    /** Returns the LSN below which entries are never undone. Any thread. */
    long commitLsn() {
        return commitLsn;
    }

    void onCommitted(long lsn) {
        if (commitLsn != Long.MAX_VALUE) {
            Invariants.checkOrder(commitLsn, lsn, "the commit LSN does not decrease");
        }
        commitLsn = lsn;
        undo.onCommitted(lsn);
        tables.transactions.onCommitted(tables.partitions, lsn);
    }

    /** Applies the entries. The first entry's header is at {@code position} in the segment. */
    void apply(EntryBatch entries, Segment active, long position) {
        if (entries.type(0) == EntryType.TRUNCATION) {
            return;
        }
        active.rows().mark(nextLsn, position - SegmentWriter.FRAME_BYTES);
        long at = position;
        long endBefore = active.endPosition();
        for (int i = 0; i < entries.size(); i++) {
            EntryType type = entries.type(i);
            tables.onFormat(entries.counts(), nextLsn);
            tables.onEpoch(entries.leaderEpoch(i), nextLsn);
            if (type == EntryType.BATCH) {
                ByteBuffer payload = entries.payload(i);
                int row = entries.row(i);
                if (entries.isCopiedBatch(i)) {
                    applyCopiedBatch(endBefore, row, payload, payload.position(), entries.offset(i));
                } else {
                    applyBatch(endBefore, row, payload, payload.position());
                }
                active.rows().add(tables.partitions, row, payload, payload.position(), at + EntryHeader.SIZE);
            } else {
                applyControl(
                        endBefore,
                        new ControlEntry(
                                type,
                                entries.idMsb(i),
                                entries.idLsb(i),
                                entries.partition(i),
                                entries.offset(i),
                                entries.payload(i)),
                        AppliedEntries.NONE);
            }
            onApplied(entries.nextLsn(i));
            at += entries.entryBytes(i);
            endBefore = at;
        }
    }

    /**
     * Like {@link #apply(EntryBatch, Segment, long)}, for one document of a replicated run. Notifies the listener of
     * each entry.
     */
    void apply(ReplicatedRun run, int document, Segment active, long position, AppliedEntries listener) {
        active.rows().mark(nextLsn, position - SegmentWriter.FRAME_BYTES);
        ByteBuffer bytes = run.bytes();
        long at = position;
        long endBefore = active.endPosition();
        for (int i = run.firstEntry(document); i < run.endEntry(document); i++) {
            int header = run.header(i);
            EntryType type = EntryHeader.type(bytes, header);
            long idMsb = EntryHeader.topicIdMsb(bytes, header);
            long idLsb = EntryHeader.topicIdLsb(bytes, header);
            int partition = EntryHeader.partition(bytes, header);
            tables.onFormat(EntryHeader.counts(bytes, header), nextLsn);
            tables.onEpoch(EntryHeader.leaderEpoch(bytes, header), nextLsn);
            if (type == EntryType.BATCH) {
                int payload = EntryHeader.payload(bytes, header);
                int row = tables.partitions.findOrAdd(idMsb, idLsb, partition);
                long start = tables.partitions.nextOffset(row);
                if (EntryHeader.isCopiedBatch(bytes, header)) {
                    applyCopiedBatch(endBefore, row, bytes, payload, EntryHeader.copyNote(bytes, header));
                } else {
                    applyBatch(endBefore, row, bytes, payload);
                }
                active.rows().add(tables.partitions, row, bytes, payload, at + (payload - header));
                listener.onBatch(
                        nextLsn,
                        row,
                        start,
                        tables.partitions.nextOffset(row),
                        EntryHeader.payloadLength(bytes, header));
            } else {
                applyControl(endBefore, ControlEntry.at(bytes, header), listener);
            }
            onApplied(EntryHeader.nextLsn(bytes, header));
            at += run.entryBytes(i);
            endBefore = at;
        }
    }

    /** Advances past the entry that was just applied. */
    private void onApplied(long next) {
        Invariants.checkOrder(nextLsn + 1, next, "each entry advances the LSN");
        if (nextLsn >= commitLsn) {
            undo.onApplied(next);
        }
        nextLsn = next;
    }

    /** @param endBefore the end position of the previous entry in the segment */
    private void applyBatch(long endBefore, int row, ByteBuffer buffer, int batch) {
        Invariants.checkOrder(
                tables.partitions.nextOffset(row), BatchHeader.baseOffset(buffer, batch), "offsets are not reused");
        boolean uncommitted = nextLsn >= commitLsn;
        if (uncommitted) {
            undo.onBatch(nextLsn, endBefore, tables, row, buffer, batch);
        }
        tables.onBatch(row, buffer, batch, uncommitted ? nextLsn : TransactionTable.SETTLED);
    }

    private void applyCopiedBatch(long endBefore, int row, ByteBuffer buffer, int batch, long note) {
        tables.onCopiedBatch(row, buffer, batch, note, prepareCopy(endBefore, row));
    }

    /** Makes the next entry of a copied partition undoable unless it is committed, and returns its LSN for the tables. */
    private long prepareCopy(long endBefore, int row) {
        if (nextLsn < commitLsn) {
            return TransactionTable.SETTLED;
        }
        undo.onCopy(nextLsn, endBefore, tables, row);
        return nextLsn;
    }

    /** Applies an entry that is not a batch. Each case first records how to undo the entry, unless it is committed. */
    private void applyControl(long endBefore, ControlEntry entry, AppliedEntries listener) {
        switch (entry.type()) {
            case LOG_START, LOG_STARTS ->
                entry.forEachLogStart((idMsb, idLsb, partition, offset) -> {
                    listener.onLogStart(nextLsn, idMsb, idLsb, partition, offset);
                    applyLogStart(endBefore, idMsb, idLsb, partition, offset);
                });
            case TOPIC_DELETED -> {
                listener.onTopicDeleted(nextLsn, entry.idMsb(), entry.idLsb());
                deleteTopic(endBefore, entry.idMsb(), entry.idLsb());
            }
            case COPY_NOTE -> {
                int row = tables.partitions.findOrAdd(entry.idMsb(), entry.idLsb(), entry.partition());
                tables.onCopyNote(row, entry.offset(), prepareCopy(endBefore, row));
            }
            case EPOCH_START -> prepareMark(endBefore);
            case ARCHIVE_CUT -> {
                prepareMark(endBefore);
                tables.archive.onCut(nextLsn);
            }
            case ARCHIVE_CATALOG -> {
                prepareMark(endBefore);
                tables.archive.onCatalog(nextLsn, new ObjectName(entry.partition(), entry.idLsb()), commitLsn);
            }
            case BATCH, TRUNCATION -> throw new IllegalArgumentException("unexpected entry type " + entry.type());
        }
    }

    private void applyLogStart(long endBefore, long idMsb, long idLsb, int partition, long offset) {
        boolean uncommitted = nextLsn >= commitLsn;
        if (uncommitted) {
            undo.onLogStart(nextLsn, endBefore, tables, tables.partitions.findOrAdd(idMsb, idLsb, partition));
        }
        tables.onLogStart(idMsb, idLsb, partition, offset, uncommitted ? nextLsn : TransactionTable.SETTLED);
        reclaim.raise();
    }

    private void deleteTopic(long endBefore, long idMsb, long idLsb) {
        if (nextLsn >= commitLsn) {
            undo.deleteTopic(nextLsn, endBefore, tables, idMsb, idLsb);
        } else {
            tables.onTopicDeleted(idMsb, idLsb);
        }
        reclaim.raise();
    }

    /** Makes the next entry, which changes no partition, undoable unless it is committed. */
    private void prepareMark(long endBefore) {
        if (nextLsn >= commitLsn) {
            undo.onMark(nextLsn, endBefore);
        }
    }

    /** Returns whether {@link #undo} can revert the entries starting at {@code lsn}. */
    boolean canUndo(long lsn) {
        return undo.reaches(lsn);
    }

    /**
     * Reverts the entries starting at {@code lsn}, which must all be in the active segment, and moves the segment's end
     * back before them.
     */
    void undo(long lsn, Segment active) {
        active.endsAt(lsn, undo.undo(lsn, tables));
        active.rows().cutMarks(lsn);
        nextLsn = lsn;
    }
}
