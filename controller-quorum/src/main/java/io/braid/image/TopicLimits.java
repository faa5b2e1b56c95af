package io.braid.image;

import io.braid.image.acl.ResourceName;
import io.braid.image.acl.ResourceRules;
import io.braid.image.config.Configs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The combined limits and usage of topics that share a name prefix. Immutable. A topic's limits are looked up like its
 * ACLs; see {@link ResourceRules}.
 */
public final class TopicLimits {
    public static final TopicLimits NONE = new TopicLimits(ResourceRules.empty());

    /** The limit on the number of topics. */
    public static final String TOPICS = "topics";
    /** The limit on the total number of partitions. */
    public static final String PARTITIONS = "partitions";

    /** The limit on stored bytes, excluding replication. Brokers enforce it, because the metadata has no sizes. */
    public static final String STORED_BYTES = "stored_bytes";

    /** As in Kafka's {@code ResourceType}. */
    private static final byte TOPIC = 2;

    private final ResourceRules<Usage> uses;

    private TopicLimits(ResourceRules<Usage> uses) {
        this.uses = uses;
    }

    /**
     * The limits and usage of one prefix.
     *
     * @param topics the current number of topics
     * @param partitions the current number of their partitions
     */
    public record Usage(ResourceName pattern, Configs limits, long topics, long partitions)
            implements ResourceRules.Element {
        public String prefix() {
            return pattern.name();
        }

        private Usage plus(SortedTopics part) {
            return plus(part.topicsWith(prefix()), part.partitionsWith(prefix()));
        }

        private Usage plus(int moreTopics, long morePartitions) {
            return new Usage(pattern, limits, topics + moreTopics, partitions + morePartitions);
        }

        private Optional<String> violation(int moreTopics, int morePartitions) {
            return violation(TOPICS, topics, moreTopics).or(() -> violation(PARTITIONS, partitions, morePartitions));
        }

        /** Returns an error message if the topics' stored size, {@code has} bytes, has reached the limit. */
        public Optional<String> storageViolation(long has) {
            String most = limits.get(STORED_BYTES);
            return most == null || has < Double.parseDouble(most)
                    ? Optional.empty()
                    : Optional.of("Topics with the prefix " + prefix() + " may store " + (long) Double.parseDouble(most)
                            + " bytes in total (quota " + STORED_BYTES + " of topic-prefix " + prefix()
                            + "): they have " + has + ".");
        }

        private Optional<String> violation(String limit, long has, int more) {
            String most = limits.get(limit);
            return most == null || more == 0 || has + more <= Double.parseDouble(most)
                    ? Optional.empty()
                    : Optional.of("Topics with the prefix " + prefix() + " may have " + (long) Double.parseDouble(most)
                            + " " + limit + " in total (quota " + limit + " of topic-prefix " + prefix()
                            + "): they have " + has + ", and the request adds " + more + ".");
        }
    }

    /** Visits every prefix that has limits. */
    public void forEach(Consumer<Usage> action) {
        uses.forEach(action);
    }

    /** Returns the limits that apply to a topic, from the shortest prefix to the longest. */
    public List<Usage> of(String topic) {
        if (uses.size() == 0) {
            return List.of();
        }
        List<Usage> found = new ArrayList<>(2);
        uses.search(TOPIC, topic, use -> {
            found.add(use);
            return true;
        });
        return found;
    }

    /** Returns an error message if adding these topics and partitions would exceed a limit. */
    public Optional<String> violation(String topic, int moreTopics, int morePartitions) {
        return of(topic).stream()
                .flatMap(use -> use.violation(moreTopics, morePartitions).stream())
                .findFirst();
    }

    /** Updates the usage after a topic was created, deleted or given more partitions. */
    public TopicLimits used(String topic, int moreTopics, int morePartitions) {
        TopicLimits now = this;
        for (Usage use : of(topic)) {
            now = new TopicLimits(now.uses.with(use.plus(moreTopics, morePartitions)));
        }
        return now;
    }

    /**
     * Replaces the limits of a prefix. Empty limits remove the entry.
     *
     * @param parts all topics
     */
    TopicLimits with(String prefix, Configs limits, List<SortedTopics> parts) {
        ResourceName pattern = new ResourceName(TOPIC, true, prefix);
        Usage before = uses.get(pattern);
        if (limits.isEmpty()) {
            return before == null ? this : new TopicLimits(uses.without(before));
        }
        if (before != null) {
            return new TopicLimits(uses.with(new Usage(pattern, limits, before.topics(), before.partitions())));
        }
        Usage usage = new Usage(pattern, limits, 0, 0);
        for (SortedTopics part : parts) {
            usage = usage.plus(part);
        }
        return new TopicLimits(uses.with(usage));
    }

    /** Updates the usage after the topics of a file were added. */
    TopicLimits withTopicsOf(StoredTopics added) {
        List<Usage> all = new ArrayList<>();
        uses.forEach(all::add);
        ResourceRules<Usage> now = uses;
        for (Usage use : all) {
            now = now.with(use.plus(added));
        }
        return new TopicLimits(now);
    }
}
