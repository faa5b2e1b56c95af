package io.braid.cli.users;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid users} command group. */
@Command(name = "users", description = "Set passwords, and list and delete users.", synopsisSubcommandLabel = "COMMAND")
public final class UsersCommand {
    private UsersCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new UsersCommand())
                .addSubcommand(new UsersSetCommand(console))
                .addSubcommand(new UsersListCommand(console))
                .addSubcommand(new UsersDeleteCommand(console));
    }
}
