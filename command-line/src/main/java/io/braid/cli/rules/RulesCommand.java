package io.braid.cli.rules;

import picocli.CommandLine.Command;

/** The {@code braid rules} command group. */
@Command(
        name = "rules",
        description = "Set, list and delete rules, which configure all topics that share a name prefix.",
        subcommands = {RulesSetCommand.class, RulesListCommand.class, RulesDeleteCommand.class})
public final class RulesCommand {}
