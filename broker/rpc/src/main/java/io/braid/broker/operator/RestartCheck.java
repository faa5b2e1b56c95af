package io.braid.broker.operator;

import io.braid.broker.config.key.TopicKeys;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.config.Durability;
import io.braid.quorum.message.QuorumInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Decides whether a broker can be stopped without affecting availability. Pure. */
public final class RestartCheck {
    /** A voter that responded within this time is considered to be running. */
    private static final long RUNNING_MS = 2_000;
    /** The maximum number of shards listed in a reason. */
    private static final int MAX_LISTED_SHARDS = 10;

    /**
     * A reason why the broker cannot be stopped.
     *
     * @param kind one of not-running, under-min-insync, not-in-sync, moving or quorum
     * @param message a one-line description
     */
    public record Reason(String kind, String message) {}

    private final ClusterImage image;
    private final int brokerId;
    private final List<Reason> reasons = new ArrayList<>();

    private RestartCheck(ClusterImage image, int brokerId) {
        this.image = image;
        this.brokerId = brokerId;
    }

    /**
     * Returns the reasons why the broker cannot be stopped now, or an empty list if it can.
     *
     * @param durability returns a topic's conditions for acks=all
     * @param quorum the state of the quorum, or empty if no controller responds
     */
    public static List<Reason> reasons(
            ClusterImage image,
            int brokerId,
            Function<TopicImage, Durability> durability,
            Optional<QuorumInfo> quorum) {
        RestartCheck check = new RestartCheck(image, brokerId);
        check.broker();
        check.shards(check.minInSyncOfPools(durability));
        check.quorum(quorum);
        return List.copyOf(check.reasons);
    }

    private void broker() {
        Optional<BrokerImage> broker = image.broker(brokerId);
        if (broker.isEmpty()) {
            reasons.add(new Reason("not-running", "broker " + brokerId + " is not registered"));
        } else if (broker.get().fenced()) {
            reasons.add(new Reason("not-running", "broker " + brokerId + " is fenced: it is stopped or recovering"));
        }
    }

    /** Returns the highest min.insync.replicas among the topics of each pool. */
    private Map<Integer, Durability> minInSyncOfPools(Function<TopicImage, Durability> durability) {
        Map<Integer, Durability> greatest = new HashMap<>();
        Consumer<TopicImage> add = topic -> {
            if (topic.isQueueState()) {
                return; // It spans all pools, but has state only for their other topics.
            }
            Durability min = durability.apply(topic);
            topic.poolIds().forEach(pool -> greatest.merge(pool, min, Durability::and));
            topic.relocations().forEachShard(id -> greatest.merge(ShardImage.poolId(id), min, Durability::and));
        };
        String key = TopicKeys.MIN_INSYNC_REPLICAS.name();
        if (image.prefixRules().outermostPrefixes(rule -> rule.containsKey(key)).isEmpty()) {
            image.forEachTopicShape(add);
        } else {
            image.forEachTopic(add); // A rule makes the value depend on the name.
        }
        return greatest;
    }

    private void shards(Map<Integer, Durability> minInSync) {
        List<Integer> under = new ArrayList<>();
        List<Integer> incomplete = new ArrayList<>();
        List<Integer> moving = new ArrayList<>();
        for (ShardImage shard : image.shards()) {
            // A pool whose topics are all deleted has no data to lose.
            Durability wanted = minInSync.get(shard.poolId());
            if (!shard.replicas().contains(brokerId) || wanted == null) {
                continue;
            }
            long left = shard.isr().stream()
                    .filter(id -> id != brokerId && runs(id))
                    .count();
            if (shard.isr().contains(brokerId)
                    && left < wanted.inSyncOf(shard.settledReplicas().size())) {
                under.add(shard.id());
            }
            if (!shard.isr().containsAll(shard.settledReplicas())) {
                incomplete.add(shard.id());
            }
            if (shard.moving()) {
                moving.add(shard.id());
            }
        }
        add(
                "under-min-insync",
                "would have too few in-sync replicas for their topics without broker " + brokerId,
                under);
        add("not-in-sync", "of broker " + brokerId + " have replicas that are not in sync", incomplete);
        add("moving", "of broker " + brokerId + " are being moved", moving);
    }

    private boolean runs(int id) {
        return image.broker(id).map(broker -> !broker.fenced()).orElse(false);
    }

    private void add(String kind, String message, List<Integer> shards) {
        if (!shards.isEmpty()) {
            String ids = SimilarIssues.ids(shards, MAX_LISTED_SHARDS);
            reasons.add(new Reason(kind, shards.size() + " shards " + message + ": " + ids));
        }
    }

    private void quorum(Optional<QuorumInfo> quorum) {
        if (quorum.isEmpty() || quorum.get().leaderId() < 0) {
            reasons.add(new Reason("quorum", "there is no active controller"));
            return;
        }
        List<QuorumInfo.VoterInfo> voters = quorum.get().voters();
        if (voters.stream().noneMatch(voter -> voter.nodeId() == brokerId)) {
            return;
        }
        long left = voters.stream()
                .filter(voter -> voter.nodeId() != brokerId && isResponsive(voter, quorum.get()))
                .count();
        if (left <= voters.size() / 2) {
            reasons.add(new Reason(
                    "quorum",
                    "the quorum would have " + left + " of " + voters.size() + " controllers without node "
                            + brokerId));
        }
    }

    private static boolean isResponsive(QuorumInfo.VoterInfo voter, QuorumInfo quorum) {
        return voter.nodeId() == quorum.leaderId() || (voter.silentMs() >= 0 && voter.silentMs() < RUNNING_MS);
    }
}
