package io.braid.log.merge;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.files.LogFiles;
import io.braid.log.index.ActiveIndex;
import io.braid.log.index.PartitionKey;
import io.braid.log.index.SegmentInfo;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.sorted.SortedWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the compacted segments of one pass. Each segment takes effect as soon as it is complete, even if its last
 * partition continues in the next one. A large partition is therefore compacted piece by piece and needs extra space
 * for only one piece. Used by one thread; blocks.
 */
final class CompactedRun implements MergeOutput, AutoCloseable {
    private final LogFiles files;
    private final LiveManifest manifest;
    private final int logTag;
    private final long maxFileBytes;
    private final long nowMs;
    private final CompactionBudget budget;
    private final Taker taker;
    private final List<CompactedSet.Member> done = new ArrayList<>();

    private PartitionKey partition;
    /** Whether the current file has batches of the current partition. */
    private boolean begun;
    /** The partition of the last batch written, which may continue in the next file. */
    private PartitionKey goesOn;

    private SortedWriter writer;
    private int number;
    private Path file;
    private long bytes;

    /** Receives each segment once the manifest lists it. */
    interface Taker {
        void take(CompactedSet.Member made) throws IOException;
    }

    /**
     * Creates a run without a file.
     *
     * @param maxFileBytes the size at which a new file starts
     * @param nowMs the wall-clock time
     */
    CompactedRun(
            LogFiles files,
            LiveManifest manifest,
            int logTag,
            long maxFileBytes,
            long nowMs,
            CompactionBudget budget,
            Taker taker) {
        this.files = files;
        this.manifest = manifest;
        this.logTag = logTag;
        this.maxFileBytes = maxFileBytes;
        this.nowMs = nowMs;
        this.budget = budget;
        this.taker = taker;
    }

    @Override
    public void begin(PartitionKey next, int previousSegment) {
        partition = next;
        begun = false;
    }

    @Override
    public void add(long lsn, ByteBuffer batch) throws IOException {
        boolean full = writer != null
                && (writer.position() + batch.remaining() > maxFileBytes || writer.batches() == ActiveIndex.MAX_ROWS);
        if (full) {
            complete();
        }
        if (writer == null) {
            number = manifest.nextNumber();
            file = files.sorted(number);
            writer = new SortedWriter(file, ordinal(), logTag, List.of(), manifest.step());
            begun = false;
        }
        if (!begun) {
            boolean more = partition.equals(goesOn);
            writer.begin(partition, more ? done.get(done.size() - 1).segment().ordinal() : -1);
            begun = true;
        }
        budget.spend(batch.remaining());
        writer.add(lsn, batch);
        goesOn = partition;
        bytes += batch.remaining();
    }

    private int ordinal() {
        return SegmentManifest.FIRST_COMPACTED + number;
    }

    private void complete() throws IOException {
        int run = done.isEmpty() ? ordinal() : done.get(0).run();
        SegmentInfo info = writer.finish(
                new SegmentInfo(ordinal(), ordinal(), writer.firstLsn(), writer.endLsn(), 0, nowMs, number),
                run,
                CompactedSet.of(done));
        writer = null;
        manifest.change(now -> now.with(
                List.of(SegmentManifest.Sorted.of(info, run, file.getFileName().toString()))));
        CompactedSet.Member made = CompactedSet.Member.of(Segment.sealed(info, SegmentFile.sealed(files, file)), run);
        done.add(made);
        taker.take(made);
    }

    /** Returns the total size of the batches written so far. */
    long bytesWritten() {
        return bytes;
    }

    /** Completes the last file. */
    void finish() throws IOException {
        if (writer != null) {
            complete();
        }
    }

    /** Deletes the incomplete file, if any. */
    @Override
    public void close() throws IOException {
        if (writer != null) {
            writer.close();
        }
    }
}
