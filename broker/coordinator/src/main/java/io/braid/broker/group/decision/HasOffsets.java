package io.braid.broker.group.decision;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.GroupCall;
import io.braid.broker.group.GroupState;
import io.braid.broker.group.OffsetReads;
import io.braid.broker.group.OverflowTopic;
import io.braid.broker.group.OverflowView;
import io.braid.broker.group.TopicOffsets;
import io.braid.image.TopicImage;

/** Checks whether a group has any committed offset in a topic, which may require a read from disk. */
public final class HasOffsets extends GroupCall<TopicImage, Boolean> {
    public HasOffsets(String groupId, TopicImage topic, Reply<Boolean> reply) {
        super(groupId, topic, reply);
    }

    @Override
    public void decide(DecisionContext context) {
        GroupState state = context.state();
        TopicOffsets offsets =
                state.offsets(groupId(), request().name(), request().id());
        boolean[] found = {offsets != null};
        OffsetReads reads = new OffsetReads(state.store());
        if (offsets instanceof OverflowTopic) {
            OverflowView view = OverflowView.of(
                    state.offsets(groupId()).overflow(),
                    state.store(),
                    request().name());
            reads.finishWith(reader -> {
                found[0] = view.has(reader, request());
                return 0;
            });
        }
        reads.load(context, later -> later.respond(reply(), found[0]), this::reject);
    }
}
