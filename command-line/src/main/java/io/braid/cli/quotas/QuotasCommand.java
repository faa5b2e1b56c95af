package io.braid.cli.quotas;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid quotas} command group. */
@Command(
        name = "quotas",
        description = "Set, list and delete quotas for clients and topic prefixes.",
        synopsisSubcommandLabel = "COMMAND")
public final class QuotasCommand {
    private QuotasCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new QuotasCommand())
                .addSubcommand(new QuotasSetCommand(console))
                .addSubcommand(new QuotasListCommand(console))
                .addSubcommand(new QuotasDeleteCommand(console));
    }
}
