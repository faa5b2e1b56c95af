package io.braid.broker.archive.online;

import io.braid.broker.group.decision.OffsetReplay;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.peer.RestoreWriteRequest.GroupOffset;
import io.braid.image.TopicImage;
import io.braid.image.config.RestoreSpec;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.internals.Topic;

/**
 * Restores the groups' offsets of new topics, or all offsets that lost shards have stored. Blocks.
 *
 * @param replaced whether to restore the offsets of the topics that have replaced others, or those of the remaining topics
 */
record OffsetRestore(
        RestoreNode node,
        OpenPoint point,
        TopicSelection selection,
        PointCommits commits,
        RestoreSender sender,
        RestoreReport report,
        boolean replaced) {
    private static final int PAGE = 500;

    /** Returns the point's shards whose offsets a restore reads. */
    static List<Integer> shards(TopicSelection selection) {
        RestoreSpec spec = selection.spec();
        return selection.saved().topic(Topic.GROUP_METADATA_TOPIC_NAME).stream()
                .flatMap(topic -> topic.shardIds().stream())
                .filter(shard -> spec.inPlace() ? spec.hasShard(shard) : spec.groups())
                .toList();
    }

    void run(int shardId) throws IOException {
        try {
            run(shardId, node.offsetHeap().take());
        } finally {
            node.offsetHeap().release();
        }
    }

    private void run(int shardId, long maxBytes) throws IOException {
        TopicImage offsets =
                point.image().topic(Topic.GROUP_METADATA_TOPIC_NAME).orElseThrow();
        OffsetReplay replay = new OffsetReplay(
                id -> point.image()
                        .topic(id)
                        .filter(topic -> selection.spec().scope().contains(topic.name()))
                        .isPresent(),
                maxBytes);
        try (PointShard shard = PointShard.open(node, point, shardId)) {
            do {
                shard.replay(offsets, replay::replay);
                if (replay.hasPending()) {
                    replay.settle(commits.get()::commitsOffsets);
                }
                commit(replay.offsets().stream()
                        .flatMap(offset -> translate(offset).stream())
                        .sorted(Comparator.comparing(GroupOffset::groupId))
                        .toList());
            } while (replay.nextRange());
        }
    }

    private Optional<GroupOffset> translate(OffsetCommitted saved) {
        TopicImage source = point.image().topic(saved.topicId()).orElseThrow();
        if (selection.staged(source).isPresent() != replaced) {
            return Optional.empty();
        }
        Optional<TopicImage> target = selection.spec().inPlace()
                ? selection.live().topic(saved.topicId())
                : selection.target(source, saved.partition());
        return target.filter(topic -> !topic.isMirrored() && saved.offset().offset() >= 0)
                .map(topic -> new GroupOffset(
                        saved.groupId(),
                        topic.id(),
                        saved.partition(),
                        saved.offset().offset(),
                        saved.offset().metadata()));
    }

    private void commit(List<GroupOffset> offsets) throws IOException {
        for (int from = 0; from < offsets.size(); from += PAGE) {
            List<GroupOffset> page = offsets.subList(from, Math.min(offsets.size(), from + PAGE));
            sender.commit(page, report::omit);
            report.onOffsets(page.size());
        }
    }
}
