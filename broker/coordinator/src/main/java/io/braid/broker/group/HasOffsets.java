package io.braid.broker.group;

import io.braid.broker.coordinator.Reply;
import io.braid.image.TopicImage;

/** Checks whether a group has any committed offset in a topic, which may require a read from disk. */
final class HasOffsets extends GroupCall<TopicImage, Boolean> {
    HasOffsets(String groupId, TopicImage topic, Reply<Boolean> reply) {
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
