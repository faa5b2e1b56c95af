package io.braid.cli.brokers;

import picocli.CommandLine.Command;

/** The {@code braid brokers} command group. */
@Command(
        name = "brokers",
        description = "List, describe, configure, cordon and remove brokers.",
        subcommands = {
            BrokersListCommand.class,
            BrokersDescribeCommand.class,
            BrokersConfigsCommand.class,
            BrokersAlterCommand.class,
            BrokersChangeCommand.Cordon.class,
            BrokersChangeCommand.Uncordon.class,
            BrokersChangeCommand.Remove.class,
            BrokersRestartCheckCommand.class
        })
public final class BrokersCommand {}
