package io.braid.log.merge;

import io.braid.log.compact.CompactionResult;
import io.braid.log.compact.LatestRecordSelector;
import io.braid.log.compact.OffsetMap;
import io.braid.log.index.MergedKeys;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Writes one run: compacts the partitions that are due, and copies the other partitions of the runs that it absorbs.
 * All partitions share one map, one source and one set of buffers. Used once, by one thread; blocks.
 */
final class CompactionPass implements AutoCloseable {
    /** Bounds the memory of the changes that wait for the shard thread. Further partitions wait for the next pass. */
    private static final int MAX_CHANGES = 1 << 18;

    private static final int MAX_SKIPPED = 100;

    private final PartitionSource source;
    private final CompactedRun run;
    private final OffsetMap map;
    private final long nowMs;
    private final Consumer<Compactor.CompletedSegment> completed;
    private final BufferSupplier decompression = BufferSupplier.create();
    private final List<String> skipped = new ArrayList<>();

    /** The changes of the partitions whose last batches are not in a completed segment yet. */
    private List<Compactor.Change> changes = new ArrayList<>();

    /** The segments that the entire run replaces. Empty until only the last segment remains to be completed. */
    private Set<Segment> replaced = Set.of();

    private int allChanges;
    private long completedBytes;
    private int partitions;
    private long bytesRead;
    private long recordsRead;
    private long recordsKept;

    /** The progress in the partition that is being compacted, or null. */
    private Progress progress;

    /** The state of a partition as of the last batch written. */
    private static final class Progress {
        long endOffset = -1;
        long writtenBytes;
        long replacedBytes;

        /** The size of the batches read since. */
        long droppedBytes;

        /** The part of the size change that has already been recorded. */
        long recordedBytes;
    }

    CompactionPass(
            PartitionSource source,
            CompactedRun run,
            OffsetMap map,
            long nowMs,
            Consumer<Compactor.CompletedSegment> completed) {
        this.source = source;
        this.run = run;
        this.map = map;
        this.nowMs = nowMs;
        this.completed = completed;
        run.onCompleted(this::onCompleted);
    }

    /** Writes the run. Returns false if the pass ended before the last partition. */
    boolean write(CompactionCandidateScan candidates, CopyErasures erasures, List<List<CompactedSet.Member>> absorbed)
            throws IOException {
        MergedKeys keys = DirectoryKeys.ofRuns(source.segments(), absorbed);
        candidates.addKeysTo(keys);
        keys.addAll(erasures.jobs().keySet());
        Set<Segment> obsolete = new HashSet<>();
        for (List<CompactedSet.Member> members : absorbed) {
            members.forEach(member -> obsolete.add(member.segment()));
        }
        PartitionKey key = keys.next();
        for (; key != null && allChanges < MAX_CHANGES; key = keys.next()) {
            PartitionJob job = source.moveTo(key) ? erasures.jobs().getOrDefault(key, candidates.job()) : null;
            if (job != null) {
                if (!compact(job, erasures, obsolete)) {
                    candidates.repeat();
                }
            } else if (source.isCleanIn(obsolete)) {
                bytesRead += run.copy(source);
            }
        }
        if (key == null) {
            obsolete.removeIf(segment -> segment.indexHealth() != Segment.IndexHealth.GOOD); // the walk may skip those
            replaced = obsolete;
        }
        run.finish();
        return key == null;
    }

    /** Compacts the source's current partition. Returns false if its keys did not fit in the map. */
    private boolean compact(PartitionJob job, CopyErasures erasures, Set<Segment> obsolete) throws IOException {
        map.clear();
        LatestRecordSelector latest = new LatestRecordSelector(
                map, source, source::isNewestBatchOf, source.state().aborted(), decompression);
        latest.keepChangesOf(source.state().stream());
        boolean erases = erasures.jobs().containsKey(source.key());
        if (erases) {
            latest.follow(erasures.survivors(source.key()));
        }
        long endOffset = latest.map(source.dirtyOffset(), job.limitOffset());
        latest.select(nowMs, job.topic().deleteRetentionMs());
        progress = new Progress();
        run.begin(source.key(), source.state().copy());
        if (erases || endOffset > source.dirtyOffset()) {
            source.forEach(source.state().logStartOffset(), endOffset, batch -> write(latest, batch));
        }
        if (latest.isBlocked() && skipped.size() < MAX_SKIPPED) {
            skipped.add("partition " + source.key() + ", " + latest.skipped().orElseThrow());
        }
        if (erases && !latest.isInterrupted() && !latest.isPartial()) {
            erasures.onFinished(source.key());
        }
        bytesRead += latest.bytesRead();
        recordsRead += latest.recordsRead();
        recordsKept += latest.recordsKept();
        partitions += progress.endOffset >= 0 && !latest.isPartial() ? 1 : 0;
        long writtenEnd = progress.endOffset;
        recordChange();
        progress = null;
        if (writtenEnd < source.dirtyOffset() && source.isCleanIn(obsolete)) {
            // A blocked partition must not keep the absorbed segments, which may contain erased records.
            bytesRead += run.copyFrom(source, writtenEnd);
        }
        return !latest.isPartial();
    }

    private boolean write(LatestRecordSelector latest, ByteBuffer batch) throws IOException {
        long endOffset = BatchHeader.lastOffset(batch, batch.position()) + 1;
        progress.droppedBytes += batch.remaining();
        ByteBuffer left = latest.select(batch).orElse(null);
        if (left != null) {
            int size = left.remaining();
            run.add(source.lsn(), left);
            progress.endOffset = endOffset;
            progress.writtenBytes += size;
            progress.replacedBytes += progress.droppedBytes;
            progress.droppedBytes = 0;
        }
        return !latest.isInterrupted();
    }

    /** Records the effect of the current partition's batches written so far. */
    private void recordChange() {
        if (progress == null || progress.endOffset < 0) {
            return;
        }
        PartitionState state = source.state();
        // Replacing the entire size also corrects it after a crash, which loses the changes since the last checkpoint.
        long oldBytes = progress.endOffset == state.nextOffset() ? state.sizeBytes() : progress.replacedBytes;
        long bytes = Math.min(0, progress.writtenBytes - oldBytes) - progress.recordedBytes;
        progress.recordedBytes += bytes;
        if (bytes != 0 || !state.aborted().isEmpty()) {
            changes.add(
                    new Compactor.Change(state.idMsb(), state.idLsb(), state.partition(), bytes, progress.endOffset));
            allChanges++;
        }
    }

    /** Called when a segment takes effect. The current partition may continue in the next segment. */
    private void onCompleted(CompactedSet.Member segment) {
        recordChange();
        completed.accept(
                new Compactor.CompletedSegment(segment, run.bytesWritten() - completedBytes, changes, replaced));
        completedBytes = run.bytesWritten();
        changes = new ArrayList<>();
        source.releaseFiles();
    }

    CompactionResult result(double maxDirtyRatio, boolean again, CompactionResult.Install install) {
        return new CompactionResult(
                maxDirtyRatio,
                partitions,
                bytesRead,
                run.bytesWritten(),
                recordsRead,
                recordsKept,
                again,
                List.copyOf(skipped),
                install);
    }

    @Override
    public void close() throws IOException {
        decompression.close();
        run.close();
    }
}
