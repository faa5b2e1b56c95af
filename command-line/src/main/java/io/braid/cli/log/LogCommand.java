package io.braid.cli.log;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The group of commands on the files of logs. */
@Command(
        name = "log",
        description = "Looks into a data directory without a node: prints its logs, or checks them. Changes nothing.",
        synopsisSubcommandLabel = "COMMAND")
public final class LogCommand {
    private LogCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new LogCommand())
                .addSubcommand(new LogInspectCommand(console))
                .addSubcommand(new LogVerifyCommand(console));
    }
}
