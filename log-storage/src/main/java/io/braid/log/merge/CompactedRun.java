package io.braid.log.merge;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.index.ActiveIndex;
import io.braid.log.segment.CompactedSet;
import io.braid.log.sorted.SortedWriter;
import io.braid.log.table.CopyState;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a <em>run</em>: the compacted segments that one compaction pass produces. A local segment takes effect as soon as
 * it is complete, even if its last partition continues in the next one. A large partition is therefore compacted piece
 * by piece and needs extra space for only one piece. Used by one thread; blocks.
 */
final class CompactedRun implements AutoCloseable {
    private final RunTarget target;
    private final long maxFileBytes;
    private final long nowMs;
    private final CompactionBudget budget;
    private final List<CompactedSet.Member> done = new ArrayList<>();

    private PartitionKey partition;
    private CopyState copy;
    /** Whether the current file has batches of the current partition. */
    private boolean started;
    /** The partition of the last batch written, which may continue in the next file. */
    private PartitionKey lastPartition;

    private Listener listener = created -> {};
    private SortedWriter writer;
    private long bytes;

    /** Receives each segment once it is complete. */
    interface Listener {
        void take(CompactedSet.Member created) throws IOException;
    }

    /**
     * Creates an empty run.
     *
     * @param maxFileBytes the size at which a new file starts
     * @param nowMs the wall-clock time
     */
    CompactedRun(RunTarget target, long maxFileBytes, long nowMs, CompactionBudget budget) {
        this.target = target;
        this.maxFileBytes = maxFileBytes;
        this.nowMs = nowMs;
        this.budget = budget;
    }

    void onCompleted(Listener told) {
        listener = told;
    }

    /** Starts a partition, whose key must be above all earlier keys. */
    void begin(PartitionKey next, CopyState state) {
        copy = state;
        partition = next;
        started = false;
    }

    /** See {@link SortedWriter#add}. */
    void add(long lsn, ByteBuffer batch) throws IOException {
        boolean full = writer != null
                && (writer.position() + batch.remaining() > maxFileBytes || writer.batches() == ActiveIndex.MAX_ROWS);
        if (full) {
            complete();
        }
        if (writer == null) {
            writer = target.create();
            started = false;
        }
        if (!started) {
            boolean more = partition.equals(lastPartition);
            writer.begin(partition, more ? done.get(done.size() - 1).segment().ordinal() : -1, copy);
            started = true;
        }
        budget.spend(batch.remaining());
        writer.add(lsn, batch);
        lastPartition = partition;
        bytes += batch.remaining();
    }

    /** Adds the compacted batches of the source's current partition unchanged, and returns their size. */
    long copy(PartitionSource source) throws IOException {
        begin(source.key(), source.state().copy());
        return copyFrom(source, 0);
    }

    /** Like {@link #copy}, but continues the current partition at an offset. */
    long copyFrom(PartitionSource source, long offset) throws IOException {
        long before = bytes;
        source.forEach(Math.max(offset, source.state().logStartOffset()), source.dirtyOffset(), batch -> {
            add(source.lsn(), batch);
            return true;
        });
        return bytes - before;
    }

    private void complete() throws IOException {
        CompactedSet.Member created = target.complete(writer, done, nowMs);
        writer = null;
        done.add(created);
        listener.take(created);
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
