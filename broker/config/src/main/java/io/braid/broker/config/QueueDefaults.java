package io.braid.broker.config;

import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.config.key.QueueKeys;
import io.braid.controller.ConfigChange;
import io.braid.image.ClusterImage;
import io.braid.image.ImageCodecs;
import io.braid.image.QueueMark;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.TopicScope;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The cases in which a share group does not have Kafka's defaults, because they would skip or misdeliver jobs. Stateless.
 *
 * <p>Each {@link QueueMark} is a key among the subscriptions of share groups. A metadata record of its own would require level 17,
 * so an upgraded cluster would skip jobs until an operator raised its level.
 */
public final class QueueDefaults {

    /** Marks a group in its first resource of subscriptions, so that deleting the group removes the mark. */
    public static final String WORKERS_KEY = keyOf(new QueueMark.BraidWorkers());

    /** The resource of forced promotions. Its group is the empty name, which no group has. */
    private static final String FAILOVERS = "failovers ";

    /** The defaults of a group in which the HTTP API, the command line or Braid's Java client has worked. */
    static final Map<String, String> OF_BRAID_WORKERS = Map.of(
            QueueKeys.AUTO_OFFSET_RESET.name(), "earliest",
            QueueKeys.ISOLATION_LEVEL.name(), "read_committed",
            QueueKeys.RETRY_BACKOFF_MS.name(), "1000");

    /** Shared subscriptions, like all others, deliver only committed records. */
    private static final Map<String, String> OF_MQTT = Map.of(QueueKeys.ISOLATION_LEVEL.name(), "read_committed");

    private QueueDefaults() {}

    /** Returns the values that replace the defaults of {@link QueueKeys} for a group. */
    public static Map<String, String> of(ClusterImage image, String group) {
        if (hasBraidWorkers(image, group)) {
            return OF_BRAID_WORKERS;
        }
        return group.startsWith(MqttTopicNames.GROUP_PREFIX) ? OF_MQTT : Map.of();
    }

    private static boolean hasBraidWorkers(ClusterImage image, String group) {
        return image.config(ConfigResourceType.QUEUE_SUBSCRIPTIONS, resourceOf(group))
                .containsKey(WORKERS_KEY);
    }

    /** Returns the change that gives a group the defaults of Braid's workers, or empty if it would change no setting. */
    public static Optional<ConfigChange> forBraidWorker(ClusterImage image, String group) {
        return !hasBraidWorkers(image, group)
                        && !image.config(ConfigResourceType.GROUP, group)
                                .keySet()
                                .containsAll(OF_BRAID_WORKERS.keySet())
                ? Optional.of(mark(resourceOf(group), WORKERS_KEY))
                : Optional.empty();
    }

    /** Returns the change that records a forced promotion, which cannot learn the positions of the source's share groups. */
    public static ConfigChange forFailover(TopicScope scope) {
        return mark(FAILOVERS, keyOf(new QueueMark.ForcedPromotion(scope)));
    }

    /** Returns whether a group has chosen no start, and a forced promotion included the copies that a topic or view contains. */
    public static boolean startsAfterFailover(ClusterImage image, String group, TopicImage topic) {
        if ((topic.mirror().isEmpty() && !topic.isView())
                || image.config(ConfigResourceType.GROUP, group).containsKey(QueueKeys.AUTO_OFFSET_RESET.name())) {
            return false;
        }
        TopicScope read =
                topic.asView().map(ViewImage::prefix).map(TopicScope::prefix).orElse(TopicScope.topic(topic.name()));
        return image.config(ConfigResourceType.QUEUE_SUBSCRIPTIONS, FAILOVERS).keySet().stream()
                .anyMatch(key ->
                        markOf(key) instanceof QueueMark.ForcedPromotion forced && read.overlaps(forced.scope()));
    }

    /** The space distinguishes the key from every topic name. */
    private static String keyOf(QueueMark mark) {
        ByteWriter out = new ByteWriter();
        ImageCodecs.writeQueueMark(out, mark);
        return " " + Base64.getEncoder().encodeToString(out.toByteArray());
    }

    private static QueueMark markOf(String key) {
        byte[] bytes = Base64.getDecoder().decode(key.substring(1));
        return ImageCodecs.readQueueMark(new ByteReader(bytes, 0, bytes.length));
    }

    private static String resourceOf(String group) {
        return "0 " + group;
    }

    private static ConfigChange mark(String resource, String key) {
        return new ConfigChange(
                ConfigResourceType.QUEUE_SUBSCRIPTIONS,
                resource,
                false,
                List.of(ConfigChange.Operation.set(key, "true")));
    }
}
