package io.braid.broker.share;

import io.braid.broker.config.key.QueueKeys;
import io.braid.controller.ConfigChange;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/**
 * Reads and changes the subscriptions of share groups: the id and partition count that each topic had when the group first subscribed to its name.
 * They are part of the metadata, because a later partition can be in a shard that has never seen the group. Stateless.
 */
public final class QueueSubscriptions {
    /** A resource has a limited size and is rewritten on each change, so a group's topics are spread over several. */
    private static final int BUCKETS = 32;

    private QueueSubscriptions() {}

    /** Returns the first partition that was created after the group subscribed, or the partition count if there is none. */
    public static int firstAdded(ClusterImage image, String group, TopicImage topic) {
        String value = image.config(ConfigResourceType.QUEUE_SUBSCRIPTIONS, resourceOf(group, topic.name()))
                .get(topic.name());
        return value == null ? topic.partitionCount() : firstAdded(value, topic);
    }

    /**
     * Returns whether an image determines where a group starts in a topic. A worker's subscription is stored together with its
     * group's defaults, so a broker that lacks it could mistake {@code earliest} for {@code latest}.
     */
    public static boolean determinesStart(ClusterImage image, String group, String topic) {
        return choseEarliest(image, group)
                || image.config(ConfigResourceType.QUEUE_SUBSCRIPTIONS, resourceOf(group, topic))
                        .containsKey(topic);
    }

    static boolean choseEarliest(ClusterImage image, String group) {
        return "earliest".equals(image.config(ConfigResourceType.GROUP, group).get(QueueKeys.AUTO_OFFSET_RESET.name()));
    }

    /** Brokers append their observations concurrently, so the lowest result applies. */
    private static int firstAdded(String value, TopicImage topic) {
        String prefix = topic.id() + ":";
        return Arrays.stream(value.split(","))
                .mapToInt(seen -> seen.startsWith(prefix) ? Integer.parseInt(seen.substring(prefix.length())) : 0)
                .reduce(topic.partitionCount(), Math::min);
    }

    /** Returns the topics that were created or have grown since the group subscribed. */
    public static List<TopicImage> grownTopics(ClusterImage image, String group) {
        return resourcesOf(group)
                .flatMap(resource -> image.config(ConfigResourceType.QUEUE_SUBSCRIPTIONS, resource).entrySet().stream())
                .flatMap(entry -> image
                        .topic(entry.getKey())
                        .filter(topic -> firstAdded(entry.getValue(), topic) < topic.partitionCount())
                        .stream())
                .toList();
    }

    /** Returns the groups that have subscriptions. Visits all configs of the image. */
    public static Set<String> groups(ClusterImage image) {
        Set<String> groups = new TreeSet<>();
        image.forEachConfig(config -> {
            if (config.is(ConfigResourceType.QUEUE_SUBSCRIPTIONS)) {
                groups.add(config.name().substring(config.name().indexOf(' ') + 1));
            }
        });
        groups.remove(""); // see QueueDefaults
        return groups;
    }

    /** Returns the change that subscribes a group to a topic, which need not exist, or empty if no change is necessary or possible. */
    public static Optional<ConfigChange> addition(ClusterImage image, String group, String topic) {
        String resource = resourceOf(group, topic);
        if (image.config(ConfigResourceType.QUEUE_SUBSCRIPTIONS, resource).containsKey(topic)
                || !Topic.isValid(topic)) {
            return Optional.empty();
        }
        String seen = image.topic(topic)
                .map(found -> found.id() + ":" + found.partitionCount())
                .orElse("missing");
        return Optional.of(new ConfigChange(
                ConfigResourceType.QUEUE_SUBSCRIPTIONS,
                resource,
                false,
                List.of(new ConfigChange.Operation(ConfigChange.Kind.APPEND, topic, seen, ""))));
    }

    /** Returns the changes that delete a group's subscriptions to some topics, or to all if the set is empty. */
    public static List<ConfigChange> removal(ClusterImage image, String group, Set<Uuid> topics) {
        Predicate<String> selected = name -> topics.isEmpty()
                || image.topic(name)
                        .filter(topic -> topics.contains(topic.id()))
                        .isPresent();
        return resourcesOf(group)
                .map(resource -> new ConfigChange(
                        ConfigResourceType.QUEUE_SUBSCRIPTIONS,
                        resource,
                        false,
                        image.config(ConfigResourceType.QUEUE_SUBSCRIPTIONS, resource).keySet().stream()
                                .filter(selected)
                                .map(ConfigChange.Operation::delete)
                                .toList()))
                .filter(change -> !change.operations().isEmpty())
                .toList();
    }

    private static String resourceOf(String group, String topic) {
        return Math.floorMod(topic.hashCode(), BUCKETS) + " " + group;
    }

    private static Stream<String> resourcesOf(String group) {
        return IntStream.range(0, BUCKETS).mapToObj(bucket -> bucket + " " + group);
    }
}
