package io.braid.broker.group.decision;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.coordinator.ReplyingRequest;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.GroupRequest;
import io.braid.broker.group.OffsetLookup;
import io.braid.broker.group.TopicOffsets;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.record.OffsetPending;
import io.braid.broker.group.record.OffsetSettled;
import io.braid.broker.transaction.TransactionEnd;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/** Commits or aborts a producer's pending offsets in all groups of this partition when its transaction ends. */
public record CompletePendingOffsets(TransactionEnd end, Reply<Errors> reply)
        implements GroupRequest, ReplyingRequest<Errors> {
    public CompletePendingOffsets {
        Objects.requireNonNull(end);
        Objects.requireNonNull(reply);
    }

    /** Returns "", because the request applies to all groups of the partition. */
    @Override
    public String groupId() {
        return "";
    }

    @Override
    public void decide(DecisionContext context) {
        context.onTransactionEnded(end);
        decide(context, new OffsetLookup(context.state().store(), false));
    }

    private void decide(DecisionContext context, OffsetLookup lookup) {
        List<OffsetPending> offsets = context.state().pending().of(end.producerId(), end.stamp());

        // An offset takes effect unless the group's committed offset was written after it.
        BitSet takesEffect = new BitSet();
        for (int i = 0; end.commit() && i < offsets.size(); i++) {
            OffsetPending pending = offsets.get(i);
            long pendingMs = pending.offset().commitMs();
            long latestMs = CommitOrder.latestMs(lookup, committed(context, pending), pending.partition(), pendingMs);
            if (latestMs == CommitOrder.UNKNOWN) {
                loadAndRetry(context, offsets);
                return;
            }
            takesEffect.set(
                    i,
                    latestMs == pendingMs
                            && context.image().topic(pending.topicId()).isPresent());
        }
        settle(context, offsets, takesEffect);
    }

    private static TopicOffsets committed(DecisionContext context, OffsetPending pending) {
        return context.state().offsets(pending.groupId(), pending.topic(), pending.topicId());
    }

    private void loadAndRetry(DecisionContext context, List<OffsetPending> offsets) {
        OffsetLookup lookup = new OffsetLookup(context.state().store(), false);
        offsets.forEach(pending -> lookup.request(committed(context, pending), pending.partition()));
        lookup.load(context, later -> decide(later, lookup), this::reject);
    }

    private void settle(DecisionContext context, List<OffsetPending> offsets, BitSet takesEffect) {
        for (int i = 0; i < offsets.size(); i++) {
            OffsetPending pending = offsets.get(i);
            if (takesEffect.get(i)) {
                context.commitOffset(
                        context.state().pending().committer(pending.producerId(), pending.groupId()),
                        new OffsetCommitted(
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
