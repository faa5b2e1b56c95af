package io.braid.broker.move;

import io.braid.broker.move.DeletedProducers.Page;
import io.braid.broker.move.MoveEnvironment.Allowance;
import io.braid.broker.peer.MoveRequest;
import io.braid.broker.peer.MoveRequest.Chunk;
import io.braid.broker.peer.MoveRequest.Handover;
import io.braid.broker.peer.MoveRequest.Writer;
import io.braid.broker.peer.MoveResponse;
import io.braid.broker.shard.replica.CopyPosition;
import io.braid.controller.MoveStep;
import io.braid.image.ClusterImage;
import io.braid.image.CopyKey;
import io.braid.image.placement.Relocation;
import io.braid.log.table.TableSnapshot;
import io.braid.protocol.limit.RetryDelay;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt of the source's leader to move a partition. It copies the committed batches until it has caught up. It then
 * <em>pauses</em> the partition, so that new appends wait, and hands over the rest. Once the target is ready, it
 * <em>closes</em> the partition and submits the switch. Nothing changes a closed partition until the metadata shows that
 * the switch has happened or never can. Owned by the shard thread.
 */
final class Departure extends MoveTask {
    private static final Logger LOG = LoggerFactory.getLogger(Departure.class);
    private static final long FIRST_PAUSE_MS = 500;
    private static final long MAX_PAUSE_MS = 4_000;
    /** After a failed handover, the partition accepts writes for this many times the duration of the pause. */
    private static final int PAUSE_RATIO = 4;
    /** A target usually fails to join because the transaction has just ended, and a backoff lasts until the next poll. */
    private static final int IMMEDIATE_RETRIES = 4;

    private static final long NO_GAP = Long.MAX_VALUE;

    private final Relocation relocation;
    private final Relocation.Move move;

    private long copiedEnd;
    /** The end of the last chunk that had only {@link DeletedProducers}. The log start offset is expected beyond it. */
    private long headersEnd;
    /** The highest offset of a transactional batch that was read without records, or -1. The reading thread writes it. */
    private volatile long emptiedOffset = -1;

    private boolean caughtUp;
    /** Whether the target has fsynced the copy, so that a power failure after the switch loses only recent records. */
    private boolean flushed;
    /** The step that ends an attempt that cannot succeed, or null. */
    private MoveStep.Action abandonment;
    /** Whether the target may have accepted a handover, and so holds transaction markers. */
    private boolean offered;
    /** The offset at which the latest read found a gap, or {@link #NO_GAP}. */
    private CompletableFuture<Long> gap = CompletableFuture.completedFuture(NO_GAP);

    /** The state to carry over; null unless the partition is paused. */
    private CompletableFuture<byte[]> suspended;

    private long pauseLimitMs = FIRST_PAUSE_MS;
    private int expiredPauses;
    private long pausedAtMs;
    private long nextPauseMs;
    private int failedJoins;
    /** Null unless the partition is closed. */
    private MoveStep.Switch proposed;

    Departure(MoveHost host, MoveEnvironment environment, CopyKey key, Relocation relocation, int leaderEpoch) {
        super(host, environment, key, relocation.partition(), leaderEpoch);
        this.relocation = relocation;
        this.move = relocation.move().orElseThrow();
    }

    /** Continues this attempt on the rebuilt replica of the same leader. */
    Departure continuedOn(MoveHost successor) {
        Departure next = new Departure(successor, environment, key, relocation, leaderEpoch);
        next.suspended = suspended;
        next.proposed = proposed;
        next.abandonment = newAttempt();
        return next;
    }

    @Override
    boolean isWanted(Relocation now) {
        return now.home().equals(relocation.home())
                && now.move()
                        .filter(other -> other.target().equals(move.target()))
                        .isPresent();
    }

    boolean holdsAppends(long nowMs) {
        return suspended != null && nowMs < pausedAtMs + pauseLimitMs;
    }

    boolean isClosed() {
        return proposed != null;
    }

    @Override
    void poll(long nowMs) {
        if (isClosed() ? hasSwitchFailed() : suspended != null && !holdsAppends(nowMs)) {
            stop();
            nextPauseMs = nowMs + PAUSE_RATIO * pauseLimitMs;
            pauseLimitMs = RetryDelay.after(++expiredPauses, FIRST_PAUSE_MS, MAX_PAUSE_MS);
        }
        if (!isDue(nowMs) || !gap.isDone() || !host.replica().settled()) {
            return;
        }
        if (isClosed()) {
            submit(proposed);
        } else if (suspended == null && !offered && host.yieldsToBackup(nowMs)) {
            caughtUp = false;
        } else if (abandonment != null || move.sourceEpoch() != leaderEpoch || isOutrun()) {
            stop();
            submit(abandonment != null ? abandonment : newAttempt());
        } else if (offered && suspended == null) {
            withdrawHandover();
        } else if (caughtUp && !flushed) {
            flushCopy();
        } else if (suspended != null
                || (caughtUp
                        && nowMs >= nextPauseMs
                        && writers().isPresent()
                        && copiesOpenTransactions(host.copies().position(row())))) {
            handOver(nowMs);
        } else if (caughtUp) {
            caughtUp = false;
            backOff("the move waits for an open transaction, or for its next handover", nowMs);
        } else {
            copy(Optional.empty());
        }
    }

