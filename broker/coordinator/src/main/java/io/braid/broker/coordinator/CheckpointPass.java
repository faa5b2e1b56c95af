package io.braid.broker.coordinator;

import io.braid.image.ClusterImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Advances a follower's checkpoint: restores a temporary core, replays the committed records after the checkpoint, and
 * writes a new one. The core never serves a request, and holds no memory after the pass. Used once, by one thread, which
 * also runs the core's computations.
 *
 * <pre>
 * Event                             Result
 * The follower becomes the leader   The leader revokes the pass's OffsetFileLease, and starts from the last checkpoint
 *   during a pass                     without waiting for a merge. A long pass saves every 400,000 records
 * An unclean election or a log      The pass checks after each read that the log still has the previous batch.
 *   snapshot removes replayed         Otherwise it starts again, and discards a checkpoint whose batch is missing
 *   records
 * A checkpoint or run is corrupt    The checkpoint is deleted, and the log is replayed
 * The disk fails or is full         The broker logs event=follower_checkpoint_failed, and retries with a backoff of up
 *                                     to a minute
 * The state needs no checkpoint,    The next attempt waits until the replay has doubled, or 32 times as many records
 *   or exceeds the coordinator        have been written
 *   budget
 * </pre>
 *
 * @param <R> the record type
 * @param <Q> the request type
 */
public final class CheckpointPass<R, Q extends CoordinatorRequest> {
    private static final int READ_BYTES = 1 << 20;

    /** A long pass saves its progress after this many checkpoint intervals, because a leadership may end it. */
    private static final int INTERVALS_PER_SAVE = 8;

    /** Provides the current records of the partition. It ends the pass by throwing. */
    @FunctionalInterface
    public interface Source {
        ReplicaRecords records() throws IOException;
    }

    /**
     * The outcome of a pass.
     *
     * @param checkpoint the position of the checkpoint on disk
     * @param declined whether records remain after it, because the state needs no checkpoint or does not fit in memory
     * @param interval the number of new records that justify the next checkpoint
     */
    public record Result(Optional<CoordinatorPosition> checkpoint, boolean declined, long interval) {}

    private final Source source;
    private final RecordFormat<R> format;
    private final CoordinatorMemory memory;
    private final Function<MemoryAccount, CoordinatorCore<R, Q>> cores;
    private final ClusterImage image;

    private MemoryAccount account;
    private CoordinatorCore<R, Q> core;
    // The last batches that the checkpoint and the core include, or null.
    private CoordinatorPosition saved;
    private CoordinatorPosition replayed;
    private long unsavedRecords;

    public CheckpointPass(
            Source source,
            RecordFormat<R> format,
            CoordinatorMemory memory,
            Function<MemoryAccount, CoordinatorCore<R, Q>> cores,
            ClusterImage image) {
        this.source = source;
        this.format = format;
        this.memory = memory;
        this.cores = cores;
        this.image = image;
    }

    /**
     * Replays at least the records below {@code endOffset}, which must be committed. Blocks.
     *
     * @throws IOException if the log is unavailable, or loses replayed records during the pass
     * @throws java.io.UncheckedIOException if the core's files cannot be read or written
     */
    public Result run(long endOffset) throws IOException {
        try {
            restore(false);
            if (saved != null && !isInLog(saved)) {
                restore(true);
            }
            boolean complete = replayUntil(endOffset) && save();
            return new Result(Optional.ofNullable(saved), !complete, core.checkpointInterval());
        } finally {
            unload();
        }
    }

    private void restore(boolean discard) {
        unload();
        account = memory.open();
        account.beginLoad();
        core = cores.apply(account);
        core.restore(discard).ifPresent(this::compute);
        saved = core.restoredPosition().orElse(null);
        replayed = saved;
    }

    /** Returns false if the state must not be saved. */
    private boolean replayUntil(long endOffset) throws IOException {
        while (true) {
            ReplicaRecords log = source.records();
            long offset = replayed == null ? log.logStartOffset() : replayed.nextOffset();
            if (offset >= endOffset) {
                return true;
            }
            ByteBuffer batches = log.reader().read(offset, READ_BYTES, log.highWatermark());
            // Checked after the read, so that a truncation or a new log start cannot splice two histories.
            if (replayed != null && !isInLog(replayed)) {
                throw new IOException("the log no longer has the batch at offset " + replayed.baseOffset());
            }
            for (RecordBatch batch : MemoryRecords.readableRecords(batches).batches()) {
                if (!replay(batch)) {
                    return false;
                }
            }
            if (unsavedRecords / INTERVALS_PER_SAVE >= core.checkpointInterval()) {
                save();
            }
        }
    }

    private boolean replay(RecordBatch batch) {
        batch.ensureValid();
        // A checkpoint would hide records in an older layout from the next leader, which must rewrite them.
        boolean outdated = RecordSink.decode(format, batch, core::apply);
        if (outdated || account.exceedsBudget()) {
            return false;
        }
        replayed = CoordinatorPosition.of(batch);
        unsavedRecords += batch.nextOffset() - batch.baseOffset();
        core.onReplayed().forEach(this::compute);
        return true;
    }

    /** Returns whether the checkpoint now includes all replayed records. */
    private boolean save() {
        if (unsavedRecords > 0) {
            core.checkpoint(Long.MAX_VALUE, image).ifPresent(checkpoint -> {
                compute(checkpoint.apply(replayed));
                saved = replayed;
                unsavedRecords = 0;
            });
        }
        return unsavedRecords == 0;
    }

    private boolean isInLog(CoordinatorPosition position) throws IOException {
        ReplicaRecords log = source.records();
        if (!position.isWithin(log)) {
            return false;
        }
        ByteBuffer batch = log.reader().read(position.baseOffset(), 1, log.logEndOffset());
        return position.equals(
                CoordinatorPosition.of(MemoryRecords.readableRecords(batch).firstBatch()));
    }

    private void compute(Computation<Q> computation) {
        core.decide(computation.compute(), image, 0).computations().forEach(this::compute);
    }

    private void unload() {
        if (core != null) {
            core.onUnload(Errors.NOT_COORDINATOR);
            core = null;
            account.close();
        }
    }
}
