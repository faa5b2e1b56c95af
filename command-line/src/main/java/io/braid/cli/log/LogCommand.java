package io.braid.cli.log;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid log} command group. */
@Command(
        name = "log",
        description = "Inspect or verify the logs in a data directory, offline and read-only.",
        synopsisSubcommandLabel = "COMMAND")
public final class LogCommand {
    private LogCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new LogCommand())
                .addSubcommand(new LogInspectCommand(console))
                .addSubcommand(new LogVerifyCommand(console));
    }
}
