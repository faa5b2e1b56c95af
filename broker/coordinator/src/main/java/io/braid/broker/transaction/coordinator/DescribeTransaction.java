package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.coordinator.ReplyingRequest;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/** Reads the state of one transactional id. */
record DescribeTransaction(String key, Reply<TransactionState> reply)
        implements TransactionRequest, ReplyingRequest<TransactionState> {
    DescribeTransaction {
        Objects.requireNonNull(key);
        Objects.requireNonNull(reply);
    }

    @Override
    public void decide(TransactionContext context) {
        context.state(key)
                .ifPresentOrElse(
                        state -> context.respond(reply, state),
                        () -> context.fail(reply, Errors.TRANSACTIONAL_ID_NOT_FOUND));
    }
}
