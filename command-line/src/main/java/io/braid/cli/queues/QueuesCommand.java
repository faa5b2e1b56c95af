package io.braid.cli.queues;

import picocli.CommandLine.Command;

/** The {@code braid queues} command group. */
@Command(
        name = "queues",
        description = "Inspect and configure share groups, and redrive their dead letters.",
        subcommands = {
            QueuesListCommand.class,
            QueuesDescribeCommand.class,
            QueuesConfigureCommand.class,
            QueuesRedriveCommand.class,
            QueuesResetCommand.class,
            QueuesDeleteCommand.class
        })
public final class QueuesCommand {}
