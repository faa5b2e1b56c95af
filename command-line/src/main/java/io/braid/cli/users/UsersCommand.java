package io.braid.cli.users;

import picocli.CommandLine.Command;

/** The {@code braid users} command group. */
@Command(
        name = "users",
        description = "Set passwords, and list and delete users.",
        subcommands = {UsersSetCommand.class, UsersListCommand.class, UsersDeleteCommand.class})
public final class UsersCommand {}
