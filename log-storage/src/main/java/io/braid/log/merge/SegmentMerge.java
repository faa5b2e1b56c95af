package io.braid.log.merge;

import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.SegmentWalk;
import io.braid.log.retention.BatchSelector;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies a selector to all batches of adjacent segments, by ascending partition key and then by ascending offset, and writes
 * the survivors. Segments count as adjacent if all segments between them have been deleted. Each {@link #advance} reads a
 * bounded number of bytes, so that the caller can throttle the merge. Owned by one thread at a time; blocks.
 */
final class SegmentMerge implements MergeSlices.Merge {
    /** Receives the batches that survive a merge, in input order. */
    interface Output {
        /**
         * Adds a batch, which is valid only during the call.
         *
         * @param first whether it is the first survivor of its partition
         */
        void add(SourceBatch batch, boolean first) throws IOException;
    }

    private final List<MergeSource> sources;
    private final BatchSelector rule;
    private final Output output;
    private final SourceBatch current = new SourceBatch();
    private final List<SegmentWalk> walks = new ArrayList<>();

    /** The current directory entry of each walk, or null once that walk has ended. */
    private final List<DirectoryEntry> heads = new ArrayList<>();

    /** The indexes of the sources that hold the current partition. */
    private final List<Integer> holders = new ArrayList<>();

    private int batchesLeft;
    private int holder;
    private int batch;
    private boolean hasSurvivor;

    /** @param sources prepared sources in log order */
    SegmentMerge(List<MergeSource> sources, BatchSelector rule, Output output) throws IOException {
        this.sources = List.copyOf(sources);
        this.rule = rule;
        this.output = output;
        for (MergeSource source : sources) {
            SegmentWalk walk = new SegmentWalk(source.segment.index());
            walks.add(walk);
            heads.add(walk.next().orElse(null));
        }
    }

    @Override
    public long bytesRead() {
        return current.bytesRead();
    }

    @Override
    public boolean advance(long maxBytes) throws IOException {
        long limit = bytesRead() + maxBytes;
        while (bytesRead() < limit) {
            if (batchesLeft == 0 && !nextPartition()) {
                return true;
            }
            nextBatch();
            if (rule.keeps(current)) {
                output.add(current, !hasSurvivor);
                hasSurvivor = true;
            }
        }
        return false;
    }

    /** Advances to the next partition, which has at least one batch. Returns false at the end. */
    private boolean nextPartition() throws IOException {
        for (int source : holders) {
            heads.set(source, walks.get(source).next().orElse(null));
        }
        holders.clear();
        DirectoryEntry first = null;
        for (DirectoryEntry head : heads) {
            first = head != null && (first == null || head.key().compareTo(first.key()) < 0) ? head : first;
        }
        if (first == null) {
            return false;
        }
        for (int i = 0; i < heads.size(); i++) {
            if (heads.get(i) != null && heads.get(i).key().equals(first.key())) {
                holders.add(i);
                batchesLeft += heads.get(i).batches();
            }
        }
        holder = 0;
        batch = -1;
        hasSurvivor = false;
        // A link to a segment between the sources, or to a source that no longer holds the partition, becomes -1,
        // because all earlier batches have been deleted.
        int previous = first.previousSegment();
        current.setPartition(
                first.key(), previous < sources.get(0).segment.info().firstSegment() ? previous : -1);
        return true;
    }

    private void nextBatch() throws IOException {
        batchesLeft--;
        if (++batch == entry().batches()) {
            holder++;
            batch = 0;
        }
        int source = holders.get(holder);
        current.set(sources.get(source), walks.get(source).batch(batch), entry().firstRow() + batch);
    }

    private DirectoryEntry entry() {
        return heads.get(holders.get(holder));
    }
}
