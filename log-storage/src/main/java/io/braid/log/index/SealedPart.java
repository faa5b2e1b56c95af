package io.braid.log.index;

import java.io.IOException;
import java.util.Optional;

/** A partition's batches in a segment with an index file. */
record SealedPart(PartitionChain chain, SegmentIndex index, DirectoryEntry entry) implements SegmentPart {
    private static final int NONE = -1;

    @Override
    public int segment() {
        return index.info().firstSegment();
    }

    @Override
    public long firstOffset() {
        return entry.firstOffset();
    }

    @Override
    public long lastOffset() {
        return entry.lastOffset();
    }

    @Override
    public int lastLeaderEpoch() {
        return entry.lastLeaderEpoch();
    }

    @Override
    public long bytes() {
        return entry.bytes();
    }

    @Override
    public long maxTimestamp() {
        return entry.maxTimestamp();
    }

    long runningMaxTimestamp() {
        return entry.runningMaxTimestamp();
    }

    @Override
    public long sealedMs() {
        return index.info().sealedMs();
    }

    @Override
    public Optional<SegmentPart> previous() throws IOException {
        return chain.find(entry.previousSegment(), NONE, segment());
    }

    @Override
    public Optional<SegmentPart> jump() throws IOException {
        boolean shortcut = entry.jumpSegment() != entry.previousSegment();
        return shortcut ? chain.find(entry.jumpSegment(), NONE, segment()) : Optional.empty();
    }

    @Override
    public Optional<BatchLocation> floor(long offset) throws IOException {
        return batch(index.floor(entry, offset));
    }

    @Override
    public Optional<BatchLocation> firstAfterEpoch(int leaderEpoch) throws IOException {
        return batch(where((batch, limit) -> batch.leaderEpoch() > limit, leaderEpoch));
    }

    @Override
    public Optional<BatchLocation> firstWithTimestamp(long timestamp, long fromOffset) throws IOException {
        int first = ceiling(fromOffset);
        int found = whereReaching(timestamp);
        if (first == NONE || found == NONE || found >= first) {
            return first == NONE ? Optional.empty() : batch(found);
        }
        // A batch before fromOffset reached the timestamp first, so the running maximum is useless. Scan the rest.
        for (int row = first; row < end(); row++) {
            if (index.row(row).maxTimestamp() >= timestamp) {
                return batch(row);
            }
        }
        return Optional.empty();
    }

    @Override
    public Optional<BatchLocation> withMaxTimestamp(long fromOffset, long endOffset) throws IOException {
        int first = ceiling(fromOffset);
        int last = index.floor(entry, endOffset - 1);
        if (first == NONE || last < first) {
            return Optional.empty();
        }
        long greatest = index.row(last).runningMaxTimestamp();
        int best = whereReaching(greatest);
        if (best < first) {
            best = first;
            greatest = Long.MIN_VALUE;
            for (int row = first; row <= last; row++) {
                long timestamp = index.row(row).maxTimestamp();
                best = timestamp > greatest ? row : best;
                greatest = Math.max(greatest, timestamp);
            }
        }
        return batch(best);
    }

    private int whereReaching(long timestamp) throws IOException {
        return where((batch, limit) -> batch.runningMaxTimestamp() >= limit, timestamp);
    }

    private int ceiling(long offset) throws IOException {
        return index.ceiling(entry, offset);
    }

    private int where(SegmentIndex.BatchTest test, long argument) throws IOException {
        return index.oldestWhere(entry, test, argument);
    }

    private Optional<BatchLocation> batch(int row) throws IOException {
        return row == NONE ? Optional.empty() : Optional.of(index.batch(row));
    }

    private int end() {
        return entry.firstRow() + entry.batches();
    }

    @Override
    public BatchRun from(long offset) throws IOException {
        int first = ceiling(offset);
        return new Run(first == NONE ? end() : first);
    }

    /** Iterates over consecutive rows of the file. */
    private final class Run implements BatchRun {
        private int row;

        Run(int row) {
            this.row = row;
        }

        @Override
        public void skipToLast() {
            row = Math.max(row, end() - 1);
        }

        @Override
        public boolean next(BatchCursor into) throws IOException {
            if (row >= end()) {
                return false;
            }
            BatchRow batch = index.row(row++);
            into.set(
                    segment(),
                    batch.position(),
                    batch.sizeBytes(),
                    batch.baseOffset(),
                    batch.lastOffset(),
                    batch.leaderEpoch(),
                    batch.maxTimestamp(),
                    sealedMs(),
                    batch.lsn());
            return true;
        }
    }
}
