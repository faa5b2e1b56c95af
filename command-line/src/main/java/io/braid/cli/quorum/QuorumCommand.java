package io.braid.cli.quorum;

import picocli.CommandLine.Command;

/** The {@code braid quorum} command group. */
@Command(
        name = "quorum",
        description = "Show the controller quorum, and add, remove or replace controllers.",
        subcommands = {
            QuorumStatusCommand.class,
            QuorumChangeCommand.Add.class,
            QuorumChangeCommand.Remove.class,
            QuorumChangeCommand.Replace.class
        })
public final class QuorumCommand {}
