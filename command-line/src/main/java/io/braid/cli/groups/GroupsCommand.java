package io.braid.cli.groups;

import picocli.CommandLine.Command;

/** The {@code braid groups} command group. */
@Command(
        name = "groups",
        description = {
            "List, describe and delete consumer groups, and reset or delete their offsets.",
            "For the backlog and offsets of share groups, use 'braid queues'."
        },
        subcommands = {
            GroupsListCommand.class,
            GroupsDescribeCommand.class,
            GroupsResetCommand.class,
            GroupsDeleteCommand.class,
            GroupsDeleteOffsetsCommand.class
        })
public final class GroupsCommand {}
