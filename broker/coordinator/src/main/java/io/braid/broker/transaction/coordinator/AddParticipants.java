package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.coordinator.ReplyingRequest;
import io.braid.broker.transaction.Participant;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/**
 * Processes AddPartitionsToTxn and AddOffsetsToTxn, whose partitions have already been mapped to participants.
 *
 * @param verifyOnly whether to only check that the participants are in the transaction
 */
record AddParticipants(
        String key, ProducerIdentity producer, List<Participant> participants, boolean verifyOnly, Reply<Errors> reply)
        implements TransactionRequest, ReplyingRequest<Errors> {
    AddParticipants {
        Objects.requireNonNull(key);
        Objects.requireNonNull(producer);
        Objects.requireNonNull(reply);
        participants = List.copyOf(participants);
    }

    @Override
    public void decide(TransactionContext context) {
        TransactionState state = context.usableState(key).orElse(null);
        Errors error = state == null ? Errors.INVALID_PRODUCER_ID_MAPPING : producer.checkWrite(state);
        if (error != Errors.NONE) {
            context.respond(reply, error);
        } else if (state.status().isEnding()) {
            context.awaitEnd(this);
        } else if (participants.stream().anyMatch(state::hasDeferredMarker)) {
            context.respond(reply, Errors.CONCURRENT_TRANSACTIONS);
        } else {
            boolean open = state.status() == TransactionStatus.ONGOING;
            boolean all = open && participants.stream().allMatch(state.participants()::contains);
            if (!all && verifyOnly) {
                context.respond(reply, Errors.TRANSACTION_ABORTABLE);
                return;
            }
            if (!all) {
                TransactionState next = state.with(participants, false, context.nowMs());
                if (!context.admits(key, "", next)) {
                    context.respond(reply, Errors.POLICY_VIOLATION);
                    return;
                }
                context.write(key, next);
            }
            context.respond(reply, Errors.NONE);
        }
    }
}
