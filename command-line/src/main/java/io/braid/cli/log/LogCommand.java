package io.braid.cli.log;

import picocli.CommandLine.Command;

/** The {@code braid log} command group. */
@Command(
        name = "log",
        description = "Inspect or verify the logs in a data directory, offline and read-only.",
        subcommands = {LogInspectCommand.class, LogVerifyCommand.class})
public final class LogCommand {}
