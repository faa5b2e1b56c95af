package io.braid.broker.group.consumer;

import io.braid.image.ClusterImage;
import java.util.Map;

/** The effective values of the settings that a group may override. Immutable. */
record GroupSettings(int sessionTimeoutMs, int heartbeatIntervalMs, int assignmentIntervalMs) {

    /** Kafka's id for groups in {@code ConfigResource.Type}. */
    private static final byte GROUP_RESOURCE = 32;

    static GroupSettings of(ClusterImage image, String groupId, ConsumerGroupConfig config) {
        Map<String, String> set = image.config(GROUP_RESOURCE, groupId);
        return new GroupSettings(
                number(set.get("consumer.session.timeout.ms"), config.sessionTimeoutMs()),
                number(set.get("consumer.heartbeat.interval.ms"), config.heartbeatIntervalMs()),
                number(
                        set.get("consumer.assignment.interval.ms"),
                        config.assignmentIntervalMs().applyAsInt(image)));
    }

    /** Parses a value that was validated when it was set, but stored with any surrounding whitespace. */
    private static int number(String value, int otherwise) {
        return value == null ? otherwise : Integer.parseInt(value.trim());
    }
}
