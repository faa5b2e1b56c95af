package io.braid.broker.keys;

import io.braid.broker.config.TopicSettingsCache;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.log.keys.Decompressor;
import io.braid.log.keys.KeyIndexPolicy;
import io.braid.log.keys.KeyIndexPolicy.Setting;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/** Follows which topics have {@code key.index}, and which shards may hold them. Updated by the image thread; any thread may read. */
final class IndexedTopics implements KeyIndexPolicy {
    /** A rule that covers more topics is assumed to cover every shard with user records. */
    private static final int MAX_LISTED_TOPICS = 1000;

    private final Supplier<ClusterImage> newest;
    private final TopicSettingsCache settings;
    private final Decompressor decompressor;

    /** The last image that was applied, or null. */
    private ClusterImage applied;

    private volatile long version;
    private volatile Set<Integer> shards = Set.of();

    IndexedTopics(Supplier<ClusterImage> newest, TopicSettingsCache settings, Decompressor decompressor) {
        this.decompressor = decompressor;
        this.newest = newest;
        this.settings = settings;
    }

    @Override
    public Setting of(Uuid topic) {
        ClusterImage image = newest.get();
        return image.peekTopic(topic)
                .map(found -> isIndexed(image, found) ? Setting.INDEXED : Setting.NOT_INDEXED)
                .orElse(Setting.UNKNOWN);
    }

    @Override
    public Set<String> headers(Uuid topic) {
        ClusterImage image = newest.get();
        return image.peekTopic(topic).map(found -> headers(image, found)).orElse(Set.of());
    }

    private Set<String> headers(ClusterImage image, TopicImage topic) {
        return isIndexed(image, topic) ? settings.of(image, topic).indexedHeaders() : Set.of();
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public Decompressor decompressor() {
        return decompressor;
    }

    /** Returns the ids of the shards that may hold records of an indexed topic. */
    Set<Integer> shards() {
        return shards;
    }

    private boolean isIndexed(ClusterImage image, TopicImage topic) {
        return !topic.internal() && settings.of(image, topic).keyIndex();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the image thread writes
    void apply(ClusterImage image, Optional<ImageChanges> changes) {
        ClusterImage before = applied;
        applied = image;
        if (before == null
                || changes.isEmpty()
                || !image.prefixRules().equals(before.prefixRules())
                || changes.get().topicsChanged().stream().anyMatch(topic -> isToggled(before, image, topic))) {
            shards = findShards(image);
            version++;
        } else if (!shards.isEmpty()
                && changes.get().topicsDeleted().stream().anyMatch(topic -> isIndexed(before, topic))) {
            shards = findShards(image);
        } else {
            Set<Integer> more = new HashSet<>();
            changes.get().topicsCreated().forEach(topic -> addIfIndexed(image, topic, more));
            changes.get().topicsChanged().forEach(topic -> addIfIndexed(image, topic, more));
            if (!shards.containsAll(more)) {
                more.addAll(shards);
                shards = more;
            }
        }
    }

    private boolean isToggled(ClusterImage before, ClusterImage image, TopicImage topic) {
        return before.peekTopic(topic.id())
                .filter(old -> isIndexed(before, old) != isIndexed(image, topic)
                        || !headers(before, old).equals(headers(image, topic)))
                .isPresent();
    }

    private void addIfIndexed(ClusterImage image, TopicImage topic, Set<Integer> found) {
        if (isIndexed(image, topic)) {
            found.addAll(topic.shardIds());
        }
    }

    /** Reads the shapes of the topics, and a bounded number of topics for each rule. */
    private Set<Integer> findShards(ClusterImage image) {
        Predicate<Configs> indexes =
                configs -> settings.withOverrides(image, configs).keyIndex();
        Set<Integer> found = new HashSet<>();
        boolean coversMany = false;
        for (String prefix : image.prefixRules().outermostPrefixes(indexes)) {
            List<TopicImage> topics = image.topicsWithPrefix(prefix);
            coversMany |= topics.size() > MAX_LISTED_TOPICS;
            if (!coversMany) {
                topics.forEach(topic -> addIfIndexed(image, topic, found));
            }
        }
        boolean all = coversMany;
        image.forEachTopicShape(shape -> {
            if (!shape.internal() && !shape.isView() && (all || indexes.test(shape.configs()))) {
                found.addAll(shape.shardIds());
            }
        });
        return found;
    }
}
