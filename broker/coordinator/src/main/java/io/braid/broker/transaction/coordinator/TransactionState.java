package io.braid.broker.transaction.coordinator;

import io.braid.broker.transaction.Participant;
import io.braid.controller.RestoredMetadata;
import io.braid.image.ClusterImage;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * The state of a transactional id: its producer and its latest transaction. Immutable; each transition is a method and
 * yields one log record.
 *
 * @param producerId the producer that owns the id
 * @param previousProducerId the id before the epoch was exhausted, or -1
 * @param nextProducerId the id to use after this transaction because the epoch is exhausted, or -1
 * @param producerEpoch the latest epoch that was issued or that fences the issued ones
 * @param lastEpoch the previous epoch if its producer may still recover from a lost response or a timeout; -1 if it
 *     was fenced
 * @param timeoutMs the time after which an open transaction is aborted
 * @param updatedMs the time of the last change, in epoch milliseconds
 * @param startedMs the start of the latest transaction, or -1 if there was none
 * @param bumpsEpoch whether every transaction bumps the producer epoch (KIP-890)
 * @param deferred outcomes of earlier transactions that shards have not received yet; at most one per shard
 */
record TransactionState(
        long producerId,
        long previousProducerId,
        long nextProducerId,
        short producerEpoch,
        short lastEpoch,
        int timeoutMs,
        TransactionStatus status,
        Participants participants,
        long updatedMs,
        long startedMs,
        boolean bumpsEpoch,
        List<DeferredMarker> deferred) {
    static final long NO_PRODUCER = -1;
    static final short NO_EPOCH = -1;

    /** The highest epoch that a client receives; one more is reserved for fencing. */
    static final short LAST_EPOCH = Short.MAX_VALUE - 1;

    TransactionState {
        Objects.requireNonNull(status);
        Objects.requireNonNull(participants);
        deferred = List.copyOf(deferred);
    }

    /** Returns the state of a new producer at epoch 0. */
    static TransactionState created(long producerId, int timeoutMs, long nowMs) {
        return new TransactionState(
                producerId,
                NO_PRODUCER,
                NO_PRODUCER,
                (short) 0,
                NO_EPOCH,
                timeoutMs,
                TransactionStatus.EMPTY,
                Participants.NONE,
                nowMs,
                -1,
                false,
                List.of());
    }

    /**
     * Returns whether the producer belongs to the source of a restore. It may have written records there after the
     * restore point, so it must not commit here.
     */
    boolean predatesRestore(ClusterImage image) {
        return producerId < RestoredMetadata.firstProducerId(image);
    }

    boolean isExhausted() {
        return producerEpoch >= LAST_EPOCH;
    }

    /** Returns whether a request with this id and epoch is a retry of the EndTxn that bumped the epoch. */
    boolean isRetryAfterEnd(long id, short epoch) {
        return bumpsEpoch
                && epoch == lastEpoch
                && ((id == producerId && epoch == producerEpoch - 1)
                        || (id == previousProducerId && epoch == LAST_EPOCH && producerEpoch == 0));
    }

    /** Returns the state with a bumped epoch and no open transaction. */
    TransactionState renewed(short formerEpoch, int newTimeoutMs, long nowMs) {
        return new TransactionState(
                producerId,
                previousProducerId,
                NO_PRODUCER,
                (short) (producerEpoch + 1),
                formerEpoch,
                newTimeoutMs,
                TransactionStatus.EMPTY,
                Participants.NONE,
                nowMs,
                -1,
                bumpsEpoch,
                deferred);
    }

    /** Like {@link #renewed}, but with a new producer id because the epoch is exhausted. */
    TransactionState rotated(long newProducerId, short formerEpoch, int newTimeoutMs, long nowMs) {
        return new TransactionState(
                newProducerId,
                producerId,
                NO_PRODUCER,
                (short) 0,
                formerEpoch,
                newTimeoutMs,
                TransactionStatus.EMPTY,
                Participants.NONE,
                nowMs,
                -1,
                bumpsEpoch,
                deferred);
    }

    /** Adds participants, which starts a transaction if none is open. */
    TransactionState with(Collection<Participant> more, boolean bumpEpoch, long nowMs) {
        boolean open = status == TransactionStatus.ONGOING;
        return new TransactionState(
                producerId,
                previousProducerId,
                NO_PRODUCER,
                producerEpoch,
                lastEpoch,
                timeoutMs,
                TransactionStatus.ONGOING,
                participants.with(more),
                nowMs,
                open ? startedMs : nowMs,
                open ? bumpsEpoch : bumpEpoch,
                deferred);
    }

    /**
     * Moves the open transaction to PrepareCommit or PrepareAbort.
     *
     * @param newEpoch the epoch of the markers
     * @param next the next producer id, or -1
     */
    TransactionState ending(
            boolean commit, short newEpoch, short formerEpoch, long next, boolean bumpEpoch, long nowMs) {
        return new TransactionState(
                producerId,
                previousProducerId,
                next,
                newEpoch,
                formerEpoch,
                timeoutMs,
                commit ? TransactionStatus.PREPARE_COMMIT : TransactionStatus.PREPARE_ABORT,
                participants,
                nowMs,
                startedMs,
                bumpEpoch,
                deferred);
    }

    /** Moves the transaction to CompleteCommit or CompleteAbort. */
    TransactionState ended(long nowMs) {
        boolean rotates = nextProducerId != NO_PRODUCER;
        return new TransactionState(
                rotates ? nextProducerId : producerId,
                rotates ? producerId : previousProducerId,
                NO_PRODUCER,
                rotates ? 0 : producerEpoch,
                lastEpoch,
                timeoutMs,
                status.commits() ? TransactionStatus.COMPLETE_COMMIT : TransactionStatus.COMPLETE_ABORT,
                Participants.NONE,
                nowMs,
                startedMs,
                bumpsEpoch,
                deferred);
    }

    /** Returns whether a participant must receive the outcome of an earlier transaction before it can join another. */
    boolean hasDeferredMarker(Participant participant) {
        return participant.kind() == Participant.Kind.SHARD
                && deferred.stream().anyMatch(marker -> marker.shardId() == participant.id());
    }

    TransactionState withDeferred(List<DeferredMarker> markers) {
        return new TransactionState(
                producerId,
                previousProducerId,
                nextProducerId,
                producerEpoch,
                lastEpoch,
                timeoutMs,
                status,
                participants,
                updatedMs,
                startedMs,
                bumpsEpoch,
                markers);
    }
}
