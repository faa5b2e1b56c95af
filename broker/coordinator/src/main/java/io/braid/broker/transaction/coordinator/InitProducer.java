package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.coordinator.ReplyingRequest;
import io.braid.protocol.records.CommandId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * Processes InitProducerId: assigns a transactional id to a producer, with an epoch that fences the previous producer.
 * An open transaction is aborted first.
 *
 * @param user the principal that sent the request
 * @param expected the producer's current id and epoch, if it is recovering from an error (KIP-360)
 * @param freshId a new producer id, {@link #NOT_REQUESTED}, or -1 if none was available
 * @param onForcedAbort receives the producer id if the request aborts an open transaction
 */
record InitProducer(
        String key,
        String user,
        int timeoutMs,
        Optional<ProducerIdentity> expected,
        long freshId,
        Reply<ProducerIdentity> reply,
        LongConsumer onForcedAbort)
        implements TransactionRequest, ReplyingRequest<ProducerIdentity> {
    static final long NOT_REQUESTED = -2;

    /** A prime below the last epoch, so that the leader epoch in a stamp's high bits also counts. */
    private static final int COMMAND_EPOCHS = 32_749;

    InitProducer {
        Objects.requireNonNull(key);
        Objects.requireNonNull(expected);
        Objects.requireNonNull(reply);
    }

    @Override
    public void decide(TransactionContext context) {
        if (timeoutMs <= 0 || timeoutMs > context.config().maxTimeoutMs()) {
            context.fail(reply, Errors.INVALID_TRANSACTION_TIMEOUT);
            return;
        }
        Optional<TransactionState> known = context.state(key);
        if (CommandId.isCommand(key)
                && known.filter(state -> state.status().isActive()).isEmpty()) {
            startCommand(context, known);
        } else if (known.isEmpty()) {
            TransactionState created = TransactionState.created(freshId, timeoutMs, context.nowMs());
            if (!context.admits(key, user, created)) {
                context.fail(reply, Errors.POLICY_VIOLATION);
            } else if (hasFreshId(context)) {
                assign(context, created);
            }
        } else if (isFenced(known.get())) {
            context.fail(reply, Errors.PRODUCER_FENCED);
        } else if (known.get().status().isEnding()) {
            context.awaitEnd(this);
        } else if (known.get().status() == TransactionStatus.ONGOING) {
            abort(context, known.get());
        } else {
            renew(context, known.get());
        }
    }

    /**
     * The state of an earlier attempt may be gone, so only a new stamp can give an epoch that fences its late requests. The first
     * join logs the epoch. If a failover loses it before, that join fails, and the command starts again.
     */
    private void startCommand(TransactionContext context, Optional<TransactionState> known) {
        long producerId = CommandId.producerOf(key);
        TransactionState state = TransactionState.created(producerId, CommandId.TRANSACTION_TIMEOUT_MS, context.nowMs())
                .withProducer(producerId, TransactionState.NO_PRODUCER, (short)
                        Math.floorMod(context.newStamp(), COMMAND_EPOCHS))
                .withDeferred(known.map(TransactionState::deferred).orElse(List.of()));
        if (context.admits(key, user, state)) {
            context.remember(key, state);
            context.respond(reply, state.producer());
        } else {
            context.fail(reply, Errors.POLICY_VIOLATION);
        }
    }

    /** Returns whether another producer has taken over the id. A retry of an earlier request is not fenced. */
    private boolean isFenced(TransactionState state) {
        if (expected.isEmpty()) {
            return false;
        }
        long id = expected.get().id();
        short epoch = expected.get().epoch();
        boolean current = expected.get().check(state) == Errors.NONE;
        // An open transaction shows that the producer uses the current epoch, so a delayed retry must not abort it.
        boolean former = epoch == state.lastEpoch()
                && state.status() != TransactionStatus.ONGOING
                && (id == state.producerId()
                        || (id == state.previousProducerId() && epoch >= TransactionState.LAST_EPOCH));
        return !current && !former;
    }

    /** Aborts the open transaction, and processes this request again once the abort has completed. */
    private void abort(TransactionContext context, TransactionState state) {
        short former = expected.isPresent() ? state.producerEpoch() : TransactionState.NO_EPOCH;
        TransactionCore.abort(context, key, state, former);
        onForcedAbort.accept(state.producerId());
        if (context.state(key).orElseThrow().status().isEnding()) {
            context.awaitEnd(this);
        } else {
            decide(context);
        }
    }

    private void renew(TransactionContext context, TransactionState state) {
        boolean current = expected.isEmpty() || expected.get().epoch() == state.producerEpoch();
        short former = expected.map(ProducerIdentity::epoch).orElse(TransactionState.NO_EPOCH);
        boolean usable = !state.predatesRestore(context.image());
        if (usable && !current && state.producerEpoch() <= TransactionState.LAST_EPOCH) {
            context.respond(reply, state.producer()); // the producer missed a response, or its transaction timed out
        } else if (usable && !state.isExhausted()) {
            assign(context, state.renewed(former, timeoutMs, context.nowMs()));
        } else if (hasFreshId(context)) {
            assign(context, state.rotated(freshId, former, timeoutMs, context.nowMs()));
        }
    }

    /** Returns whether a new producer id is available. If not, requests one or fails the request. */
    private boolean hasFreshId(TransactionContext context) {
        if (freshId == NOT_REQUESTED) {
            context.withProducerId(id -> new InitProducer(key, user, timeoutMs, expected, id, reply, onForcedAbort));
        } else if (freshId < 0) {
            context.fail(reply, Errors.COORDINATOR_LOAD_IN_PROGRESS);
        }
        return freshId >= 0;
    }

    private void assign(TransactionContext context, TransactionState state) {
        context.write(key, state);
        context.respond(reply, state.producer());
    }
}
