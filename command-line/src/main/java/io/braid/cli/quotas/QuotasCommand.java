package io.braid.cli.quotas;

import picocli.CommandLine.Command;

/** The {@code braid quotas} command group. */
@Command(
        name = "quotas",
        description = "Set, list and delete quotas for clients and topic prefixes.",
        subcommands = {QuotasSetCommand.class, QuotasListCommand.class, QuotasDeleteCommand.class})
public final class QuotasCommand {}
