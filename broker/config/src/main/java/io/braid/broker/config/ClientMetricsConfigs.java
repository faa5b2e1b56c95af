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
 * Subscriptions to the metrics of clients (resource CLIENT_METRICS, KIP-714). As on Kafka's brokers without a receiver of such
 * metrics, they are kept and described, and no client is asked for anything. Immutable.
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
                    "What clients are to report",
                    "Subscriptions are kept and described, as by Kafka's brokers that have no receiver of such metrics; no client"
                            + " is asked for any.",
                    key(
                            "interval.ms",
                            integer(100, 3_600_000),
                            "300000",
                            "ms",
                            "Time between two reports of a client."),
                    key(
                            "metrics",
                            setOf("a list of prefixes of names, or *", prefix -> prefix),
                            "",
                            "",
                            "Metrics that are reported."),
                    key(
                            "match",
                            setOf(
                                    "a list of property=regular expression, where a property is one of client_instance_id,"
                                            + " client_id, client_software_name, client_software_version,"
                                            + " client_source_address, client_source_port",
                                    ClientMetricsConfigs::match),
                            "",
                            "",
                            "Clients that are to report; not set: all."))
            .build();

    /** What is wrong with one setting; empty when nothing is. */
    public Optional<ConfigProblem> check(String name, String value) {
        return TABLE.check(name, value);
    }

    /**
     * Whether only the key, or the size of its number, can be wrong. Kafka calls that a bad request, and a value that does not
     * say anything a bad config.
     */
    public boolean canBeRead(String name, String value) {
        return TABLE.keys().stream().noneMatch(key -> key.name().equals(name))
                || value.matches("\\s*[+-]?\\d{1,9}\\s*");
    }

    /** Every key with its effective value and where it comes from. */
    public List<ConfigEntry> describe(Map<String, String> overrides) {
        List<ConfigEntry> entries = new ArrayList<>();
        for (ConfigKey<?> key : TABLE.keys()) {
            List<Synonym> places = new ArrayList<>();
            String override = overrides.get(key.name());
            if (override != null) {
                places.add(new Synonym(key.name(), override, ConfigSource.CLIENT_METRICS));
            }
            places.add(new Synonym(key.name(), key.defaultText(), ConfigSource.DEFAULT));
            entries.add(ConfigEntry.of(key, false, places).withoutDefault());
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
