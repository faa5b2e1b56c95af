package io.braid.cli.topics;

import io.braid.cli.console.Console;
import io.braid.cli.restore.TopicsRestoreCommand;
import io.braid.cli.restore.TopicsRestoresCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid topics} command group. */
@Command(
        name = "topics",
        description = "Create, list, describe, alter, move, trim, delete and restore topics.",
        synopsisSubcommandLabel = "COMMAND")
public final class TopicsCommand {
    private TopicsCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new TopicsCommand())
                .addSubcommand(new TopicsCreateCommand(console))
                .addSubcommand(new TopicsListCommand(console))
                .addSubcommand(new TopicsDescribeCommand(console))
                .addSubcommand(new TopicsUsageCommand(console))
                .addSubcommand(new TopicsDeleteCommand(console))
                .addSubcommand(new TopicsAlterCommand(console))
                .addSubcommand(new TopicsMoveCommand(console))
                .addSubcommand(new TopicsMovesCommand(console))
                .addSubcommand(new TopicsTrimCommand(console))
                .addSubcommand(new TopicsRestoreCommand(console))
                .addSubcommand(new TopicsRestoresCommand(console));
    }
}
