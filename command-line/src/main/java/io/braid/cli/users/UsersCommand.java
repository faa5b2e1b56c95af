package io.braid.cli.users;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The group of commands on users. */
@Command(
        name = "users",
        description = "Sets passwords of users, lists and deletes users.",
        synopsisSubcommandLabel = "COMMAND")
public final class UsersCommand {
    private UsersCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new UsersCommand())
                .addSubcommand(new UsersSetCommand(console))
                .addSubcommand(new UsersListCommand(console))
                .addSubcommand(new UsersDeleteCommand(console));
    }
}
