package io.braid.log.inspect;

import static io.braid.log.inspect.SegmentPath.COMPACTED;
import static io.braid.log.inspect.SegmentPath.UNSEALED;

import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentStore;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.entry.EntryType;
import io.braid.log.entry.SortedVisitor;
import io.braid.log.files.LogFiles;
import io.braid.log.index.SegmentIndex;
import io.braid.log.legacy.LegacyCompaction;
import io.braid.log.recovery.HeldBatches;
import io.braid.log.sorted.IndexFile;
import io.braid.log.sorted.SortedFile;
import io.braid.log.table.Checkpoint;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Reads a log's segments and their indexes in order for {@link LogInspection}. Used by one thread; blocks. */
final class SegmentInspection {
    private final SegmentStore store;
    private final LogVisitor visitor;
    private final int logTag;
    private final InspectedLogStarts starts;
    private final InspectedCompactedEnds compacted;
    private final Optional<Checkpoint> checkpoint;
    /** Segments from this ordinal on may lack an index file: a killed process may not have written it yet. */
    private final int unindexedFrom;

    private long nextLsn = -1;

    SegmentInspection(
            SegmentStore store,
            LogVisitor visitor,
            int logTag,
            InspectedLogStarts starts,
            InspectedCompactedEnds compacted,
            Optional<Checkpoint> checkpoint,
            int unindexedFrom) {
        this.store = store;
        this.visitor = visitor;
        this.logTag = logTag;
        this.starts = starts;
        this.compacted = compacted;
        this.checkpoint = checkpoint;
        this.unindexedFrom = unindexedFrom;
    }

    /** Inspects a segment whose file exists. */
    void inspect(SegmentPath segment) throws IOException {
        SegmentTally tally = new SegmentTally(starts);
        long bytes;
        try {
            bytes = Files.size(segment.path());
            if (segment.isSorted()) {
                sorted(segment, tally);
            } else {
                appended(segment, tally);
            }
        } catch (NoSuchFileException e) {
            return; // deleted, or sealed under another name, during the inspection
        }
        if (!segment.is(UNSEALED)) {
            index(segment, tally, bytes);
        }
        visitor.onSegment(tally.segment(segment, bytes));
    }

    /** Reports a missing segment file, unless its index shows that it was dead and therefore being deleted. */
    void inspectLost(LogFiles.Sealed lost) throws IOException {
        try (SegmentIndex index = SegmentIndex.open(store, LogFiles.index(lost.path()), () -> {})) {
            if (index.anyMatch(entry -> isLive(-1, entry.key(), entry.lastOffset()))) {
                visitor.onProblem(new LogProblem(
                        lost.path(), 0, "missing; it held " + HeldBatches.describe(index, 0, Long.MAX_VALUE)));
            }
        } catch (IOException e) {
            visitor.onProblem(new LogProblem(lost.path(), 0, "missing, and its index cannot be read"));
        }
    }

    private void problem(SegmentTally tally, Path file, long position, String description) {
        tally.problems++;
        visitor.onProblem(new LogProblem(file, position, description));
    }

    private void appended(SegmentPath segment, SegmentTally tally) throws IOException {
        try (RangeReader reader = store.open(segment.path())) {
            EntryScanner scanner = new EntryScanner(reader, logTag);
            scanner.bufferEntireEntries();
            while (true) {
                EntryScanner.Step step = scanner.next(EntryScanner.ANY_LSN);
                if (step != EntryScanner.Step.ENTRY && !skipsCorruption(segment, tally, scanner, step, reader.size())) {
                    return;
                }
                entry(segment, tally, scanner);
            }
        }
    }

    /** Reports and skips corrupt bytes. Returns false at the end of the segment. */
    private boolean skipsCorruption(
            SegmentPath segment, SegmentTally tally, EntryScanner scanner, EntryScanner.Step step, long size)
            throws IOException {
        long at = scanner.position();
        boolean sealed = !segment.is(UNSEALED);
        long flushedLsn = checkpoint.map(found -> found.at().lsn()).orElse(0L);
        if (step == EntryScanner.Step.END
                && (scanner.atEndMark() || at >= size || (!sealed && scanner.atUnfinishedDocument(flushedLsn)))) {
            return false;
        }
        if (scanner.search(EntryScanner.ANY_LSN)) {
            problem(tally, segment.path(), at, "no valid entry up to " + scanner.entryPosition());
            return true;
        }
        if (sealed || step == EntryScanner.Step.INVALID) {
            problem(
                    tally,
                    segment.path(),
                    at,
                    "no valid entry after this position" + (sealed ? "" : "; the log may end here"));
        }
        return false;
    }

    private void entry(SegmentPath segment, SegmentTally tally, EntryScanner scanner) {
        ByteBuffer buffer = scanner.buffer();
        int header = scanner.header();

        long lsn = EntryHeader.lsn(buffer, header);
        lsn(segment, tally, lsn, EntryHeader.nextLsn(buffer, header), scanner.entryPosition());
        Optional<ByteBuffer> batch = Optional.empty();
        if (EntryHeader.isBatch(buffer, header)) {
            int at = scanner.payload();
            batch = Optional.of(buffer.slice(at, BatchHeader.sizeInBytes(buffer, at)));
            batch(segment, tally, lsn, EntryHeader.key(buffer, header), batch.get(), scanner.payloadPosition());
        }
        visitor.onEntry(describe(segment, scanner.entryPosition(), buffer, header, batch));
    }

