package io.braid.log.index;

import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Joins two indexes of a partition at the end offset of the older one. No batch spans that offset. Immutable and
 * thread-safe.
 */
final class JoinedPartitionIndex extends PartitionIndex {
    private final PartitionIndex older;
    private final long end;
    private final PartitionIndex newer;

    /**
     * Joins two indexes.
     *
     * @param older holds only batches below {@code end}
     * @param newer is used from {@code end} on, and may also hold earlier batches
     */
    JoinedPartitionIndex(PartitionIndex older, long end, PartitionIndex newer) {
        super(newer);
        this.older = older;
        this.end = end;
        this.newer = newer;
    }

    @Override
    public Optional<BatchLocation> floor(long offset) throws IOException {
        Optional<BatchLocation> found = offset < end ? Optional.empty() : newer.floor(offset);
        return found.isPresent() && found.get().lastOffset() >= end ? found : older.floor(offset);
    }

    @Override
    public BatchCursor from(long offset) throws IOException {
        return offset >= end ? newer.from(offset) : older.from(offset).then(() -> newer.from(end));
    }

    @Override
    public Optional<BatchLocation> firstWithTimestamp(long timestamp, long fromOffset, long endOffset)
            throws IOException {
        Optional<BatchLocation> found = fromOffset >= end
                ? Optional.empty()
                : older.firstWithTimestamp(timestamp, fromOffset, Math.min(endOffset, end));
        return found.isPresent() ? found : newer.firstWithTimestamp(timestamp, Math.max(fromOffset, end), endOffset);
    }

    @Override
    public Optional<BatchLocation> withMaxTimestamp(long fromOffset, long endOffset) throws IOException {
        Optional<BatchLocation> below =
                fromOffset >= end ? Optional.empty() : older.withMaxTimestamp(fromOffset, Math.min(endOffset, end));
        long from = Math.max(fromOffset, end);
        Optional<BatchLocation> above = from >= endOffset ? Optional.empty() : newer.withMaxTimestamp(from, endOffset);
        return greater(below, above);
    }

    @Override
    public OptionalLong endOfEpoch(int leaderEpoch) throws IOException {
        OptionalLong found = older.endOfEpoch(leaderEpoch);
        if (found.isPresent()) {
            return found;
        }
        OptionalLong above = newer.endOfEpoch(leaderEpoch);
        return above.isPresent() && above.getAsLong() < end ? OptionalLong.of(end) : above;
    }

    @Override
    public long bytesBetween(long fromOffset, long toOffset) throws IOException {
        long below = fromOffset >= end ? 0 : older.bytesBetween(fromOffset, Math.min(toOffset, end));
        return below + newer.bytesBetween(Math.max(fromOffset, end), toOffset);
    }

    @Override
    public Optional<BatchLocation> firstNotOlder(long cutoffMs, long fromOffset, long endOffset) throws IOException {
        Optional<BatchLocation> found = fromOffset >= end
                ? Optional.empty()
                : older.firstNotOlder(cutoffMs, fromOffset, Math.min(endOffset, end));
        return found.isPresent() ? found : newer.firstNotOlder(cutoffMs, Math.max(fromOffset, end), endOffset);
    }

    @Override
    public OptionalLong startAfterFreeing(long logStartOffset, long excessBytes) throws IOException {
        OptionalLong start =
                logStartOffset >= end ? OptionalLong.empty() : older.startAfterFreeing(logStartOffset, excessBytes);
        if (start.orElse(logStartOffset) < end) {
            return start;
        }
        long left = excessBytes - older.bytesBetween(logStartOffset, end);
        OptionalLong further = newer.startAfterFreeing(Math.max(logStartOffset, end), left);
        return further.isPresent() ? further : start;
    }

    @Override
    public long firstOffsetFromSegment(int segment) throws IOException {
        return newer.firstOffsetFromSegment(segment);
    }
}
