package io.braid.perf.transactions;

import picocli.CommandLine.Command;

/** {@code braid perf transactions}, with one subcommand per workload. */
@Command(
        name = "transactions",
        mixinStandardHelpOptions = true,
        description = "Benchmark transactions.",
        subcommands = {EndsCommand.class, SteadyCommand.class, IdsCommand.class})
public final class TransactionLoadCommand {}
