package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.transaction.Join;
import io.braid.broker.transaction.Joined;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/** Adds or verifies a participant; see {@link io.braid.broker.transaction.TransactionJoins}. */
record JoinTransaction(Join join, Reply<Joined> reply) implements TransactionRequest {
    JoinTransaction {
        Objects.requireNonNull(join);
        Objects.requireNonNull(reply);
    }

    @Override
    public String key() {
        return join.transactionalId();
    }

    @Override
    public void refuse(Errors error) {
        reply.send(Joined.failed(error));
    }

    @Override
    public void decide(TransactionTurn turn) {
        TransactionState state = turn.state(key()).orElse(null);
        Errors error = state == null
                ? Errors.INVALID_PRODUCER_ID_MAPPING
                : new ProducerIdentity(join.producerId(), join.producerEpoch()).check(state);
        if (error != Errors.NONE) {
            turn.answer(reply, Joined.failed(error));
        } else if (state.status().isEnding()) {
            turn.awaitEnd(this);
        } else if (state.hasDeferredMarker(join.participant())) {
            turn.answer(reply, Joined.failed(Errors.CONCURRENT_TRANSACTIONS));
        } else {
            boolean open = state.status() == TransactionStatus.ONGOING;
            boolean known = open && state.participants().contains(join.participant());
            if (!known && join.announced()) {
                turn.answer(reply, Joined.failed(Errors.INVALID_TXN_STATE));
                return;
            }
            if (!known) {
                TransactionState next = state.with(List.of(join.participant()), true, turn.nowMs());
                if (!turn.admits(key(), "", next)) {
                    turn.answer(reply, Joined.failed(Errors.POLICY_VIOLATION));
                    return;
                }
                turn.write(key(), next);
            }
            turn.answer(reply, new Joined(Errors.NONE, turn.stamp(key())));
        }
    }
}
