package io.braid.broker.config;

import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QueueKeys;
import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigValues;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Caches the effective settings of share groups. Groups with the same overrides share one entry. Thread-safe. */
public final class QueueSettingsCache {
    private static final int MAX_ENTRIES = 1_000;

    private final ConfigValues node;
    private final Map<Inputs, QueueSettings> byOverrides = new ConcurrentHashMap<>();

    private record Inputs(Map<String, String> overrides, Map<String, String> defaults) {}

    /** @param node the broker's static values; none of the defaults of {@link QueueSettings} is dynamic */
    public QueueSettingsCache(ConfigValues node) {
        this.node = node;
    }

    /** Returns a group's settings, whether or not the group exists. */
    public QueueSettings of(ClusterImage image, String group) {
        Map<String, String> overrides = image.config(ConfigResourceType.GROUP, group);
        Map<String, String> defaults = QueueDefaults.of(image, group);
        Inputs inputs = new Inputs(overrides, defaults);
        QueueSettings known = byOverrides.get(inputs);
        if (known == null) {
            Map<String, String> values = new HashMap<>(defaults);
            values.putAll(overrides);
            known = resolve(values);
            if (byOverrides.size() >= MAX_ENTRIES) {
                byOverrides.clear();
            }
            byOverrides.put(inputs, known);
        }
        return known;
    }

    public QueueSettings resolve(Map<String, String> overrides) {
        int locks = get(QueueKeys.PARTITION_MAX_RECORD_LOCKS, overrides);
        int tenantLocks = get(QueueKeys.TENANT_MAX_RECORD_LOCKS, overrides);
        long backoffMs = get(QueueKeys.RETRY_BACKOFF_MS, overrides);
        return new QueueSettings(
                get(QueueKeys.RECORD_LOCK_DURATION_MS, overrides),
                get(QueueKeys.DELIVERY_COUNT_LIMIT, overrides),
                locks,
                tenantLocks == 0 ? locks / 2 : Math.min(locks, tenantLocks),
                get(QueueKeys.RENEW_ACKNOWLEDGE_ENABLE, overrides),
                get(QueueKeys.AUTO_OFFSET_RESET, overrides),
                get(QueueKeys.ISOLATION_LEVEL, overrides).equals("read_committed"),
                get(QueueKeys.ORDERING, overrides),
                get(QueueKeys.DELAY_ENABLE, overrides),
                new QueueSettings.Backoff(
                        backoffMs,
                        Math.max(backoffMs, get(QueueKeys.RETRY_BACKOFF_MAX_MS, overrides)),
                        get(QueueKeys.RETRY_BACKOFF_MULTIPLIER, overrides),
                        get(QueueKeys.RETRY_BACKOFF_JITTER, overrides)),
                new QueueSettings.DeadLetters(
                        get(QueueKeys.DEAD_LETTER_TOPIC, overrides),
                        get(QueueKeys.DEAD_LETTER_COPY_RECORD, overrides)));
    }

    /** Falls back to the default if the override is invalid, because a newer broker may have accepted it. */
    private <T> T get(ConfigKey<T> key, Map<String, String> overrides) {
        String text = overrides.get(key.name());
        if (text == null || key.check(text).isPresent()) {
            text = key.brokerKey().flatMap(NodeKeys.TABLE::find).map(node::text).orElse(key.defaultText());
        }
        return key.type().parse(text);
    }
}
