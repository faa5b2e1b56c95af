package io.braid.broker.operator;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the shards that make a view less available than a moved topic, because other topics keep them from following it. Pure. */
public final class ViewIssues {

    private ViewIssues() {}

    public static List<HealthIssue> of(ClusterImage image) {
        Map<Integer, HealthIssue> byShard = new TreeMap<>();
        for (TopicImage topic : image.relocatedTopics()) {
            topic.relocations().forEach(moved -> {
                for (Relocation.Leftover leftover : moved.leftovers()) {
                    ShardImage left = image.shard(leftover.location().shardId()).orElseThrow();
                    ShardImage home = image.shardOf(topic, moved.partition());
                    if (leftover.isViewed() && isWeaker(left.target(), home.target())) {
                        byShard.computeIfAbsent(left.id(), id -> issue(topic, left, home));
                    }
                }
            });
        }
        return SimilarIssues.first(byShard.values());
    }

    private static boolean isWeaker(List<Integer> left, List<Integer> home) {
        return left.size() < home.size() || (left.size() == 1 && !left.equals(home));
    }

    private static HealthIssue issue(TopicImage topic, ShardImage left, ShardImage home) {
        return new HealthIssue(
                "",
                false,
                "shard " + left.id(),
                "topic " + topic.name() + " has moved to brokers " + home.target()
                        + ", but its views read the earlier records from brokers " + left.target(),
                left.target().size() < home.target().size()
                        ? "run braid topics alter --replication-factor "
                                + home.target().size() + " for a topic in pool " + left.poolId()
                                + ", or move all topics out of that pool"
                        : "run braid shards move " + left.id() + " --to "
                                + home.target().get(0));
    }
}
