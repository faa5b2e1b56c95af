package io.braid.cli.operator;

import io.braid.cli.connection.BootstrapOption;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.Endpoint;
import io.braid.cli.connection.SecurityOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.ConsoleCommand;
import io.braid.controller.CommandResult;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of the commands that use the operator API. */
@Command(sortOptions = false)
public abstract class OperatorCommand extends ConsoleCommand {
    @Mixin
    private BootstrapOption bootstrap = new BootstrapOption();

    @Option(names = "--timeout", paramLabel = "SECONDS", description = "How long to wait for a response. Default: 10.")
    private Duration timeout = Duration.ofSeconds(10);

    @Mixin
    private SecurityOptions security = new SecurityOptions(Endpoint.BROKERS, () -> bootstrap.isGiven());

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    @Override
    protected final void run() {
        check();
        if (runWithoutCluster()) {
            return;
        }
        if (timeout.toSeconds() < 1) {
            throw CliException.usage("--timeout must be at least 1");
        }
        new OperatorSession(bootstrap, security).call(console, timeout, this::run);
    }

    protected abstract void run(OperatorClient client);

    /** Runs the command and returns true, if its options need no connection. */
    protected boolean runWithoutCluster() {
        return false;
    }

    /** Validates the options before connecting. Throws a {@link CliException} if they are invalid. */
    protected void check() {}

    /** Returns the same connection options for the clients of other APIs. */
    protected final ClientOptions clientOptions() {
        return ClientOptions.of(bootstrap, security);
    }

    @Override
    protected final boolean json() {
        return json;
    }

    /** Fails the command for each rejected item. */
    protected void report(CommandResult result) {
        result.items().stream().filter(item -> !item.ok()).forEach(item -> fail(item.message()));
    }
}
