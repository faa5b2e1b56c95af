package io.braid.broker.config;

import io.braid.broker.config.ConfigEntry.Synonym;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The configuration of groups (resource GROUP). Unset keys use the broker's values. Immutable. */
public final class GroupConfigs {

    /** The broker keys that limit a group's override. */
    private record Bounds(ConfigKey<Integer> least, ConfigKey<Integer> greatest) {}

    private static final Map<String, Bounds> BOUNDS = Map.ofEntries(
            bounds(
                    "consumer.session.timeout.ms",
                    CoordinatorKeys.CONSUMER_MIN_SESSION_TIMEOUT_MS,
                    CoordinatorKeys.CONSUMER_MAX_SESSION_TIMEOUT_MS),
            bounds(
                    "consumer.heartbeat.interval.ms",
                    CoordinatorKeys.CONSUMER_MIN_HEARTBEAT_INTERVAL_MS,
                    CoordinatorKeys.CONSUMER_MAX_HEARTBEAT_INTERVAL_MS),
            bounds(
                    "consumer.assignment.interval.ms",
                    CoordinatorKeys.CONSUMER_MIN_ASSIGNMENT_INTERVAL_MS,
                    CoordinatorKeys.CONSUMER_MAX_ASSIGNMENT_INTERVAL_MS),
            bounds(
                    "streams.session.timeout.ms",
                    StreamsGroupKeys.MIN_SESSION_TIMEOUT_MS,
                    StreamsGroupKeys.MAX_SESSION_TIMEOUT_MS),
            bounds(
                    "streams.heartbeat.interval.ms",
                    StreamsGroupKeys.MIN_HEARTBEAT_INTERVAL_MS,
                    StreamsGroupKeys.MAX_HEARTBEAT_INTERVAL_MS),
            bounds(
                    "streams.assignment.interval.ms",
                    StreamsGroupKeys.MIN_ASSIGNMENT_INTERVAL_MS,
                    StreamsGroupKeys.MAX_ASSIGNMENT_INTERVAL_MS),
            bounds(
                    "share.session.timeout.ms",
                    ShareGroupKeys.MIN_SESSION_TIMEOUT_MS,
                    ShareGroupKeys.MAX_SESSION_TIMEOUT_MS),
            bounds(
                    "share.heartbeat.interval.ms",
                    ShareGroupKeys.MIN_HEARTBEAT_INTERVAL_MS,
                    ShareGroupKeys.MAX_HEARTBEAT_INTERVAL_MS),
            bounds(
                    "share.assignment.interval.ms",
                    ShareGroupKeys.MIN_ASSIGNMENT_INTERVAL_MS,
                    ShareGroupKeys.MAX_ASSIGNMENT_INTERVAL_MS),
            bounds(
                    "share.delivery.count.limit",
                    ShareGroupKeys.MIN_DELIVERY_COUNT_LIMIT,
                    ShareGroupKeys.MAX_DELIVERY_COUNT_LIMIT),
            bounds(
                    "share.record.lock.duration.ms",
                    ShareGroupKeys.MIN_RECORD_LOCK_DURATION_MS,
                    ShareGroupKeys.MAX_RECORD_LOCK_DURATION_MS),
            bounds(
                    "share.partition.max.record.locks",
                    ShareGroupKeys.MIN_PARTITION_MAX_RECORD_LOCKS,
                    ShareGroupKeys.MAX_PARTITION_MAX_RECORD_LOCKS));

    private final ConfigValues node;

    /** Creates the configuration from the broker's static values. */
    public GroupConfigs(ConfigValues node) {
        this.node = node;
    }

    private static Map.Entry<String, Bounds> bounds(
            String name, ConfigKey<Integer> least, ConfigKey<Integer> greatest) {
        return Map.entry(name, new Bounds(least, greatest));
    }

    /** Validates one setting and returns the problem, if any. */
    public Optional<ConfigProblem> check(String name, String value) {
        return GroupKeys.TABLE.check(name, value).or(() -> checkBounds(name, value));
    }

    private Optional<ConfigProblem> checkBounds(String name, String value) {
        if (name.equals("streams.num.standby.replicas")) {
            int greatest = node.get(StreamsGroupKeys.MAX_STANDBY_REPLICAS);
            return Integer.parseInt(value.trim()) <= greatest
                    ? Optional.empty()
                    : Optional.of(new ConfigProblem(
                            name,
                            value,
                            "must be at most " + greatest + " (" + StreamsGroupKeys.MAX_STANDBY_REPLICAS + ")"));
        }
        Bounds bounds = BOUNDS.get(name);
        if (bounds == null) {
            return Optional.empty();
        }
        int wanted = Integer.parseInt(value.trim());
        int least = node.get(bounds.least());
        int greatest = node.get(bounds.greatest());
        return wanted >= least && wanted <= greatest
                ? Optional.empty()
                : Optional.of(new ConfigProblem(
                        name,
                        value,
                        "must be from " + least + " to " + greatest + " (" + bounds.least() + " and "
                                + bounds.greatest() + ")"));
    }

    /** Returns every key with its effective value and source. */
    public List<ConfigEntry> describe(Map<String, String> overrides, DynamicConfigs dynamic) {
        List<ConfigEntry> entries = new ArrayList<>();
        for (ConfigKey<?> key : GroupKeys.TABLE.keys()) {
            List<Synonym> synonyms = new ArrayList<>();
            String override = overrides.get(key.name());
            if (override != null) {
                synonyms.add(new Synonym(key.name(), override, ConfigSource.GROUP));
            }
            key.brokerKey()
                    .flatMap(NodeKeys.TABLE::find)
                    .ifPresentOrElse(
                            brokerKey -> synonyms.addAll(BrokerConfigs.synonyms(brokerKey, node, dynamic)),
                            () -> synonyms.add(new Synonym(key.name(), key.defaultText(), ConfigSource.DEFAULT)));
            entries.add(ConfigEntry.of(key, false, synonyms));
        }
        return entries;
    }
}
