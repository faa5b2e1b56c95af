package io.braid.cli.quorum;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The group of commands on the controllers. */
@Command(
        name = "quorum",
        description = "Shows the controllers, adds, removes and replaces them.",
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
