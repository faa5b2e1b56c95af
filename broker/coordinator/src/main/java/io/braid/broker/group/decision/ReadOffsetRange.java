package io.braid.broker.group.decision;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.FetchOffsets;
import io.braid.broker.group.GroupCall;
import io.braid.broker.group.IndexedOffsets;
import io.braid.broker.group.OffsetReads;
import io.braid.broker.group.OverflowTopic;
import io.braid.broker.group.TopicOffsets;
import io.braid.broker.group.page.GroupPartitionsPage.Committed;
import io.braid.image.TopicImage;

/** Reads a group's committed offsets for consecutive partitions of a topic. */
public final class ReadOffsetRange extends GroupCall<TopicImage, Committed> {
    private final int from;
    private final int end;

    public ReadOffsetRange(String groupId, TopicImage topic, int from, int end, Reply<Committed> reply) {
        super(groupId, topic, reply);
        this.from = from;
        this.end = end;
    }

    @Override
    public void decide(DecisionContext context) {
        OffsetReads reads = new OffsetReads(context.state().store());
        TopicOffsets offsets =
                context.state().offsets(groupId(), request().name(), request().id());
        if (offsets instanceof OverflowTopic) {
            context.fail(reply(), FetchOffsets.TOO_LARGE); // the group now has too many topics for lag metrics
        } else {
            context.respondAfter(reads, reply(), reads.readRange((IndexedOffsets) offsets, request(), from, end));
        }
    }
}
