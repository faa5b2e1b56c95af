package io.braid.cli.connection;

import io.braid.broker.config.HostPort;
import io.braid.cli.console.CliException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The brokers that a command connects to; a picocli mixin. */
public final class BootstrapOption {

    @Option(
            names = "--bootstrap",
            paramLabel = "HOST:PORT",
            description = "Comma-separated broker addresses. Default: bootstrap.servers from --command-config, then"
                    + " $BRAID_BOOTSTRAP, then 127.0.0.1:9092.")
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
