package io.braid.broker.transaction.coordinator;

import io.braid.broker.transaction.Participant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * A transactional id: its producer, and its latest transaction. Immutable; each change is a method, and a record of the log.
 *
 * @param producerId whom the id belongs to
 * @param previousProducerId before epochs ran out, -1 when they did not
 * @param nextProducerId follows when the transaction has ended, because epochs run out; else -1
 * @param producerEpoch newest that was given out, or that fences those that were
 * @param lastEpoch the previous epoch if its producer may still recover from a lost response or a timeout; -1 if it was fenced
 * @param timeoutMs after which an open transaction is aborted
 * @param updatedMs of the last change, ms since 1970
 * @param startedMs of the latest transaction, -1 when there was none
 * @param epochs whether each transaction has an epoch of its own (KIP-890)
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
        boolean epochs,
        List<DeferredMarker> deferred) {
    static final long NO_PRODUCER = -1;
    static final short NO_EPOCH = -1;

    /** The last epoch that a client gets: one must be left to fence it with. */
    static final short LAST_EPOCH = Short.MAX_VALUE - 1;

    TransactionState {
        Objects.requireNonNull(status);
        Objects.requireNonNull(participants);
        deferred = List.copyOf(deferred);
    }

    /** A new producer in epoch 0. */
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

    boolean isExhausted() {
        return producerEpoch >= LAST_EPOCH;
    }

    /** Whether a request of that producer is one that was answered before the latest epoch was given out. */
    boolean isRetryAfterEnd(long id, short epoch) {
        return epochs
                && epoch == lastEpoch
                && ((id == producerId && epoch == producerEpoch - 1)
                        || (id == previousProducerId && epoch == LAST_EPOCH && producerEpoch == 0));
    }

    /** The id is given to a producer anew, in the next epoch. No transaction is open. */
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
                epochs,
                deferred);
    }

    /** As {@link #renewed}, when there is no next epoch. */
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
                epochs,
                deferred);
    }

    /** More take part; the first ones begin a transaction. */
    TransactionState with(Collection<Participant> more, boolean epochEach, long nowMs) {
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
                open ? epochs : epochEach,
                deferred);
    }

    /**
     * The open transaction is to be committed or aborted.
     *
     * @param newEpoch which its end is said in
     * @param next producer id that follows, or -1
     */
    TransactionState ending(
            boolean commit, short newEpoch, short formerEpoch, long next, boolean epochEach, long nowMs) {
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
                epochEach,
                deferred);
    }

    /** Everybody knows of the end. */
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
                epochs,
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
                epochs,
                markers);
    }
}
