package io.braid.broker.mirror.fetch;

import io.braid.broker.config.TopicSettingsCache;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/** The bounded set of a link's partitions that this broker fetches at present. Pure; owned by the link's thread. */
final class ActiveSet {

    /** The time for which the source must have confirmed that a partition has no news before it makes room. */
    private static final long MIN_IDLE_MS = 500;
    /** The time after which a partition without news leaves if a feed will report it, or a failing one makes room. */
    private static final long MAX_IDLE_MS = 30_000;

    private final int brokerId;
    private final TopicSettingsCache settings;
    private final Map<TopicPartition, ActivePartition> partitions = new LinkedHashMap<>();

    ActiveSet(int brokerId, TopicSettingsCache settings) {
        this.brokerId = brokerId;
        this.settings = settings;
    }

    Collection<ActivePartition> all() {
        return partitions.values();
    }

    /** Activates a partition if this broker copies it. Returns it if it was not active. */
    Optional<ActivePartition> activate(ClusterImage image, MirrorLink link, TopicImage topic, int index, long nowMs) {
        if (!copies(image, link, topic, index)) {
            return Optional.empty();
        }
        TopicPartition name = new TopicPartition(topic.name(), index);
        ActivePartition known = partitions.get(name);
        if (known != null) {
            known.usedMs = nowMs;
            known.revisited = false;
            if (known.leader != null) {
                known.leader.refresh(known);
            }
            return Optional.empty();
        }
        ShardImage shard = image.shardOf(topic, index);
        PartitionFetcher core = new PartitionFetcher(topic.id(), index, topic.sourceId(), rules(image, topic), nowMs);
        ActivePartition added = new ActivePartition(name, topic.id(), shard.id(), shard.leaderEpoch(), core);
        added.usedMs = nowMs;
        partitions.put(name, added);
        return Optional.of(added);
    }

    /** Like {@link #activate} for a partition without news, which leaves again once the source has confirmed that. */
    Optional<ActivePartition> revisit(ClusterImage image, MirrorLink link, TopicImage topic, int index, long nowMs) {
        if (partitions.containsKey(new TopicPartition(topic.name(), index))) {
            return Optional.empty();
        }
        Optional<ActivePartition> added = activate(image, link, topic, index, nowMs);
        added.ifPresent(partition -> {
            partition.usedMs = nowMs - MAX_IDLE_MS;
            partition.revisited = true;
        });
        return added;
    }

    private boolean copies(ClusterImage image, MirrorLink link, TopicImage topic, int index) {
        return topic.acceptsCopies()
                && link.created(topic)
                && image.shardOf(topic, index).leader() == brokerId
                && topic.mirror().orElseThrow().fault(index).isEmpty();
    }

    CopyRules rules(ClusterImage image, TopicImage topic) {
        return CopyRules.of(topic.name(), settings.of(image, topic));
    }

    /** Removes the partitions that this leadership no longer copies, and updates the rules of the others. */
    void onImage(ClusterImage image, MirrorLink link) {
        removeIf(partition -> {
            int index = partition.name.partition();
            Optional<TopicImage> topic = image.topic(partition.topicId)
                    .filter(found -> copies(image, link, found, index)
                            && image.shardOf(found, index).leaderEpoch() == partition.shardEpoch);
            topic.ifPresent(found -> partition.core.onRules(rules(image, found)));
            return topic.isEmpty();
        });
    }

    /** Removes partitions without news, so that others get their turn or because a feed covers them. */
    void evict(boolean needsRoom, FetchCandidates candidates, long nowMs) {
        removeIf(partition -> {
            boolean caughtUp = partition.core.caughtUp() && partition.checkedMs - partition.usedMs >= MIN_IDLE_MS;
            boolean old = nowMs - partition.usedMs >= MAX_IDLE_MS;
            boolean leaves = needsRoom
                    ? caughtUp || (old && (partition.core.failing() || partition.core.measured()))
                    : caughtUp
                            && old
                            && candidates.hasFeed()
                            && partition.core.rules().stampIntervalMs() > MAX_IDLE_MS;
            if (leaves) {
                candidates.onEvicted(caughtUp);
            }
            return leaves;
        });
    }

    /** Removes the partitions that are caught up at this moment, when no idle one can make room. */
    void evictBusy(FetchCandidates candidates) {
        removeIf(partition -> {
            boolean leaves = partition.core.measured() && partition.core.lagRecords() == 0;
            if (leaves) {
                candidates.onEvicted(false);
            }
            return leaves;
        });
    }

    private void removeIf(Predicate<ActivePartition> test) {
        partitions.values().removeIf(partition -> {
            partition.removed = test.test(partition);
            if (partition.removed && partition.leader != null) {
                partition.leader.remove(partition);
            }
            return partition.removed;
        });
    }
}