    private static InspectedEntry describe(
            SegmentPath segment, long position, ByteBuffer buffer, int header, Optional<ByteBuffer> batch) {
        return new InspectedEntry(
                segment.path(),
                position,
                EntryHeader.lsn(buffer, header),
                EntryHeader.type(buffer, header).displayName(),
                EntryHeader.leaderEpoch(buffer, header),
                EntryHeader.key(buffer, header).topicId(),
                EntryHeader.partition(buffer, header),
                EntryHeader.baseOffset(buffer, header),
                batch,
                EntryHeader.isCopiedBatch(buffer, header));
    }

    /** Checks that an LSN follows the previous one. */
    private void lsn(SegmentPath segment, SegmentTally tally, long lsn, long following, long position) {
        boolean truncation = following == lsn;
        if (!truncation && nextLsn >= 0 && lsn != nextLsn && (tally.entries > 0 || lsn < nextLsn)) {
            problem(tally, segment.path(), position, "found LSN " + lsn + " but expected " + nextLsn);
        }
        nextLsn = following;
        tally.onEntry(lsn, following);
    }

    /** Returns whether retention keeps a batch and no run after {@code run} supersedes it. Pass -1 for a batch outside runs. */
    private boolean isLive(int run, PartitionKey key, long lastOffset) {
        return lastOffset >= compacted.endAfter(run, key) && starts.isLive(key, lastOffset);
    }

    private void batch(
            SegmentPath segment, SegmentTally tally, long lsn, PartitionKey key, ByteBuffer batch, long position) {
        long lastOffset = BatchHeader.lastOffset(batch, 0);
        tally.onBatch(key, batch, position, isLive(segment.is(COMPACTED) ? segment.run() : -1, key, lastOffset));
        if (checkpoint.isPresent()
                && !segment.is(COMPACTED)
                && lsn < checkpoint.get().at().lsn()) {
            PartitionState state = starts.of(key);
            if (state != null && state.nextOffset() <= lastOffset) {
                problem(
                        tally,
                        segment.path(),
                        position,
                        "offset " + lastOffset + " of " + HeldBatches.partition(key)
                                + " is beyond the checkpoint's log end offset " + state.nextOffset());
            }
        }
    }

    private void sorted(SegmentPath segment, SegmentTally tally) throws IOException {
        if (!LegacyCompaction.is(segment.path())) {
            try (SortedFile file = SortedFile.open(store, segment.path(), logTag)) {
                if (file.info().isEmpty()) {
                    problem(tally, segment.path(), 0, "the file header is corrupt");
                }
            }
        }
        SortedFile.forEach(store, segment.path(), logTag, new SortedVisitor() {
            private PartitionKey key;
            private long copiedEnd;

            @Override
            public void onPartition(PartitionKey partition, int previousSegment) {
                key = partition;
                copiedEnd = 0;
            }

            @Override
            public void onCopies(long endOffset, int sourceEpoch) {
                copiedEnd = endOffset;
            }

            @Override
            public void onBatch(long lsn, ByteBuffer batch, long position) {
                ByteBuffer bytes = batch.slice(0, BatchHeader.sizeInBytes(batch, 0));
                tally.onBatchEntry(lsn);
                SegmentInspection.this.batch(segment, tally, lsn, key, bytes, position);
                visitor.onEntry(new InspectedEntry(
                        segment.path(),
                        position,
                        lsn,
                        EntryType.BATCH.displayName(),
                        BatchHeader.leaderEpoch(bytes, 0),
                        key.topicId(),
                        key.partition(),
                        BatchHeader.baseOffset(bytes, 0),
                        Optional.of(bytes),
                        BatchHeader.baseOffset(bytes, 0) < copiedEnd));
            }

            @Override
            public void onControl(ByteBuffer entry) {
                long lsn = EntryHeader.lsn(entry, 0);
                if (!EntryHeader.isIntactControl(entry, 0, new CRC32C())) {
                    problem(tally, segment.path(), 0, "a non-batch entry has a checksum mismatch");
                    return;
                }
                tally.onEntry(lsn, lsn + 1);
                visitor.onEntry(describe(segment, 0, entry, 0, Optional.empty()));
            }

            @Override
            public void onCorruption(long position, String reason) {
                problem(tally, segment.path(), position, reason);
            }
        });
        nextLsn = segment.is(COMPACTED) ? nextLsn : Math.max(nextLsn, tally.endLsn());
    }

    /** Verifies every page of the index, and that it lists exactly the batches in the segment. */
    private void index(SegmentPath segment, SegmentTally tally, long bytes) throws IOException {
        Path path = LogFiles.index(segment.path());
        try (SegmentIndex index = IndexFile.open(store, segment.path(), () -> {})) {
            index.verify();
            SegmentTally known = SegmentTally.of(index, starts);
            if (index.info().endPosition() > bytes) {
                problem(
                        tally,
                        segment.path(),
                        bytes,
                        "ends here instead of at " + index.info().endPosition() + "; the missing part held "
                                + HeldBatches.describe(index, bytes, Long.MAX_VALUE));
            } else if (!known.hasSameBatches(tally)) {
                problem(
                        tally,
                        path,
                        0,
                        "lists " + known.indexable() + " batches, but the segment has " + tally.indexable()
                                + (known.indexable() == tally.indexable() ? " different ones" : ""));
            }
        } catch (NoSuchFileException e) {
            if ((segment.isSorted() || segment.ordinal() < unindexedFrom) && tally.isLive()) {
                problem(tally, path, 0, "missing; the node will rebuild it");
            }
        } catch (IOException e) {
            problem(tally, path, 0, e.getMessage() + "; the node will rebuild it");
        }
    }
}
