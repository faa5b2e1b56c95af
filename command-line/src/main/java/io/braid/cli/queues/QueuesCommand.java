package io.braid.cli.queues;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid queues} command group. */
@Command(
        name = "queues",
        description = "Inspect and configure share groups, and redrive their dead letters.",
        synopsisSubcommandLabel = "COMMAND")
public final class QueuesCommand {
    private QueuesCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new QueuesCommand())
                .addSubcommand(new QueuesListCommand(console))
                .addSubcommand(new QueuesDescribeCommand(console))
                .addSubcommand(new QueuesConfigureCommand(console))
                .addSubcommand(new QueuesRedriveCommand(console))
                .addSubcommand(new QueuesResetCommand(console))
                .addSubcommand(new QueuesDeleteCommand(console));
    }
}
