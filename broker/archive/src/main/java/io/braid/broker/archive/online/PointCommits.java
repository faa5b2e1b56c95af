package io.braid.broker.archive.online;

import io.braid.broker.transaction.coordinator.PendingCommits;
import io.braid.image.TopicImage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.internals.Topic;

/** Downloads a point's transaction state when a restore first meets an open transaction. Owned by one thread; blocks. */
final class PointCommits {
    private final RestoreNode node;
    private final OpenPoint point;
    private PendingCommits commits;

    PointCommits(RestoreNode node, OpenPoint point) {
        this.node = node;
        this.point = point;
    }

    PendingCommits get() throws IOException {
        if (commits == null) {
            PendingCommits found = new PendingCommits();
            Optional<TopicImage> topic = point.image().topic(Topic.TRANSACTION_STATE_TOPIC_NAME);
            for (int shardId : topic.map(TopicImage::shardIds).orElse(List.of())) {
                try (PointShard shard = PointShard.open(node, point, shardId)) {
                    shard.replay(topic.get(), found::replay);
                }
            }
            commits = found;
        }
        return commits;
    }
}
