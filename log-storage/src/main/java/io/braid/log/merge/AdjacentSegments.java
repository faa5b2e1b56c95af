package io.braid.log.merge;

import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.PartitionKey;
import io.braid.log.index.SegmentWalk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Iterates over all batches of adjacent segments. Segments count as adjacent if all segments between them have been
 * deleted. Owned by one thread; blocks.
 */
final class AdjacentSegments implements MergeInput {
    private final List<MergeSource> sources;
    private final SourceBatch current = new SourceBatch();
    private final List<SegmentWalk> walks = new ArrayList<>();
    /** The current directory entry of each walk, or null once that walk has ended. */
    private final List<DirectoryEntry> heads = new ArrayList<>();
    /** The indexes of the sources that hold the current partition. */
    private final List<Integer> holders = new ArrayList<>();

    private DirectoryEntry first;
    private int batchesLeft;
    private int holder;
    private int batch = -1;

    /** @param sources prepared sources in log order */
    AdjacentSegments(List<MergeSource> sources) throws IOException {
        this.sources = List.copyOf(sources);
        for (MergeSource source : sources) {
            SegmentWalk walk = new SegmentWalk(source.index());
            walks.add(walk);
            heads.add(walk.next().orElse(null));
        }
    }

    @Override
    public boolean nextPartition() throws IOException {
        for (int source : holders) {
            heads.set(source, walks.get(source).next().orElse(null));
        }
        holders.clear();
        first = null;
        for (DirectoryEntry head : heads) {
            first = head != null && (first == null || SegmentWalk.compareKeys(head, first) < 0) ? head : first;
        }
        batchesLeft = 0;
        for (int i = 0; first != null && i < heads.size(); i++) {
            if (heads.get(i) != null && SegmentWalk.compareKeys(heads.get(i), first) == 0) {
                holders.add(i);
                batchesLeft += heads.get(i).batches();
            }
        }
        holder = 0;
        batch = -1;
        first = first == null ? null : heads.get(holders.get(0));
        return first != null;
    }

    @Override
    public PartitionKey key() {
        return first.key();
    }

    /**
     * {@inheritDoc} A link to a segment between the sources, or to a source that no longer holds the partition, becomes
     * -1, because all earlier batches have been deleted.
     */
    @Override
    public int previousSegment() {
        int previous = first.previousSegment();
        return previous < sources.get(0).info().firstSegment() ? previous : -1;
    }

    @Override
    public boolean nextBatch() throws IOException {
        if (batchesLeft == 0) {
            return false;
        }
        batchesLeft--;
        if (++batch == entry().batches()) {
            holder++;
            batch = 0;
        }
        int source = holders.get(holder);
        current.set(sources.get(source), first, walks.get(source).batch(batch), entry().firstRow() + batch);
        return true;
    }

    private DirectoryEntry entry() {
        return heads.get(holders.get(holder));
    }

    @Override
    public SourceBatch batch() {
        return current;
    }

    @Override
    public long bytesRead() {
        return current.bytesRead();
    }
}
