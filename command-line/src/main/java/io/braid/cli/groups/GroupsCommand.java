package io.braid.cli.groups;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid groups} command group. */
@Command(
        name = "groups",
        description = {
            "List, describe and delete consumer groups, and reset or delete their offsets.",
            "For the backlog and offsets of share groups, use 'braid queues'."
        },
        synopsisSubcommandLabel = "COMMAND")
public final class GroupsCommand {
    private GroupsCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new GroupsCommand())
                .addSubcommand(new GroupsListCommand(console))
                .addSubcommand(new GroupsDescribeCommand(console))
                .addSubcommand(new GroupsResetCommand(console))
                .addSubcommand(new GroupsDeleteCommand(console))
                .addSubcommand(new GroupsDeleteOffsetsCommand(console));
    }
}
