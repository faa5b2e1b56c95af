package io.braid.broker.coordinator;

import io.braid.image.ClusterImage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Appends the records of one loaded core, and responds once they are committed. The records of all requests that arrive
 * while the thread is busy share one batch. Also writes the snapshots and checkpoints that bound the next load. Owned by
 * the partition's thread.
 */
final class PartitionWriter<R, Q extends CoordinatorRequest> {
    /** The log is rewritten once the state has shrunk by this much, so that loading need not replay deleted state. */
    private static final long SHRUNK_BYTES = 1 << 20;

    /** A partition without new records for this long writes a checkpoint early, so that a restart replays few records. */
    static final long IDLE_MS = 5_000;

    /** An idle partition needs only this fraction of the usual new records for a checkpoint. */
    private static final int IDLE_SHARE = 8;

    /** A batch in flight and the responses that wait for its commit. */
    private final class InFlightBatch {
        private final List<DeferredResponse<?>> responses = new ArrayList<>();
        private boolean beginsSnapshot;
        private boolean endsSnapshot;
        private int bytes;
        private int checksum;

        // Writes the checkpoint of the state after this batch, or is null.
        private Function<CoordinatorPosition, Computation<Q>> checkpoint;
    }

    private final CoordinatorLog log;
    private final CoordinatorCore<R, Q> core;
    private final MemoryAccount account;
    private final Supplier<ClusterImage> image;
    private final CoordinatorPartition<?, R, Q> host;
    private final LogSnapshotter<R> snapshotter = new LogSnapshotter<>();
    private final BatchBuilder<R> batches;
    private final List<DeferredResponse<?>> unflushedResponses = new ArrayList<>();
    private final ArrayDeque<InFlightBatch> inFlight = new ArrayDeque<>();

    private long inFlightBytes;
    // The last committed batch, or null if the log is empty.
    private CoordinatorPosition committed;
    // The offset from which the next load would replay the log.
    private long checkpointOffset;
    private long idleMs = DeadlineHeap.NEVER;
    private boolean flushScheduled;
    private boolean closed;

    PartitionWriter(
            CoordinatorLog log,
            RecordFormat<R> format,
            CoordinatorCore<R, Q> core,
            MemoryAccount account,
            PartitionLoader.Result loaded,
            Supplier<ClusterImage> image,
            CoordinatorPartition<?, R, Q> host) {
        this.log = log;
        this.core = core;
        this.account = account;
        this.image = image;
        this.host = host;
        this.batches = new BatchBuilder<>(format);
        this.committed = loaded.last();
        this.checkpointOffset = loaded.replayedFrom();
        snapshotter.onLoaded(loaded.logStartOffset(), loaded.nextOffset());
    }

    /** Adds a decision's records to the next batch and holds its responses until that batch is committed. */
    void write(CoordinatorDecision<R, Q> decision, long nowMs) {
        decision.records().forEach(record -> batches.add(record, nowMs));
        if (!decision.records().isEmpty()) {
            boolean worthwhile = IDLE_SHARE * (newRecords() + decision.records().size()) >= core.checkpointInterval();
            idleMs = worthwhile ? nowMs + IDLE_MS : DeadlineHeap.NEVER;
        }
        if (!batches.isEmpty()) {
            hold(decision.responses(), unflushedResponses);
            scheduleFlush(nowMs);
        } else if (!inFlight.isEmpty()) {
            hold(decision.responses(), inFlight.getLast().responses);
        } else {
            decision.responses().forEach(DeferredResponse::send);
            if (snapshotter.awaitsStored()) {
                // If the last steps find only deleted state, no append continues the snapshot.
                writeSnapshotIfDue(nowMs);
                checkpointIfDue();
            }
        }
    }

    private static void hold(List<DeferredResponse<?>> responses, List<DeferredResponse<?>> untilCommit) {
        for (DeferredResponse<?> response : responses) {
            if (response.isEarly()) {
                response.send();
            } else {
                untilCommit.add(response);
            }
        }
    }

    /** Fails the waiting responses, and ignores the outcome of the appends in flight. */
    void close(Errors error) {
        closed = true;
        List<DeferredResponse<?>> waiting = new ArrayList<>();
        inFlight.forEach(flight -> waiting.addAll(flight.responses));
        waiting.addAll(unflushedResponses);
        inFlight.clear();
        unflushedResponses.clear();
        batches.clear();
        waiting.forEach(response -> response.fail(error));
    }

    /** Queues the flush after the requests that are already waiting, so that they share one batch. */
    private void scheduleFlush(long nowMs) {
        account.setQueued(inFlightBytes + batches.sizeInBytes());
        if (!flushScheduled) {
            flushScheduled = true;
            if (!log.run(this::flush)) {
                flush(nowMs);
            }
        }
    }

