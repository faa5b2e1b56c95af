package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.integer;
import static io.braid.broker.config.ConfigType.require;
import static io.braid.broker.config.ConfigType.setOf;

import io.braid.broker.config.ConfigEntry.Synonym;
import io.braid.broker.pattern.ClientPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The subscriptions to client metrics (resource CLIENT_METRICS, KIP-714). As on a Kafka broker without a metrics
 * receiver, subscriptions are stored and described, but no metrics are requested from clients. Immutable.
 */
public final class ClientMetricsConfigs {

    private static final Set<String> CLIENT_PROPERTIES = Set.of(
            "client_instance_id",
            "client_id",
            "client_software_name",
            "client_software_version",
            "client_source_address",
            "client_source_port");

    static final ConfigTable TABLE = ConfigTable.builder("client metrics")
            .section(
                    "Subscription settings",
                    "As on a Kafka broker without a metrics receiver, subscriptions are stored and described, but"
                            + " no metrics are requested from clients.",
                    key(
                            "interval.ms",
                            integer(100, 3_600_000),
                            "300000",
                            "ms",
                            "The interval at which a client pushes its metrics."),
                    key(
                            "metrics",
                            setOf("a list of metric name prefixes, or *", prefix -> prefix),
                            "",
                            "",
                            "The metrics that clients push."),
                    key(
                            "match",
                            setOf(
                                    "a list of property=regex, where property is one of client_instance_id, client_id,"
                                            + " client_software_name, client_software_version, client_source_address, client_source_port",
                                    ClientMetricsConfigs::match),
                            "",
                            "",
                            "The clients that the subscription applies to. If not set, it applies to all clients."))
            .build();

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
            String override = overrides.get(key.name());
            if (override != null) {
                synonyms.add(new Synonym(key.name(), override, ConfigSource.CLIENT_METRICS));
            }
            synonyms.add(new Synonym(key.name(), key.defaultText(), ConfigSource.DEFAULT));
            entries.add(ConfigEntry.of(key, false, synonyms).withoutDefault());
        }
        return entries;
    }

    private static String match(String text) {
        int equals = text.indexOf('=');
        require(equals > 0
                && CLIENT_PROPERTIES.contains(text.substring(0, equals).trim()));
        ClientPattern.checkJavaSyntax(text.substring(equals + 1).trim());
        return text;
    }
}
