package io.braid.cli.connection;

import io.braid.broker.config.HostPort;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The brokers that a command connects to; a picocli mixin. */
public final class BootstrapOption {

    @Option(
            names = "--bootstrap",
            paramLabel = "HOST:PORT",
            description = "One or more brokers, separated by commas. Default: bootstrap.servers of --command-config,"
                    + " else $BRAID_BOOTSTRAP, else 127.0.0.1:9092.")
    private String bootstrap;

    /**
     * Returns the brokers.
     *
     * @param properties the values of {@code --property}
     * @throws CliException if an address is invalid
     */
    public List<HostPort> brokers(SecurityOptions file, Map<String, String> properties) {
        return Endpoint.BROKERS.resolve(bootstrap, properties, file.source(), System.getenv());
    }
}
