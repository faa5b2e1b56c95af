package io.braid.broker.config;

import io.braid.broker.config.value.ConfigProblem;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The values of keys without effect that promise more safety or privacy than Braid gives. They are rejected only when they are
 * set, because earlier releases have stored them. Stateless.
 */
public final class UnsafeValues {
    private static final long KAFKA_DELETE_DELAY_MS = 60_000;
    private static final long DEFAULT_MIN_IN_SYNC = 2;

    private UnsafeValues() {}

    /** Returns the first problem among the settings that differ from the stored ones. */
    static Optional<ConfigProblem> checkChanges(Map<String, String> stored, Map<String, String> settings) {
        return new TreeMap<>(settings)
                .entrySet().stream()
                        .filter(setting -> !setting.getValue().equals(stored.get(setting.getKey())))
                        .flatMap(setting -> check(setting.getKey(), setting.getValue()).stream())
                        .findFirst();
    }

    /** Checks a topic, rule or broker setting. Ignores values that are invalid for their key. */
    public static Optional<ConfigProblem> check(String name, String value) {
        boolean enabled = Boolean.parseBoolean(value.trim());
        String reason = switch (name) {
            case "remote.log.copy.disable" ->
                enabled
                        ? "a cluster with an object store uploads every topic; remove the setting, and keep the topic in a cluster without remote.storage.url"
                        : null;
            case "remote.log.delete.on.disable" ->
                enabled
                        ? "records stay in the object store when tiering is disabled; remove the setting, and"
                                + " delete them with retention or braid erase"
                        : null;
            case "file.delete.delay.ms", "log.segment.delete.delay.ms" ->
                exceeds(value, KAFKA_DELETE_DELAY_MS)
                        ? "deleted records are not kept in files for a recovery; remove the setting, and use backups"
                        : null;
            case "transaction.state.log.min.isr" -> minInSync(value, "__transaction_state");
            case "share.coordinator.state.topic.min.isr" -> minInSync(value, "__share_group_state");
            default -> null;
        };
        return Optional.ofNullable(reason).map(found -> new ConfigProblem(name, value, found));
    }

    private static String minInSync(String value, String topic) {
        return exceeds(value, DEFAULT_MIN_IN_SYNC)
                ? "this key has no effect; remove it, and set min.insync.replicas on " + topic
                : null;
    }

    private static boolean exceeds(String value, long limit) {
        try {
            return Long.parseLong(value.trim()) > limit;
        } catch (NumberFormatException e) {
            return false;
        }
    }
}
