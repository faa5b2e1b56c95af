package io.braid.broker.group.consumer;

import io.braid.image.ClusterImage;

/** The effective values of the settings that a group may override. Immutable. */
public record GroupSettings(int sessionTimeoutMs, int heartbeatIntervalMs, int assignmentIntervalMs) {

    static GroupSettings of(ClusterImage image, String groupId, ConsumerGroupConfig config) {

        return new GroupSettings(
                number(image, groupId, "consumer.session.timeout.ms", config.sessionTimeoutMs()),
                number(image, groupId, "consumer.heartbeat.interval.ms", config.heartbeatIntervalMs()),
                number(
                        image,
                        groupId,
                        "consumer.assignment.interval.ms",
                        config.assignmentIntervalMs().applyAsInt(image)));
    }

    /** Returns a group's override, which was validated when it was set, but stored with any surrounding whitespace. */
    public static int number(ClusterImage image, String groupId, String key, int otherwise) {
        String value = image.config(ClusterImage.GROUP_RESOURCE, groupId).get(key);
        return value == null ? otherwise : Integer.parseInt(value.trim());
    }
}
