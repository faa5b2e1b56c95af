package io.braid.log.recovery;

import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.entry.EntryType;
import io.braid.log.entry.LogPosition;
import io.braid.log.files.LogContext;
import io.braid.log.segment.Segment;
import io.braid.log.table.Checkpoint;
import io.braid.log.table.LogTables;
import io.braid.log.table.TransactionTable;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Replays unsorted segments. Applies the entries after the checkpoint to the tables, and rebuilds the in-memory index
 * of segments that have no index file.
 *
 * <p>The position of a missing entry determines its meaning. In a sealed segment, or where {@link FlushEvidence} shows
 * that the position was flushed, it is corruption: the replay reports it, skips it and continues. Anywhere else it is
 * the end of the log, because unflushed pages reach the disk in any order. Used by one thread.
 */
final class EntryReplay {
    /** The expected LSN before the first entry has been found. */
    static final long ANY_LSN = EntryScanner.ANY_LSN;

    private static final int MAX_OFFSET_REPORTS = 32;

    private final LogContext context;
    private final int logTag;
    private final LogTables tables;
    private final Checkpoint.Position from;
    private final FlushEvidence evidence;
    private final LossReport report;

    private long nextLsn;
    private Missing missingFrom;
    private int offsetReports;
    private long entries;
    private long bytes;

    /** A flushed position after which a file has no valid entry. */
    private record Missing(Segment segment, long position) {}

    /**
     * Creates a replay positioned before the first segment.
     *
     * @param from the checkpoint position; earlier entries are already in the tables
     * @param evidence shows which positions were flushed
     */
    EntryReplay(
            LogContext context,
            int logTag,
            LogTables tables,
            Checkpoint.Position from,
            FlushEvidence evidence,
            LossReport report) {
        this.context = context;
        this.logTag = logTag;
        this.tables = tables;
        this.from = from;
        this.evidence = evidence;

        this.report = report;
        this.nextLsn = from.lsn() == 0 ? 0 : ANY_LSN;
    }

    /** Returns the LSN that the next entry must have. */
    long nextLsn() {
        return nextLsn;
    }

    void resumeAt(long lsn) {
        nextLsn = lsn;
    }

    /** Returns the number of entries applied to the tables. */
    long entries() {
        return entries;
    }

    /** Returns the size of the entries applied to the tables. */
    long bytes() {
        return bytes;
    }

    /** Adds entries that were applied elsewhere to the totals. */
    void onReplayed(long count, long size) {
        entries += count;
        bytes += size;
    }

    /**
     * Replays a segment and returns whether the log ends in it.
     *
     * @param sealed whether the segment is sealed; it was then fully flushed, so a missing entry does not end the
     *     log
     */
    boolean replay(Segment segment, boolean sealed) throws IOException {
        EntryScanner scanner = new EntryScanner(segment.file().reader(), logTag);
        while (true) {
            EntryScanner.Step step = scanner.next(nextLsn);
            if (step == EntryScanner.Step.END && scanner.atEndMark()) {
                return false;
            }
            if (step != EntryScanner.Step.ENTRY) {
                long at = scanner.position();
                boolean more = scanner.search(nextLsn - 1);
                long logPosition = LogPosition.of(segment.ordinal(), at);
                boolean suspicious = more || step == EntryScanner.Step.INVALID || evidence.isBelowMark(logPosition);
                if (!sealed && !(suspicious && evidence.covers(logPosition, nextLsn))) {
                    if (more || step == EntryScanner.Step.INVALID) {
                        context.onUnsyncedTailLost(nextLsn, scanner.position() - at, "no valid entry at " + at);
                    }
                    return true;
                }
                if (!more) {
                    missingFrom = sealed && step == EntryScanner.Step.END ? null : new Missing(segment, at);
                    return !sealed && !evidence.covers(LogPosition.of(segment.ordinal() + 1, 0) - 1, nextLsn);
                }
                long lsn = scanner.lsn();
                report.lost(nextLsn, lsn, segment.file().path(), at, "no valid entry" + held(segment, at, scanner));
                nextLsn = lsn;
                missingFrom = null;
            }
            reportMissing(scanner.lsn());
            apply(segment, scanner);
        }
    }

