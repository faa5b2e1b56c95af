package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.coordinator.ReplyingRequest;
import io.braid.protocol.records.CommandId;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/**
 * Processes EndTxn, which commits or aborts. The response is sent once the decision is in the log, and carries the
 * producer id and epoch to use next. If the log is less durable than the records, a commit also waits for its markers.
 *
 * @param bumpsEpoch whether every transaction bumps the producer epoch (KIP-890)
 * @param freshId a new producer id, or a placeholder as in {@link InitProducer}
 */
record EndTransaction(
        String key,
        ProducerIdentity producer,
        boolean commit,
        boolean bumpsEpoch,
        long freshId,
        Reply<ProducerIdentity> reply)
        implements TransactionRequest, ReplyingRequest<ProducerIdentity> {
    EndTransaction {
        Objects.requireNonNull(key);
        Objects.requireNonNull(producer);
        Objects.requireNonNull(reply);
    }

    @Override
    public void decide(TransactionContext context) {
        TransactionState state = context.usableState(key).orElse(null);
        if (state == null) {
            context.fail(reply, Errors.INVALID_PRODUCER_ID_MAPPING);
        } else if (isDecided(state) && state.isRetryAfterEnd(producer.id(), producer.epoch())) {
            handleRetry(context, state);
        } else if (producer.check(state) != Errors.NONE) {
            context.fail(reply, producer.check(state));
        } else if (state.status() == TransactionStatus.ONGOING) {
            end(context, state);
        } else if (bumpsEpoch) {
            endEmpty(context, state);
        } else if (isDecided(state)) {
            handleRetry(context, state);
        } else {
            context.fail(reply, Errors.INVALID_TXN_STATE);
        }
    }

    private static boolean isDecided(TransactionState state) {
        return state.status() != TransactionStatus.EMPTY && state.status() != TransactionStatus.ONGOING;
    }

    /** Handles a client that missed the response, or whose transaction has timed out. */
    private void handleRetry(TransactionContext context, TransactionState state) {
        if (commit && !state.status().commits() && producer.epoch() != state.producerEpoch()) {
            // The coordinator aborted the transaction first. Kafka Streams recovers only from this error (KAFKA-20785).
            context.fail(reply, Errors.PRODUCER_FENCED);
        } else if (commit != state.status().commits()) {
            context.fail(reply, Errors.INVALID_TXN_STATE);
        } else if (state.producerEpoch() > TransactionState.LAST_EPOCH
                && state.nextProducerId() == TransactionState.NO_PRODUCER) {
            // The coordinator's abort used up the last epoch, so the producer needs a new id.
            if (bumpsEpoch && producer.epoch() == state.lastEpoch()) {
                endEmpty(context, state);
            } else {
                context.fail(reply, Errors.PRODUCER_FENCED);
            }
        } else {
            respond(context, state);
        }
    }

    /**
     * Handles an EndTxn without an open transaction. A KIP-890 client may not know whether any of its writes arrived,
     * so it needs a new epoch that fences late writes.
     */
    private void endEmpty(TransactionContext context, TransactionState state) {
        if (commit) {
            context.fail(reply, Errors.INVALID_TXN_STATE);
        } else if (state.status().isEnding()) {
            context.awaitEnd(this);
        } else {
            end(context, state);
        }
    }

    private void end(TransactionContext context, TransactionState state) {
        boolean needsId = bumpsEpoch && state.isExhausted();
        if (needsId && freshId == InitProducer.NOT_REQUESTED) {
            context.withProducerId(id -> new EndTransaction(key, producer, commit, bumpsEpoch, id, reply));
            return;
        }
        if (needsId && freshId < 0) {
            context.fail(reply, Errors.COORDINATOR_LOAD_IN_PROGRESS);
            return;
        }
        short epoch = (short) Math.min(state.producerEpoch(), TransactionState.LAST_EPOCH);
        TransactionState ending = state.ending(
                commit,
                bumpsEpoch ? (short) (epoch + 1) : epoch,
                bumpsEpoch ? epoch : state.lastEpoch(),
                needsId ? freshId : TransactionState.NO_PRODUCER,
                bumpsEpoch,
                context.nowMs());
        context.write(key, ending);
        respond(context, ending);
        context.end(key);
    }

    private void respond(TransactionContext context, TransactionState state) {
        if (context.awaitsMarkers(state)) {
            context.awaitEnd(this);
            return;
        }
        if (CommandId.isCommand(state.producerId()) && state.status() == TransactionStatus.COMPLETE_COMMIT) {
            context.respondEarly(reply, state.producer()); // the decision and its markers are committed
            return;
        }
        boolean rotates = state.nextProducerId() != TransactionState.NO_PRODUCER;
        context.respond(reply, rotates ? new ProducerIdentity(state.nextProducerId(), (short) 0) : state.producer());
    }
}