    private void flush(long nowMs) {
        if (closed) {
            return;
        }
        flushScheduled = false;
        List<ByteBuffer> taken = batches.drain();

        for (int i = 0; i < taken.size(); i++) {
            InFlightBatch flight = new InFlightBatch();
            flight.beginsSnapshot = i == 0 && snapshotter.takeBegins();
            if (i == taken.size() - 1) {
                flight.endsSnapshot = snapshotter.takeEnds();
                flight.responses.addAll(unflushedResponses);
                unflushedResponses.clear();
            }
            flight.bytes = taken.get(i).remaining();
            flight.checksum = (int) MemoryRecords.readableRecords(taken.get(i).duplicate())
                    .firstBatch()
                    .checksum();
            inFlightBytes += flight.bytes;
            inFlight.add(flight);
        }

        // An append may complete immediately, so all batches must be in flight before the first one.

        for (ByteBuffer batch : taken) {
            log.append(batch, (error, baseOffset, nextOffset) -> {
                if (!closed) {
                    host.guarded(() -> appended(error, baseOffset, nextOffset, nowMs));
                }
            });
        }
        host.guarded(this::checkpointIfDue);
    }

    private void appended(Errors error, long baseOffset, long nextOffset, long nowMs) {
        if (error != Errors.NONE) {
            host.onAppendFailed(error, nowMs);
            return;
        }
        InFlightBatch flight = inFlight.remove();
        inFlightBytes -= flight.bytes;
        committed = new CoordinatorPosition(baseOffset, nextOffset, flight.checksum);
        if (flight.checkpoint != null) {
            writeCheckpoint(flight.checkpoint);
        }
        account.setQueued(inFlightBytes + batches.sizeInBytes());
        flight.responses.forEach(DeferredResponse::send);
        snapshotter
                .appended(baseOffset, nextOffset, flight.beginsSnapshot, flight.endsSnapshot)
                .ifPresent(offset -> log.deleteBefore(offset));
        writeSnapshotIfDue(nowMs);
        checkpointIfDue();
    }

    /**
     * Lets the core capture a checkpoint while its state matches the end of a batch. A snapshot postpones that, because
     * it deletes earlier batches, and must be repeated if a load finds records in an older layout.
     */
    void checkpointIfDue() {
        checkpointIfDue(newRecords());
    }

    /** Returns the time at which the partition needs a call of {@link #checkpointIfIdle}. */
    long idleMs() {
        return idleMs;
    }

    void checkpointIfIdle(long nowMs) {
        if (nowMs >= idleMs) {
            idleMs = DeadlineHeap.NEVER;
            checkpointIfDue(IDLE_SHARE * newRecords());
        }
    }

    /** Returns the number of committed records that the next load would replay. */
    private long newRecords() {
        return committed == null ? 0 : committed.nextOffset() - checkpointOffset;
    }

    private void checkpointIfDue(long newRecords) {
        if (closed || committed == null || !batches.isEmpty() || snapshotter.isBusy()) {
            return;
        }
        core.checkpoint(newRecords, image.get()).ifPresent(checkpoint -> {
            if (inFlight.isEmpty()) {
                writeCheckpoint(checkpoint);
            } else {
                inFlight.getLast().checkpoint = checkpoint;
            }
        });
    }

    private void writeCheckpoint(Function<CoordinatorPosition, Computation<Q>> checkpoint) {
        checkpointOffset = committed.nextOffset();
        host.compute(checkpoint.apply(committed));
    }

    void rewriteLog(long nowMs) {
        snapshotter.requestSnapshot();
        writeSnapshotIfDue(nowMs);
    }

    /** Writes the next slice of a snapshot, which makes the earlier records obsolete. */
    private void writeSnapshotIfDue(long nowMs) {
        if (closed) {
            return;
        }
        if (account.takeShrunk(SHRUNK_BYTES) || core.state().takeSnapshotRequest()) {
            snapshotter.requestSnapshot();
        }
        // A slice always includes entire groups, so writing one can double the partition's memory use.
        if (account.bytes() <= account.budgetBytes() && snapshotter.isDue(core.state())) {
            snapshotter.nextSlice(core.state(), record -> batches.add(record, nowMs));
            if (core.state().isSnapshottingStored()) {
                host.requestTick(nowMs);
            }
        }
        if (!batches.isEmpty()) {
            scheduleFlush(nowMs);
        } else if (inFlight.isEmpty()) {
            snapshotter.finishEmpty().ifPresent(offset -> log.deleteBefore(offset));
        }
    }
}
