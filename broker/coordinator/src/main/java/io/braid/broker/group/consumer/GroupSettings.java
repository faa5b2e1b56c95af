package io.braid.broker.group.consumer;

import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;

/** The effective values of the settings that a group may override. Immutable. */
public record GroupSettings(int sessionTimeoutMs, int heartbeatIntervalMs, int assignmentIntervalMs) {

    /** Applies a group's overrides of these settings, whose keys start with {@code prefix}. */
    public GroupSettings overriddenBy(ClusterImage image, String groupId, String prefix) {
        return new GroupSettings(
                number(image, groupId, prefix + ".session.timeout.ms", sessionTimeoutMs),
                number(image, groupId, prefix + ".heartbeat.interval.ms", heartbeatIntervalMs),
                number(image, groupId, prefix + ".assignment.interval.ms", assignmentIntervalMs));
    }

    /** Returns a group's override, which was validated when it was set, but stored with any surrounding whitespace. */
    public static int number(ClusterImage image, String groupId, String key, int otherwise) {
        String value = image.config(ConfigResourceType.GROUP, groupId).get(key);
        return value == null ? otherwise : Integer.parseInt(value.trim());
    }
}
