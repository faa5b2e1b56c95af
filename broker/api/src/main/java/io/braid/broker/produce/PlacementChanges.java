package io.braid.broker.produce;

import io.braid.broker.config.key.TopicKeys;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.TopicImage;
import io.braid.quorum.session.ImageListener;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;

/**
 * Tracks the indexed topics whose keys have just left their homes, through added partitions or another partitioner. A home's
 * leader decides conditional appends alone until it applies that change, so no other broker may accept a key before then.
 * Thread-safe.
 */
final class PlacementChanges implements ImageListener {
    private final int brokerId;
    private final LongSupplier appliedByAll;
    /** The metadata version of each topic's change. */
    private final Map<Uuid, Long> versions = new ConcurrentHashMap<>();
    /** The newest image that {@link #versions} reflects. */
    private volatile ClusterImage examined;

    PlacementChanges(int brokerId, ClusterImage initial, LongSupplier appliedByAll) {
        this.brokerId = brokerId;
        this.examined = initial;
        this.appliedByAll = appliedByAll;
    }

    @Override
    public void onImage(ClusterImage before, ClusterImage after) {
        long applied = appliedByAll.getAsLong();
        versions.values().removeIf(version -> version <= applied);
        // A broker that needs a snapshot was fenced or starting, and is the last to learn of a change.
        after.recentChangesSince(before)
                .map(ImageChanges::topicsChanged)
                .ifPresent(changed -> changed.stream()
                        .filter(topic -> leavesHomes(before, topic))
                        .forEach(topic -> versions.put(topic.id(), after.version())));
        examined = after;
    }

    /** Returns whether writes to a topic must wait, because another broker may still use its earlier placement. */
    boolean isSpreading(ClusterImage image, TopicImage topic) {
        ClusterImage known = examined; // An image is published before its listeners run.
        Long version = versions.isEmpty() ? null : versions.get(topic.id());
        return (version != null && version > appliedByAll.getAsLong())
                || (known.version() < image.version() && leavesHomes(known, topic));
    }

    private boolean leavesHomes(ClusterImage before, TopicImage topic) {
        return before.metadataVersion() >= MetadataVersion.APPLIED_VERSIONS
                && !topic.keyPlacement().isHomeComplete()
                && before.topic(topic.id())
                        .filter(old -> old.keyPlacement().hasHomes()
                                && old.keyPlacement().fingerprint()
                                        != topic.keyPlacement().fingerprint()
                                && TopicKeys.KEY_INDEX
                                        .type()
                                        .parse(before.settings(old).getOrDefault(TopicKeys.KEY_INDEX.name(), "false"))
                                && old.shardIds().stream()
                                        .anyMatch(id ->
                                                before.shard(id).orElseThrow().leader() != brokerId))
                        .isPresent();
    }
}
