package io.braid.cli.rules;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The group of commands on rules. */
@Command(
        name = "rules",
        description = "Sets, lists and deletes rules: settings of all topics whose names begin alike.",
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
