package io.braid.broker.group;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.transaction.TransactionEnd;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/** Commits or aborts a producer's pending offsets in all groups of this partition when its transaction ends. */
record CompletePendingOffsets(TransactionEnd end, Reply<Errors> reply) implements GroupRequest {
    CompletePendingOffsets {
        Objects.requireNonNull(end);
        Objects.requireNonNull(reply);
    }

    /** Returns "", because the request applies to all groups of the partition. */
    @Override
    public String groupId() {
        return "";
    }

    @Override
    public void reject(Errors error) {
        reply.fail(error);
    }

    @Override
    public void decide(DecisionContext context) {
        context.onTransactionEnded(end);
        for (OffsetPending pending : context.state().pending().of(end.producerId(), end.stamp())) {
            if (end.commit()
                    && context.image().topic(pending.topicId()).isPresent()
                    && !CommitOrder.isSuperseded(context, pending)) {
                context.commitOffset(new OffsetCommitted(
                        pending.groupId(),
                        pending.topic(),
                        pending.topicId(),
                        pending.partition(),
                        CommitOrder.onCommit(context, pending)));
            }
            context.write(
                    new OffsetSettled(pending.groupId(), pending.producerId(), pending.topic(), pending.partition()));
        }
        context.respond(reply, Errors.NONE);
    }
}
