package io.braid.cli.features;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid features} command group. */
@Command(
        name = "features",
        description = "Show and upgrade feature levels (metadata.version).",
        synopsisSubcommandLabel = "COMMAND",
        sortOptions = false)
public final class FeaturesCommand {
    private FeaturesCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new FeaturesCommand())
                .addSubcommand(new FeaturesDescribeCommand(console))
                .addSubcommand(new FeaturesUpgradeCommand(console));
    }
}
