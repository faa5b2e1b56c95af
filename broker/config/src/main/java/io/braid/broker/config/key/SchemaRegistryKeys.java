package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import java.net.URI;
import java.util.List;

/** The keys of the schema registry that decodes records. The node and the command line use the same keys. */
public final class SchemaRegistryKeys {
    private static final int MAX_PORT = 65_535;

    public static final ConfigKey<List<URI>> URL = key(
            "schema.registry.url",
            ConfigType.listOf(
                    "a list of http or https URLs without credentials or a query", true, SchemaRegistryKeys::url),
            "The instances of a Confluent-compatible schema registry, with which the console and the REST API"
                    + " [decode records](../guides/records.md#decode-with-a-schema-registry). If not set, the node"
                    + " uses the built-in registry.");
    public static final ConfigKey<String> USER_INFO = key(
            "schema.registry.basic.auth.user.info",
            ConfigType.secret(),
            "The credentials for the schema registry, as USER:PASSWORD.");
    public static final ConfigKey<Integer> TIMEOUT_MS = key(
            "schema.registry.timeout.ms",
            ConfigType.integer(100, 20_000).in("ms"),
            "5000",
            "The time allowed to fetch one schema with its references. After that, records are shown undecoded.");

    private SchemaRegistryKeys() {}

    private static URI url(String text) {
        URI url = URI.create(text);
        ConfigType.require("http".equalsIgnoreCase(url.getScheme()) || "https".equalsIgnoreCase(url.getScheme()));
        // Java does not parse a host name with an underscore, such as a container's, so this checks the authority.
        ConfigType.require(
                url.getAuthority() != null && url.getAuthority().matches("([\\w.-]+|\\[[^]]+])(:[0-9]{1,5})?"));
        String port = url.getAuthority().replaceFirst(".*?(?::([0-9]+))?$", "0$1");
        ConfigType.require(Integer.parseInt(port) <= MAX_PORT && url.getQuery() == null && url.getFragment() == null);
        return url;
    }
}
