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
    public void reject(Errors error) {
        reply.send(Joined.failed(error));
    }

    @Override
    public void decide(TransactionContext context) {
        TransactionState state = context.usableState(key()).orElse(null);
        Errors error = state == null
                ? Errors.INVALID_PRODUCER_ID_MAPPING
                : new ProducerIdentity(join.producerId(), join.producerEpoch()).checkWrite(state);
        if (error != Errors.NONE) {
            context.respond(reply, Joined.failed(error));
        } else if (state.status().isEnding()) {
            context.awaitEnd(this);
        } else if (state.hasDeferredMarker(join.participant())) {
            context.respond(reply, Joined.failed(Errors.CONCURRENT_TRANSACTIONS));
        } else {
            boolean open = state.status() == TransactionStatus.ONGOING;
            boolean known = open && state.participants().contains(join.participant());
            // kafka-clients adopts a lower transaction.version before it sends a transaction's last batches. These
            // cannot
            // be late batches of an earlier transaction, because none has ended in this epoch.
            if (!known && join.announced() && !state.bumpsEpoch() && !(open && join.moved())) {
                context.respond(reply, Joined.failed(Errors.INVALID_TXN_STATE));
                return;
            }
            if (!known) {
                TransactionState next = state.with(List.of(join.participant()), true, context.nowMs());
                if (!context.admits(key(), "", next)) {
                    context.respond(reply, Joined.failed(Errors.POLICY_VIOLATION));
                    return;
                }
                context.write(key(), next);
            }
            context.respond(reply, new Joined(Errors.NONE, context.stamp(key())));
        }
    }
}
