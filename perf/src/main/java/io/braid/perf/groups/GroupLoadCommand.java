package io.braid.perf.groups;

import picocli.CommandLine.Command;

/** {@code braid perf groups}, with one subcommand per workload. */
@Command(
        name = "groups",
        mixinStandardHelpOptions = true,
        description = "Benchmark the group coordinator.",
        subcommands = {CommitsCommand.class, RebalanceCommand.class, ManyCommand.class})
public final class GroupLoadCommand {}
