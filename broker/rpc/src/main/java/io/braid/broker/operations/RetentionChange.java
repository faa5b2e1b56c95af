package io.braid.broker.operations;

import io.braid.broker.config.RuleName;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** A configuration change to a topic, a rule or brokers, and the retention that results from it. */
public record RetentionChange(ConfigResource resource, ConfigChanges configs) {
    static final List<String> KEYS =
            List.of(TopicKeys.CLEANUP.name(), TopicKeys.RETENTION_MS.name(), TopicKeys.RETENTION_BYTES.name());

    // The precedence of config sources. A rule's precedence is the length of its name.
    private static final int TOPIC = Integer.MAX_VALUE;
    private static final int BROKER = 0;
    private static final int CLUSTER = -1;
    private static final int STATIC = -2;

    /** The limits of a topic's age and size, and whether it is compacted. */
    record Limits(long ms, long bytes, boolean compact) {
        static final long UNLIMITED = Long.MAX_VALUE;
        static final Limits NONE = new Limits(UNLIMITED, UNLIMITED, false);

        private static Limits of(Function<ConfigKey<?>, String> values) {
            List<String> policy = parse(TopicKeys.CLEANUP, values);
            long ms = policy.contains("delete") ? parse(TopicKeys.RETENTION_MS, values) : -1;
            long bytes = policy.contains("delete") ? parse(TopicKeys.RETENTION_BYTES, values) : -1;
            return new Limits(ms < 0 ? UNLIMITED : ms, bytes < 0 ? UNLIMITED : bytes, policy.contains("compact"));
        }

        private static <T> T parse(ConfigKey<T> key, Function<ConfigKey<?>, String> values) {
            return key.type().parse(values.apply(key).strip());
        }
    }

    /** Returns whether any changed key can cause the deletion of records. */
    public boolean affectsRecords() {
        return resumes() || KEYS.stream().anyMatch(this::changes);
    }

    /** Returns only the limits that become stricter for a topic, given its {@link #KEYS} with synonyms. */
    Limits tightened(List<DescribeConfigsResourceResult> current) {
        Map<String, DescribeConfigsResourceResult> byName = new HashMap<>();
        current.forEach(config -> byName.put(config.name(), config));
        Limits before = resumes()
                ? Limits.NONE
                : Limits.of(key -> byName.get(key.name()).value());
        Limits after = Limits.of(key -> newValue(key, byName.get(key.name())));
        return new Limits(
                after.ms < before.ms ? after.ms : Limits.UNLIMITED,
                after.bytes < before.bytes ? after.bytes : Limits.UNLIMITED,
                after.compact && !before.compact);
    }

    private boolean resumes() {
        String key = TopicKeys.RETENTION_PAUSED.name();
        return changes(key)
                && !Boolean.parseBoolean(configs.valueOf(nameOf(key)).orElse(""));
    }

    private boolean changes(String topicKey) {
        return configs.keys().contains(nameOf(topicKey));
    }

    private String nameOf(String topicKey) {
        return resource.type() == ConfigResource.Type.BROKER ? "log." + topicKey : topicKey;
    }

    private String newValue(ConfigKey<?> key, DescribeConfigsResourceResult config) {
        if (!changes(key.name())) {
            return config.value();
        }
        NavigableMap<Integer, String> values = new TreeMap<>();
        config.synonyms().forEach(synonym -> values.putIfAbsent(precedenceOf(synonym), inUnitOfKey(synonym)));
        values.putIfAbsent(STATIC, key.defaultText());
        values.compute(
                precedence(),
                (level, old) -> configs.valueOf(nameOf(key.name())).orElse(null));
        return values.lastEntry().getValue();
    }

    private static String inUnitOfKey(DescribeConfigsSynonym synonym) {
        long factor =
                synonym.name().endsWith(".hours") ? 3_600_000 : synonym.name().endsWith(".minutes") ? 60_000 : 1;
        return factor == 1 ? synonym.value() : Long.toString(Math.max(-1, Long.parseLong(synonym.value()) * factor));
    }

    private int precedence() {
        if (resource.type() == ConfigResource.Type.BROKER) {
            return resource.isDefault() ? CLUSTER : BROKER;
        }
        return RuleName.prefix(resource).isPresent() ? resource.name().length() : TOPIC;
    }

    private static int precedenceOf(DescribeConfigsSynonym synonym) {
        return switch (ConfigSource.forId(synonym.source())) {
            case TOPIC_CONFIG -> TOPIC;
            case DYNAMIC_BROKER_CONFIG -> BROKER;
            case DYNAMIC_DEFAULT_BROKER_CONFIG ->
                RuleName.isFromRule(synonym.name()) ? synonym.name().lastIndexOf(':') : CLUSTER;
            default -> STATIC;
        };
    }
}
