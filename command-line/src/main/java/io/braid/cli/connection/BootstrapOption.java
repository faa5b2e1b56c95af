package io.braid.cli.connection;

import io.braid.broker.config.value.HostPort;
import io.braid.cli.console.CliException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The brokers that a command connects to; a picocli mixin. */
public final class BootstrapOption {

    @Option(
            names = {"--bootstrap", "--bootstrap-server"},
            paramLabel = "HOST:PORT",
            description =
                    "Comma-separated broker addresses. Default: bootstrap.servers from --profile or --command-config, then"
                            + " $BRAID_BOOTSTRAP, then the current profile, then 127.0.0.1:9092.")
    private String bootstrap;

    static BootstrapOption of(String addresses) {
        BootstrapOption option = new BootstrapOption();
        option.bootstrap = addresses;
        return option;
    }

    public boolean isGiven() {
        return bootstrap != null;
    }

    /** Returns the end of a connection error, which names the fix if the user has not specified any broker. */
    public String advice(SecurityOptions file, Map<String, String> properties) {
        return isGiven()
                        || Endpoint.BROKERS
                                .find(properties, file.source(), System.getenv())
                                .isPresent()
                ? ""
                : "; run 'braid start', or name a cluster with --bootstrap or --profile";
    }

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