    private MoveStep.Begin newAttempt() {
        return new MoveStep.Begin(location(), leaderEpoch, move.target());
    }

    /** Returns whether batches were deleted before they were copied. The target would have stale producers and transactions. */
    private boolean isOutrun() {
        long logStart = host.copies().position(row()).logStartOffset();
        return logStart > gap.join() || (copiedEnd > headersEnd && logStart > copiedEnd);
    }

    /** Sends an empty chunk, which neither a throttle nor an unreadable batch can delay. */
    private void withdrawHandover() {
        after(sendEmpty(false), (response, nowMs) -> onResponse(response, Long.MAX_VALUE, nowMs));
    }

    /** Precedes the pause, so that writers wait neither for the fsync nor for the batches that arrive during it. */
    private void flushCopy() {
        after(sendEmpty(true), (response, nowMs) -> {
            flushed = true;
            int row = row();
            onResponse(response, row < 0 ? 0 : host.replica().highWatermark(row), nowMs);
        });
    }

    private CompletableFuture<MoveResponse> sendEmpty(boolean flush) {
        return send(new Chunk(environment.work().nextRound(), 0, 0, 0, 0, 0, new byte[0], flush, Optional.empty()));
    }

    private CompletableFuture<MoveResponse> send(Chunk chunk) {
        return environment.send(new MoveRequest(key.topicId(), move.target(), Optional.of(chunk)));
    }

    private boolean hasSwitchFailed() {
        ClusterImage image = environment.image();
        return isWantedIn(image)
                && image.shard(move.target().shardId()).orElseThrow().leaderEpoch() > proposed.targetEpoch();
    }

    @Override
    void stop() {
        super.stop();
        flushed = false;
        caughtUp = false;
        proposed = null;
        if (suspended != null) {
            suspended = null;
            environment.carried().resume(key.topicId(), location());
            host.onReleased();
        }
    }

    /** Returns the producers of the open transactions, or empty if only an earlier leader knew one of their ids. */
    private Optional<List<Writer>> writers() {
        List<Writer> writers = new ArrayList<>();
        for (long producerId : host.copies().ownTransactions(row())) {
            Optional<Writer> writer = host.writer(producerId);
            if (writer.isEmpty()) {
                return Optional.empty();
            }
            writers.add(writer.get());
        }
        return Optional.of(writers);
    }

    /**
     * Returns whether the target's open transactions start at the same offsets. A batch that an erasure has emptied opens
     * none there. The partition would then get no marker, although a mirror link may have copied the batch's records.
     */
    private boolean copiesOpenTransactions(CopyPosition position) {
        return position.firstOpenOffset() > emptiedOffset;
    }

    private byte[] noteEmptiedBatches(byte[] batches) {
        ByteBuffer bytes = ByteBuffer.wrap(batches);
        for (int at = 0; at < batches.length; at += BatchHeader.sizeInBytes(bytes, at)) {
            if (BatchHeader.isTransactional(bytes, at) && BatchHeader.count(bytes, at) == 0) {
                emptiedOffset = Math.max(emptiedOffset, BatchHeader.baseOffset(bytes, at));
            }
        }
        return batches;
    }

    private void handOver(long nowMs) {
        if (suspended == null) {
            Optional<Allowance> unthrottled = environment.reserve(key.topicId(), partition, false);
            if (unthrottled.isEmpty()) {
                caughtUp = false;
                return;
            }
            unthrottled.get().release().accept(0);
            pausedAtMs = nowMs;
            failedJoins = 0;
            onProgress();
        }
        if (suspended == null || suspended.isCompletedExceptionally()) {
            suspended = environment.carried().suspend(key.topicId(), location());
        }
        host.appendPending(nowMs);
        after(
                suspended.thenCombine(host.committed(), (state, ignored) -> state),
                (state, laterMs) -> copy(writers()
                        .map(writers -> new Handover(
                                writers,
                                state,
                                FirstSequences.collect(host.log().producers(), row())))));
    }

