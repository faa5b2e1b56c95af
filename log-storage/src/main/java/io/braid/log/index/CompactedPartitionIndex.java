package io.braid.log.index;

import io.braid.log.disk.IoFunction;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The index of a partition whose older batches may be in compacted segments, followed by the batches appended since.
 * The boundary is looked up on first use. Effectively immutable and thread-safe. Every lookup fails if a compaction has
 * finished since the view was taken.
 */
final class CompactedPartitionIndex extends PartitionIndex {
    private final PartitionIndex appended;
    private final CompactedSegments segments;
    private final PartitionKey key;

    /**
     * A lower bound of the compacted end. The archive's runs can replace batches that a replica still indexes in memory,
     * and those may include aborted records whose transactions are no longer listed.
     */
    private final long knownEnd;

    private volatile Parts parts;

    /**
     * The resolved index.
     *
     * @param end the end offset of the compacted batches; appended batches below it are dead
     */
    private record Parts(PartitionIndex all, long end) {}

    CompactedPartitionIndex(
            IndexSnapshot snapshot, CompactedSegments segments, PartitionKey key, int newestSegment, int newestRow) {
        super(snapshot, key, newestSegment, newestRow);
        this.appended = new PartitionIndex(snapshot, key, newestSegment, newestRow);
        this.segments = segments;
        this.key = key;
        this.knownEnd = 0;
    }

    private CompactedPartitionIndex(CompactedPartitionIndex other, long knownEnd) {
        super(other);
        this.appended = other.appended;
        this.segments = other.segments;
        this.key = other.key;
        this.knownEnd = knownEnd;
    }

    @Override
    public PartitionIndex compactedBelow(long offset) {
        return offset <= knownEnd ? this : new CompactedPartitionIndex(this, offset);
    }

    @Override
    public PartitionIndex over(SegmentIndexes now, int lastInFile) {
        return super.over(now, lastInFile).compactedBelow(knownEnd);
    }

    @Override
    public long positionInNewestSegment(long offset) {
        return offset < knownEnd ? -1 : super.positionInNewestSegment(offset);
    }

    private Parts parts() throws IOException {
        Parts found = parts;
        if (found == null) {
            IndexSnapshot compacted = new IndexSnapshot(List.of(), segments);
            List<CompactedSegments.Run> places = segments.runs(key.idMsb(), key.idLsb(), key.partition());
            PartitionIndex all = appended;
            for (int i = places.size() - 1; i >= 0; i--) {
                PartitionIndex run =
                        new PartitionIndex(compacted, key, places.get(i).newestSegment(), -1);
                all = new JoinedPartitionIndex(run, places.get(i).endOffset(), all);
            }
            found = new Parts(
                    all, places.isEmpty() ? 0 : places.get(places.size() - 1).endOffset());
            parts = found;
        }
        return found;
    }

    /** Runs a lookup, and fails if a compaction may have removed a segment that the lookup needed. */
    private <T> T verified(IoFunction<PartitionIndex, T> lookup) throws IOException {
        T result;
        try {
            result = lookup.apply(parts().all());
        } catch (IOException e) {
            segments.verify();
            throw e;
        }
        segments.verify();
        return result;
    }

    @Override
    public Optional<BatchLocation> floor(long offset) throws IOException {
        return verified(all -> all.floor(offset));
    }

    @Override
    public BatchCursor from(long offset) throws IOException {
        // In-memory segments are not deleted while this view is in use.
        return offset >= Math.max(knownEnd, oldestOffsetInMemory())
                ? appended.from(offset)
                : verified(all -> all.from(offset)).verifiedBy(segments);
    }

    @Override
    public Optional<BatchLocation> firstWithTimestamp(long timestamp, long fromOffset, long endOffset)
            throws IOException {
        return verified(all -> all.firstWithTimestamp(timestamp, fromOffset, endOffset));
    }

    @Override
    public Optional<BatchLocation> withMaxTimestamp(long fromOffset, long endOffset) throws IOException {
        return verified(all -> all.withMaxTimestamp(fromOffset, endOffset));
    }

    @Override
    public OptionalLong endOfEpoch(int leaderEpoch) throws IOException {
        return verified(all -> all.endOfEpoch(leaderEpoch));
    }

    @Override
    public long bytesBetween(long fromOffset, long toOffset) throws IOException {
        return verified(all -> all.bytesBetween(fromOffset, toOffset));
    }

    @Override
    public Optional<BatchLocation> firstNotOlder(long cutoffMs, long fromOffset, long endOffset) throws IOException {
        return verified(all -> all.firstNotOlder(cutoffMs, fromOffset, endOffset));
    }

    @Override
    public OptionalLong startAfterFreeing(long logStartOffset, long excessBytes) throws IOException {
        return verified(all -> all.startAfterFreeing(logStartOffset, excessBytes));
    }

    @Override
    public long firstOffsetFromSegment(int segment) throws IOException {
        return verified(all -> all.firstOffsetFromSegment(segment));
    }

    @Override
    public long compactedEnd() throws IOException {
        return verified(all -> parts().end());
    }
}
