package io.braid.broker.group;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.transaction.TransactionEnd;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/** Commits or aborts a producer's pending offsets in all groups of this partition when its transaction ends. */
record EndOffsets(TransactionEnd end, Reply<Errors> reply) implements GroupRequest {
    EndOffsets {
        Objects.requireNonNull(end);
        Objects.requireNonNull(reply);
    }

    /** Returns "", because the request applies to all groups of the partition. */
    @Override
    public String groupId() {
        return "";
    }

    @Override
    public void refuse(Errors error) {
        reply.fail(error);
    }

    @Override
    public void decide(Turn turn) {
        turn.onTransactionEnded(end);
        for (OffsetPending pending : turn.state().pending().of(end.producerId(), end.stamp())) {
            if (end.commit()
                    && turn.image().topic(pending.topicId()).isPresent()
                    && !CommitOrder.isSuperseded(turn, pending)) {
                turn.commitOffset(new OffsetCommitted(
                        pending.groupId(),
                        pending.topic(),
                        pending.topicId(),
                        pending.partition(),
                        CommitOrder.onCommit(turn, pending)));
            }
            turn.write(
                    new OffsetSettled(pending.groupId(), pending.producerId(), pending.topic(), pending.partition()));
        }
        turn.answer(reply, Errors.NONE);
    }
}
