package io.braid.cli.connection;

import io.braid.broker.config.value.HostPort;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.client.ClientConfig;
import io.braid.client.network.ClientSecurity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The connection and output options of a client command; a picocli mixin. */
public final class ClientOptions {

    /** The admin client's defaults for requests with small responses. */
    public static final Map<String, Object> SHORT_TIMEOUTS = Map.of(
            CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG,
            30_000,
            CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG,
            15_000);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final String CLIENT_ID = "braid-cli";

    @Mixin
    private BootstrapOption bootstrap = new BootstrapOption();

    @Option(
            names = "--property",
            paramLabel = "KEY=VALUE",
            description = "A Kafka client property, such as request.timeout.ms=5000.")
    private Map<String, String> properties = new LinkedHashMap<>();

    @Mixin
    private SecurityOptions security = new SecurityOptions(
            Endpoint.BROKERS,
            () -> bootstrap.isGiven() || properties.containsKey(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG));

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    /** Creates options for a command that declares its own. */
    public static ClientOptions of(BootstrapOption bootstrap, SecurityOptions security) {
        ClientOptions options = new ClientOptions();
        options.bootstrap = bootstrap;
        options.security = security;
        return options;
    }

    /**
     * Creates options for another cluster than the command's own.
     *
     * @param file that cluster's client properties, or null
     */
    public static ClientOptions ofOtherCluster(String addresses, Path file) {
        return of(BootstrapOption.of(addresses), SecurityOptions.ofOtherCluster(file));
    }

    boolean json() {
        return json;
    }

    public List<HostPort> brokers() {
        return bootstrap.brokers(security, properties);
    }

    private String bootstrapServers() {
        return brokers().stream().map(HostPort::toString).collect(Collectors.joining(","));
    }

    /** Returns whether any given property requires the Kafka client library. */
    public boolean hasProperties() {
        return !properties.keySet().stream().allMatch(Endpoint::isKey) || security.needsKafkaClient();
    }

    /** Returns the user's client properties. A {@code bootstrap.servers} among them is set to the brokers in use. */
    public Map<String, String> given() {
        Map<String, String> given = new HashMap<>(security.source().properties());
        given.putAll(properties);
        given.replace(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers());
        return given;
    }

    /** Returns the TLS and SASL settings for Braid's own clients. */
    public ClientSecurity security() {
        return security.forBraid(properties);
    }

    /** Applies the client id and the security settings to a Braid client. */
    public void setUp(ClientConfig.Builder client) {
        client.clientId(CLIENT_ID);
        security().applyTo(client);
    }

    /** Returns the configuration of a Braid client, after checking that a broker is reachable. */
    public ClientConfig.Builder config(Duration timeout) {
        ClientConfig.Builder config = ClientConfig.builder(reachable()).requestTimeout(timeout);
        setUp(config);
        return config;
    }

    /**
     * Returns the bootstrap servers for a Braid client, after checking that one is reachable.
     *
     * @throws CliException if no broker is reachable; the client itself would keep retrying
     */
    public String reachable() {
        reach();
        return bootstrapServers();
    }

    /** Returns the Kafka-style properties for a Braid client: the defaults, overridden by the user's properties. */
    public Map<String, String> settings(Map<String, Object> defaults) {
        Map<String, String> settings = new HashMap<>();
        settings.put(CommonClientConfigs.CLIENT_ID_CONFIG, CLIENT_ID);
        defaults.forEach((key, value) -> settings.put(key, value.toString()));
        settings.putAll(security.properties());
        settings.putAll(properties);
        settings.keySet().removeIf(this::isSecurityKey); // setUp applies these
        settings.keySet().removeIf(Endpoint::isKey);
        return settings;
    }

    private boolean isSecurityKey(String key) {
        return (properties.containsKey(key) || security.properties().containsKey(key)) && ClientSecurity.isOne(key);
    }

    void warnOfConflict(Console console) {
        security.warnOfConflict(console);
    }

    /** Prints the warnings, given by key, for settings from {@code --property} or {@code --command-config}. */
    public void warn(Console console, Map<String, String> warnings) {
        warnings.forEach((key, warning) -> {
            if (properties.containsKey(key)) {
                console.error("--property " + key + " " + warning);
            } else if (security.properties().containsKey(key)) {
                console.error(key + " in " + security.origin() + " " + warning);
            }
        });
    }

    /**
     * Returns the properties for a Kafka client, after checking that a broker is reachable.
     *
     * @throws CliException if no broker is reachable; the client itself would keep retrying
     */
    public Map<String, Object> connected(Map<String, Object> defaults) {
        reach();
        Map<String, Object> settings = new HashMap<>(defaults);
        settings.put(CommonClientConfigs.CLIENT_ID_CONFIG, CLIENT_ID);
        settings.putAll(security.properties());
        settings.putAll(properties);
        settings.keySet().removeIf(Endpoint::isKey);
        settings.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers());
        return settings;
    }

    private void reach() {
        String problem = "";
        for (HostPort address : brokers()) {
            Optional<String> failure = Endpoint.probe(address, CONNECT_TIMEOUT);
            if (failure.isPresent()) {
                problem = "cannot connect to " + address + ": " + failure.get();
                continue;
            }
            security.mismatch(address, properties).ifPresent(mismatch -> {
                throw CliException.failed(mismatch);
            });
            return;
        }
        throw CliException.failed(problem + bootstrap.advice(security, properties));
    }
}
