package io.braid.cli.quotas;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The group of commands on quotas. */
@Command(
        name = "quotas",
        description = "Sets, lists and deletes quotas: how much clients may do a second.",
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
