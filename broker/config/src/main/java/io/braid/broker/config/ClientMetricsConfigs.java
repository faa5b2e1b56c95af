package io.braid.broker.config;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigTable.section;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.require;
import static io.braid.broker.config.value.ConfigType.setOf;

import io.braid.broker.config.ConfigEntry.Synonym;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigTable;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.pattern.ClientPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The settings of a subscription to client metrics (resource CLIENT_METRICS, KIP-714). Immutable. */
public final class ClientMetricsConfigs {
    /** The push interval of a subscription without {@code interval.ms}. */
    public static final int DEFAULT_INTERVAL_MS = 300_000;

    /** The properties of a client that a subscription can match, named in lower case. */
    public enum Property {
        CLIENT_INSTANCE_ID,
        CLIENT_ID,
        CLIENT_SOFTWARE_NAME,
        CLIENT_SOFTWARE_VERSION,
        CLIENT_SOURCE_ADDRESS,
        CLIENT_SOURCE_PORT
    }

    /** A condition on one property of a client. */
    public record Match(Property property, ClientPattern pattern) {}

    /** The parsed settings. A client must meet every condition in {@code match}. */
    public record Subscription(List<String> metrics, int intervalMs, List<Match> match) {}

    private static final ConfigKey<Integer> INTERVAL_MS = key(
            "interval.ms",
            integer(100, 3_600_000).in("ms"),
            Integer.toString(DEFAULT_INTERVAL_MS),
            "The interval at which a client pushes its metrics. As in Kafka, a value above the default acts like the default.");
    private static final ConfigKey<List<String>> METRICS = key(
            "metrics",
            setOf("a list of metric name prefixes, or *", prefix -> prefix),
            "The metrics that clients push.");
    private static final ConfigKey<List<String>> MATCH = key(
            "match",
            setOf(
                    "a list of property=regex in RE2 syntax, where property is one of client_instance_id, client_id,"
                            + " client_software_name, client_software_version, client_source_address, client_source_port",
                    text -> {
                        var unused = match(text);
                        return text;
                    }),
            "The clients that the subscription applies to. If not set, it applies to all clients.");

    public static final ConfigTable TABLE = ConfigTable.of(
            "client metrics",
            section(
                    "Subscription settings",
                    "See [client metrics](../guides/monitor.md#client-metrics).",
                    INTERVAL_MS,
                    METRICS,
                    MATCH));

    /**
     * Parses the stored settings of a subscription.
     *
     * @throws ConfigException if a setting is invalid
     */
    public static Subscription parse(Map<String, String> settings) throws ConfigException {
        ConfigValues values = TABLE.parse(settings);
        return new Subscription(
                values.get(METRICS),
                values.get(INTERVAL_MS),
                values.get(MATCH).stream().map(ClientMetricsConfigs::match).toList());
    }

    /** Validates one setting and returns the problem, if any. */
    public Optional<ConfigProblem> check(String name, String value) {
        return TABLE.check(name, value);
    }

    /**
     * Returns whether the key is unknown or the value is a well-formed number. Kafka reports an unknown key or an
     * out-of-range number as an invalid request, and a malformed value as an invalid config.
     */
    public boolean canBeRead(String name, String value) {
        return TABLE.keys().stream().noneMatch(key -> key.name().equals(name))
                || value.matches("\\s*[+-]?\\d{1,9}\\s*");
    }

    /** Returns every key with its effective value and source. */
    public List<ConfigEntry> describe(Map<String, String> overrides) {
        List<ConfigEntry> entries = new ArrayList<>();
        for (ConfigKey<?> key : TABLE.keys()) {
            List<Synonym> synonyms = new ArrayList<>();
            BrokerConfigs.add(synonyms, key.name(), overrides.get(key.name()), ConfigSource.CLIENT_METRICS);
            synonyms.add(new Synonym(key.name(), key.defaultText(), ConfigSource.DEFAULT));
            entries.add(ConfigEntry.of(key, false, synonyms).withoutDefault());
        }
        return entries;
    }

    private static Match match(String text) {
        int equals = text.indexOf('=');
        require(equals > 0);
        String property = text.substring(0, equals).trim();
        require(property.equals(property.toLowerCase(Locale.ROOT)));
        return new Match(
                Property.valueOf(property.toUpperCase(Locale.ROOT)),
                ClientPattern.compile(text.substring(equals + 1).trim()));
    }
}
