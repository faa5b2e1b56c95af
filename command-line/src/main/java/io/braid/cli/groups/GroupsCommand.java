package io.braid.cli.groups;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The group of commands on consumer groups. */
@Command(
        name = "groups",
        description = "Lists, describes, resets and deletes consumer groups.",
        synopsisSubcommandLabel = "COMMAND")
public final class GroupsCommand {
    private GroupsCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new GroupsCommand())
                .addSubcommand(new GroupsListCommand(console))
                .addSubcommand(new GroupsDescribeCommand(console))
                .addSubcommand(new GroupsResetCommand(console))
                .addSubcommand(new GroupsDeleteCommand(console));
    }
}
