package io.braid.cli.mirror;

import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.cli.connection.BootstrapOption;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.SecurityOptions;
import io.braid.cli.console.Console;
import io.braid.cli.console.ConsoleCommand;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorSession;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** Base class of the mirror commands: the options for the cluster that holds the copies, and for the output. */
@Command(sortOptions = false)
abstract class TargetCommand extends ConsoleCommand {
    private static final Duration TIMEOUT = AlterMirrorRequest.SOURCE_TIMEOUT.plusSeconds(12);

    /** A separate mixin, because the help would list inherited options before the command's options. */
    private static final class Target {
        @Mixin
        private BootstrapOption bootstrap = new BootstrapOption();

        @Option(
                names = "--profile",
                paramLabel = "NAME",
                description = "A profile from 'braid profiles' for this cluster. Default: $BRAID_PROFILE.")
        private String profile;

        @Option(names = "--json", description = "Print JSON, one object per line.")
        private boolean json;
    }

    private final Target target = new Target();
    private OptionSpec file;
    private SecurityOptions security; // created after parsing

    /** {@code --command-config} names this cluster's file, unless the command uses that option for the source. */
    @Override
    public final void attach(Console console, CommandLine line) {
        super.attach(console, line);
        OptionSpec.Builder option = line.getCommandSpec().findOption("--command-config") == null
                ? OptionSpec.builder("--command-config", "--target-config")
                : OptionSpec.builder("--target-config");
        file = option.paramLabel("FILE")
                .type(Path.class)
                .description("A file of Kafka client properties for this cluster. Default: $BRAID_CLIENT_CONFIG.")
                .build();
        line.addMixin("target", target).getCommandSpec().addOption(file);
    }

    @Override
    protected final boolean json() {
        return target.json;
    }

    /** Returns whether an option names this cluster. */
    final boolean isTargetNamed() {
        return target.bootstrap.isGiven() || target.profile != null || file.getValue() != null;
    }

    final ClientOptions targetOptions() {
        security().warnOfConflict(console);
        return ClientOptions.of(target.bootstrap, security());
    }

    /** Connects to the cluster and runs the work. */
    final void call(Consumer<OperatorClient> work) {
        new OperatorSession(target.bootstrap, security()).call(console, TIMEOUT, work);
    }

    private SecurityOptions security() {
        if (security == null) {
            security = SecurityOptions.of(target.bootstrap, "--target-config", file.getValue(), target.profile);
        }
        return security;
    }
}
