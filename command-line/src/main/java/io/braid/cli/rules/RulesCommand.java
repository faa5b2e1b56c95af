package io.braid.cli.rules;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid rules} command group. */
@Command(
        name = "rules",
        description = "Set, list and delete rules, which configure all topics that share a name prefix.",
        synopsisSubcommandLabel = "COMMAND")
public final class RulesCommand {
    private RulesCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new RulesCommand())
                .addSubcommand(new RulesSetCommand(console))
                .addSubcommand(new RulesListCommand(console))
                .addSubcommand(new RulesDeleteCommand(console));
    }
}
