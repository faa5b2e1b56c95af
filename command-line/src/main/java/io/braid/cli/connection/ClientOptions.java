package io.braid.cli.connection;

import io.braid.broker.config.HostPort;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.client.ClientConfig;
import io.braid.client.network.ClientSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Which cluster a client command talks to, and how it prints. */
public final class ClientOptions {

    private static final int CONNECT_TIMEOUT_MS = 5000;
    private static final String CLIENT_ID = "braid-cli";

    @Mixin
    private BootstrapOption bootstrap = new BootstrapOption();

    @Option(
            names = "--property",
            paramLabel = "KEY=VALUE",
            description = "A setting by the name it has in Kafka's clients, such as request.timeout.ms=5000.")
    private Map<String, String> properties = new LinkedHashMap<>();

    @Mixin
    private SecurityOptions security = new SecurityOptions();

    @Option(names = "--json", description = "Prints JSON, one object a line.")
    private boolean json;

    public boolean json() {
        return json;
    }

    /** The brokers that are named. */
    public List<HostPort> brokers() {
        return bootstrap.brokers(security, properties);
    }

    private String bootstrapServers() {
        return brokers().stream().map(HostPort::toString).collect(Collectors.joining(","));
    }

    /** Whether there are settings for Kafka's client library. */
    public boolean hasProperties() {
        return !properties.keySet().stream().allMatch(Endpoint::isKey) || security.needsKafkaClient();
    }

    /** Returns the given client properties. If they name brokers, the value is replaced by the brokers in use. */
    public Map<String, String> given() {
        Map<String, String> given = new HashMap<>(security.source().properties());
        given.putAll(properties);
        given.replace(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers());
        return given;
    }

    /** TLS and login for connections that are made here. */
    public ClientSecurity security() {
        return security.forBraid(properties);
    }

    /** Sets up one of Braid's own clients. */
    public void setUp(ClientConfig.Builder client) {
        client.clientId(CLIENT_ID);
        security().applyTo(client);
    }

    /**
     * The brokers as they are given, for Braid's own clients.
     *
     * @throws CliException when none can be reached: the client itself would go on trying
     */
    public String reachable() {
        reach();
        return bootstrapServers();
    }

    /** Settings for a client of Braid's, by the names of Kafka's: these, and over them what is given. */
    public Map<String, String> settings(Map<String, Object> defaults) {
        Map<String, String> settings = new HashMap<>();
        settings.put(CommonClientConfigs.CLIENT_ID_CONFIG, CLIENT_ID);
        defaults.forEach((key, value) -> settings.put(key, value.toString()));
        settings.putAll(security.properties());
        settings.putAll(properties);
        settings.keySet().removeIf(this::isOfSecurity); // that is for setUp
        settings.keySet().removeIf(Endpoint::isKey);
        return settings;
    }

    private boolean isOfSecurity(String key) {
        return (properties.containsKey(key) || security.properties().containsKey(key)) && ClientSecurity.isOne(key);
    }

    /** Prints the warnings, by key, that concern settings from {@code --property} or {@code --command-config}. */
    public void warn(Console console, Map<String, String> warnings) {
        warnings.forEach((key, warning) -> {
            if (properties.containsKey(key)) {
                console.error("--property " + key + " " + warning);
            } else if (security.properties().containsKey(key)) {
                console.error(key + " in --command-config " + warning);
            }
        });
    }

    /**
     * Settings for a Kafka client.
     *
     * @throws CliException when no broker can be reached: the client itself would go on trying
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
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_TIMEOUT_MS);
            } catch (IOException e) {
                problem = "cannot connect to " + address + ": " + reason(e);
                continue;
            }
            security.mismatch(address, properties).ifPresent(mismatch -> {
                throw CliException.failed(mismatch);
            });
            return;
        }
        throw CliException.failed(problem);
    }

    private static String reason(IOException e) {
        return e instanceof UnknownHostException ? "unknown host" : e.getMessage();
    }
}