    /** Describes the batches in a corrupt range that ends at the scanner's entry, if the segment has an index. */
    private static String held(Segment segment, long from, EntryScanner scanner) throws IOException {
        return segment.isSealed()
                ? "; the range held " + HeldBatches.describe(segment.index(), from, scanner.entryPosition())
                : "";
    }

    /** Reports invalid bytes at the end of a file, unless the next file continues without an LSN gap. */
    private void reportMissing(long lsn) {
        if (missingFrom != null && lsn != nextLsn) {
            report.lost(nextLsn, lsn, missingFrom.segment.file().path(), missingFrom.position, "no valid entry");
        }
        missingFrom = null;
    }

    /** Called after the last segment. */
    void finish() {
        if (missingFrom != null) {
            report.lost(
                    nextLsn,
                    nextLsn,
                    missingFrom.segment.file().path(),
                    missingFrom.position,
                    "flushed entries are missing");
        }
    }

    private void apply(Segment segment, EntryScanner scanner) {
        ByteBuffer buffer = scanner.buffer();
        int header = scanner.header();
        long lsn = EntryHeader.lsn(buffer, header);
        EntryType type = EntryHeader.type(buffer, header);
        nextLsn = EntryHeader.nextLsn(buffer, header);
        if (type != EntryType.TRUNCATION) {
            boolean toTables = lsn >= from.lsn(); // A repair can change the positions.
            if (toTables) {
                onReplayed(1, scanner.endPosition() - scanner.entryPosition());
            }
            apply(segment, scanner, type, lsn, toTables);
        }
        if (!segment.isSealed()) {
            if (scanner.frameOfEntry() >= 0 && type != EntryType.TRUNCATION) {
                segment.rows().mark(lsn, scanner.frameOfEntry());
            }
            segment.endsAt(nextLsn, scanner.endPosition());
        }
    }

    private void apply(Segment segment, EntryScanner scanner, EntryType type, long lsn, boolean toTables) {
        ByteBuffer buffer = scanner.buffer();
        int header = scanner.header();
        long msb = EntryHeader.topicIdMsb(buffer, header);
        long lsb = EntryHeader.topicIdLsb(buffer, header);
        int partition = EntryHeader.partition(buffer, header);
        if (toTables) {
            tables.onFormat(EntryHeader.counts(buffer, header), lsn);
            tables.onEpoch(EntryHeader.leaderEpoch(buffer, header), lsn);
        }
        if (type == EntryType.BATCH) {
            int batch = scanner.payload();
            int row = toTables
                    ? tables.partitions.findOrAdd(msb, lsb, partition)
                    : tables.partitions.find(msb, lsb, partition);
            if (toTables && EntryHeader.isCopiedBatch(buffer, header)) {
                tables.onCopiedBatch(
                        row, buffer, batch, EntryHeader.copyNote(buffer, header), TransactionTable.SETTLED);
            } else if (toTables) {
                reportOffsetsLost(row, segment, scanner);
                tables.onBatch(row, buffer, batch);
            }
            if (!segment.isSealed() && row >= 0) {
                long position = scanner.payloadPosition();
                segment.rows().add(tables.partitions, row, buffer, batch, position);
            } else if (!segment.isSealed()) {
                segment.rows().skip(BatchHeader.sizeInBytes(buffer, batch));
            }
        } else if (toTables) {
            ControlReplay.apply(tables, buffer, header);
        }
    }

    /** After a loss of entries, reports the missing offsets that the next batch of a partition reveals. */
    private void reportOffsetsLost(int row, Segment segment, EntryScanner scanner) {
        long baseOffset = BatchHeader.baseOffset(scanner.buffer(), scanner.payload());
        long expected = tables.partitions.nextOffset(row);
        if (report.lost().isPresent() && baseOffset > expected && offsetReports++ < MAX_OFFSET_REPORTS) {
            String partition = HeldBatches.partition(EntryHeader.key(scanner.buffer(), scanner.header()));
            String reason = partition + " offsets " + expected + ".." + (baseOffset - 1) + " were lost";
            report.corruption(scanner.lsn(), scanner.lsn(), segment.file().path(), scanner.entryPosition(), reason);
        }
    }
}
