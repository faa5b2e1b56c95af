package io.braid.broker.config;

import io.braid.broker.config.key.TopicDefaultKeys;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigProblem;
import java.util.Arrays;
import java.util.Optional;

/** Validation of cleanup policies that applies only to requests. */
public final class CleanupPolicy {
    private CleanupPolicy() {}

    /**
     * Rejects a policy such as {@code compact,} as Kafka does. The key's parser skips empty items instead, because stored settings
     * and node files may contain them.
     */
    public static Optional<ConfigProblem> checkItems(String key, String value) {
        boolean policy = key.equals(TopicKeys.CLEANUP.name()) || key.equals(TopicDefaultKeys.LOG_CLEANUP_POLICY.name());
        return policy && !value.isBlank() && Arrays.stream(value.split(",", -1)).anyMatch(String::isBlank)
                ? Optional.of(new ConfigProblem(key, value, "must not contain an empty item"))
                : Optional.empty();
    }
}
