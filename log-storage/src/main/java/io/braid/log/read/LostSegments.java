package io.braid.log.read;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.index.BatchCursor;
import io.braid.log.index.IndexSnapshot;
import io.braid.log.index.PartitionIndex;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import io.braid.log.table.TableSnapshot;
import java.io.IOException;
import java.util.Optional;

/**
 * Keeps a reader in log order from passing lost segments, which look like deleted ones. No index shows their records, but those leave
 * gaps in their partitions' offsets. The reader may pass once its partitions start after those gaps. Immutable.
 */
public record LostSegments(SegmentList segments, IndexSnapshot index, TableSnapshot tables) {
    /** Returns the ordinals of the segments that may have lost batches at an LSN. */
    Optional<SegmentManifest.Lost> at(long lsn) {
        return segments.losses().stream()
                .filter(loss -> loss.fromLsn() <= lsn && lsn < loss.endLsn())
                .map(SegmentList.Loss::ordinals)
                .findFirst();
    }

    /** Fails if a selected partition has lost readable records in some segments. Blocks. */
    void check(SegmentManifest.Lost ordinals, LogOrderReader.Topics topics) throws IOException {
        try (TableReader partitions = tables.reader()) {
            partitions.forEach(state -> {
                if (topics.contains(state.idMsb(), state.idLsb(), state.partition())) {
                    check(state, ordinals, topics.firstOffset(state.idMsb(), state.idLsb(), state.partition()));
                }
                return true;
            });
        }
    }

    private void check(PartitionState state, SegmentManifest.Lost ordinals, long firstOffset) throws IOException {
        PartitionIndex batches = index.of(state);
        long end = Math.min(state.nextOffset(), batches.firstOffsetFromSegment(ordinals.last() + 1));
        long next = batches.floor(Math.min(end, batches.firstOffsetFromSegment(ordinals.first())) - 1)
                .map(before -> before.lastOffset() + 1)
                .orElse(0L);
        next = Math.max(
                Math.max(next, firstOffset),
                Math.max(state.logStartOffset(), state.copy().endOffset()));
        next = Math.max(next, batches.compactedEnd());
        for (BatchCursor cursor = batches.from(next); next < end; next = cursor.lastOffset() + 1) {
            long found = cursor.next() ? cursor.baseOffset() : end;
            if (found > next) {
                if (segments.inLogOrder().stream().anyMatch(Segment::isDropped)) {
                    throw new SegmentDeletedException("offset " + next + " may have been deleted");
                }
                throw new CorruptBatchException(state.topicId() + "-" + state.partition() + " offsets " + next + ".."
                        + (found - 1) + " are corrupt on disk: the log has lost their batches");
            }
        }
    }
}
