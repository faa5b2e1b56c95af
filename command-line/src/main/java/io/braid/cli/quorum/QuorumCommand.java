package io.braid.cli.quorum;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid quorum} command group. */
@Command(
        name = "quorum",
        description = "Show the controller quorum, and add, remove or replace controllers.",
        synopsisSubcommandLabel = "COMMAND")
public final class QuorumCommand {
    private QuorumCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new QuorumCommand())
                .addSubcommand(new QuorumStatusCommand(console))
                .addSubcommand(new QuorumChangeCommand.Add(console))
                .addSubcommand(new QuorumChangeCommand.Remove(console))
                .addSubcommand(new QuorumChangeCommand.Replace(console));
    }
}
