package io.braid.cli.operator;

import io.braid.cli.connection.BootstrapOption;
import io.braid.cli.connection.Endpoint;
import io.braid.cli.connection.SecurityOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.units.Units;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The connection and output options of an operator command; a picocli mixin. */
final class OperatorOptions {

    @Mixin
    private BootstrapOption bootstrap = new BootstrapOption();

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            converter = Units.Seconds.class,
            defaultValue = "10",
            description = "How long to wait for a response. Default: 10.")
    private int timeoutSeconds;

    @Mixin
    private SecurityOptions security = new SecurityOptions(Endpoint.BROKERS, () -> bootstrap.isGiven());

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    boolean json() {
        return json;
    }

    /**
     * Connects to the cluster and runs the work.
     *
     * @return the exit code
     * @throws CliException if the cluster rejects a request or does not respond
     */
    int call(Console console, OperatorSession.Work work) throws InterruptedException {
        if (timeoutSeconds < 1) {
            throw CliException.usage("--timeout must be at least 1");
        }
        return new OperatorSession(bootstrap, security).call(console, Duration.ofSeconds(timeoutSeconds), work);
    }
}