    /** Copies the next chunk, and adds the handover if that chunk is the last. */
    private void copy(Optional<Handover> handover) {
        int row = row();
        long logStart = row < 0 ? 0 : host.replica().logStartOffset(row);
        CopyPosition position = host.copies().position(row);
        if (position.logStartOffset() > Math.max(logStart, copiedEnd) || isOutrun()) {
            after(host.committed(), (ignored, nowMs) -> poll(nowMs));
            return;
        }
        Allowance allowance =
                environment.reserve(key.topicId(), partition, suspended != null).orElse(null);
        if (allowance == null) {
            return;
        }

        long highWatermark = row < 0 ? 0 : host.replica().highWatermark(row);

        long round = environment.work().nextRound();
        long from = copiedEnd;
        long first = Math.max(from, logStart);
        CompletableFuture<byte[]> read = first < highWatermark
                ? host.read(row, first, highWatermark, allowance.maxBytes()).thenApply(this::noteEmptiedBatches)
                : CompletableFuture.completedFuture(new byte[0]);
        offered |= handover.isPresent();
        gap = read.handle((batches, failure) ->
                failure == null && batches.length > 0 && BatchHeader.baseOffset(ByteBuffer.wrap(batches), 0) > first
                        ? first
                        : NO_GAP);
        CompletableFuture<Page> complete = from < logStart
                ? withDeletedProducers(read, from, logStart)
                : read.thenApply(batches -> new Page(batches, true));
        CompletableFuture<MoveResponse> sent = gap.thenCompose(ignored -> complete)
                .thenCompose(page -> {
                    if (read.join().length == 0 && first < highWatermark) {
                        return CompletableFuture.failedFuture(
                                new IOException("the log has no batch at offset " + first));
                    }
                    long end = endOffset(page.last() ? read.join() : page.bytes(), first);
                    Chunk chunk = new Chunk(
                            round,
                            from,
                            end,
                            Math.min(logStart, end),
                            position.copy().endOffset(),
                            relocation.leaderEpoch(leaderEpoch),
                            page.bytes(),
                            false,
                            handover.filter(last -> end == position.endOffset() && copiesOpenTransactions(position)));
                    return send(chunk);
                });
        after(
                sent.whenComplete((response, failure) ->
                        allowance.release().accept(read.isCompletedExceptionally() ? 0 : read.join().length)),
                (response, nowMs) -> {
                    Page page = complete.join();
                    if (!page.last() && response.endOffset() == endOffset(page.bytes(), first)) {
                        headersEnd = response.endOffset();
                    }
                    onResponse(response, highWatermark, nowMs);
                });
    }

    private CompletableFuture<Page> withDeletedProducers(CompletableFuture<byte[]> read, long from, long logStart) {
        TableSnapshot tables = host.log().tableSnapshot();
        return read.thenApplyAsync(
                batches -> DeletedProducers.prepend(tables, key, from, logStart, batches), host.readers());
    }

    private static long endOffset(byte[] batches, long ifEmpty) {
        ByteBuffer bytes = ByteBuffer.wrap(batches);
        long end = ifEmpty;
        for (int at = 0; at < batches.length; at += BatchHeader.sizeInBytes(bytes, at)) {
            end = BatchHeader.lastOffset(bytes, at) + 1;
        }
        return end;
    }

    private void onResponse(MoveResponse response, long highWatermark, long nowMs) {
        if (response.error() == Errors.INVALID_TXN_STATE && !isOutrun()) {
            abandonment = new MoveStep.Cancel();
            LOG.error(
                    "event=partition_move_cancelled topic={} partition={} reason=\"a transaction has lost its marker\"",
                    topicName(),
                    partition);
        }
        if (response.error() != Errors.NONE) {
            stop();
            backOff("shard " + move.target().shardId() + " responded with " + response.error(), nowMs);
            return;
        }
        offered = response.readyEpoch() != MoveResponse.NOT_READY;
        copiedEnd = response.endOffset();
        caughtUp = copiedEnd >= highWatermark;
        if (!caughtUp) {
            onProgress();
        }
        host.appendPending(nowMs);
        CopyPosition own = host.copies().position(row());
        if (suspended != null
                && !isOutrun()
                && own.endOffset() == copiedEnd
                && own.logStartOffset() <= response.logStartOffset()) {
            if (response.readyEpoch() == MoveResponse.NOT_READY) {
                if (++failedJoins > IMMEDIATE_RETRIES) {
                    backOff("the target has not joined all open transactions", nowMs);
                }
                poll(nowMs);
                return;
            }
            proposed = new MoveStep.Switch(move.target(), response.readyEpoch(), copiedEnd);
            LOG.info(
                    "event=partition_handed_over topic={} partition={} from={} to={} end={} paused_ms={}",
                    topicName(),
                    partition,
                    location(),
                    move.target(),
                    copiedEnd,
                    nowMs - pausedAtMs);
        }
        poll(nowMs);
    }
}
