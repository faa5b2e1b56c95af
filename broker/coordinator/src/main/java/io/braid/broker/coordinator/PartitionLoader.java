package io.braid.broker.coordinator;

import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * Loads one core: restores its checkpoint, and replays the log after it. Used for one attempt. Owned by the partition's
 * thread; the calls of its {@link RecordSink} arrive on the reader thread and pass their work on.
 */
final class PartitionLoader<R, Q extends CoordinatorRequest> {

    /**
     * The log as the load found it.
     *
     * @param last the last batch, or null if the log is empty
     * @param replayedFrom the offset at which the replay started
     * @param outdated whether any record uses an older layout
     */
    record Result(
            long logStartOffset,
            long nextOffset,
            CoordinatorPosition last,
            long replayedFrom,
            long records,
            boolean outdated) {}

    private final CoordinatorLog log;
    private final RecordFormat<R> format;
    private final CoordinatorCore<R, Q> core;
    private final MemoryAccount account;
    /** Each of its {@code on} methods cancels the loader. */
    private final CoordinatorPartition<?, R, Q> host;

    /** The callbacks of replayed chunks, held back to pause the reader until the core has flushed. */
    private final List<Runnable> pausedChunks = new ArrayList<>();

    private boolean restoring;
    // The position of the restored checkpoint, or null.
    private CoordinatorPosition restored;
    private volatile boolean cancelled;

    PartitionLoader(
            CoordinatorLog log,
            RecordFormat<R> format,
            CoordinatorCore<R, Q> core,
            MemoryAccount account,
            CoordinatorPartition<?, R, Q> host) {
        this.log = log;
        this.format = format;
        this.core = core;
        this.account = account;
        this.host = host;
    }

    void start(boolean discardCheckpoint) {
        Optional<Computation<Q>> restore = core.restore(discardCheckpoint);
        restoring = restore.isPresent();
        restore.ifPresentOrElse(host::compute, this::readLog);
    }

    /** Ignores all further calls of the reader, and lets it finish. */
    void cancel() {
        cancelled = true;
        resumeReplay();
    }

    /** Passes the result of a restore or flush to the core. */
    void onComputed(Q result, ClusterImage image, long nowMs) {
        core.decide(result, image, nowMs).computations().forEach(host::compute);
        if (account.exceedsCeiling()) {
            host.onTooLarge(nowMs);
        } else if (restoring) {
            restoring = false;
            readLog();
        }
        resumeReplay();
    }

    private void readLog() {
        restored = core.restoredPosition().orElse(null);
        log.read(restored == null ? 0 : restored.baseOffset(), new RecordSink<>(format, restored, this));
    }

    private void replay(List<R> records, long nowMs) {
        for (R record : records) {
            core.apply(record);
            if (account.exceedsCeiling()) {
                host.onTooLarge(nowMs);
                return;
            }
        }
        core.onReplayed().forEach(host::compute);
    }

    private void resumeReplay() {
        if (cancelled || !core.isFlushBehind()) {
            pausedChunks.forEach(Runnable::run);
            pausedChunks.clear();
        }
    }

    // ---- calls from the reader thread

    /** Queues records to be applied in order, after which {@code applied} runs. Returns false if that fails. */
    boolean apply(List<R> records, Runnable applied) {
        return !cancelled
                && log.run(nowMs -> {
                    if (!cancelled) {
                        host.guarded(() -> replay(records, nowMs));
                    }
                    pausedChunks.add(applied);
                    resumeReplay();
                });
    }

    /**
     * Called at the end of the log.
     *
     * @param last the position of the last batch, or null if the log is empty
     * @param outdated whether any record uses an older layout
     */
    void end(long logStartOffset, long nextOffset, CoordinatorPosition last, long count, boolean outdated) {
        unlessCancelled(nowMs -> {
            long replayedFrom = restored == null ? logStartOffset : restored.nextOffset();
            host.onLoaded(new Result(logStartOffset, nextOffset, last, replayedFrom, count, outdated), nowMs);
        });
    }

    /** Called if the log does not contain the checkpoint's batch. No further calls follow. */
    void checkpointMismatch() {
        unlessCancelled(nowMs -> host.onCheckpointMismatch(restored.nextOffset(), nowMs));
    }

    void failed(Errors error, String reason) {
        unlessCancelled(nowMs -> host.onLoadFailed(error, reason, nowMs));
    }

    /** Runs the step even while the shard is being reopened, because the load would otherwise never end. */
    private void unlessCancelled(LongConsumer step) {
        log.runUnconditionally(nowMs -> {
            if (!cancelled) {
                step.accept(nowMs);
            }
        });
    }
}
