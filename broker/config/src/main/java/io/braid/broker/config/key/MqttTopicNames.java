package io.braid.broker.config.key;

import java.util.Optional;

/** The names of the topics in which brokers keep the state of MQTT, and the other names that modules share. */
public final class MqttTopicNames {
    public static final String STATE_PREFIX = "__mqtt_";
    public static final String SESSIONS = STATE_PREFIX + "sessions";

    /** Starts the name of each share group that serves a shared subscription. */
    public static final String GROUP_PREFIX = "mqtt:";

    /** The name of {@code mqtt.listener} in per-listener keys, and in the requests of its clients. */
    public static final String LISTENER = "MQTT";

    private static final String RETAINED = STATE_PREFIX + "retained.";

    private MqttTopicNames() {}

    /** Returns the topic with the retained messages of another. */
    public static String retained(String topic) {
        return RETAINED + topic;
    }

    /** Reverses {@link #retained}, or returns empty for any other topic. */
    public static Optional<String> sourceOfRetained(String topic) {
        return topic.startsWith(RETAINED) ? Optional.of(topic.substring(RETAINED.length())) : Optional.empty();
    }

    /** Returns whether the name of such a topic can start with a prefix. */
    public static boolean hasState(String prefix) {
        return SESSIONS.startsWith(prefix) || RETAINED.startsWith(prefix) || prefix.startsWith(RETAINED);
    }

    public static boolean isState(String topic) {
        return topic.equals(SESSIONS) || topic.startsWith(RETAINED);
    }
}
