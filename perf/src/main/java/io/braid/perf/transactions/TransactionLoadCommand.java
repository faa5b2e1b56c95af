package io.braid.perf.transactions;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code braid perf transactions}, with one subcommand per workload. */
@Command(
        name = "transactions",
        mixinStandardHelpOptions = true,
        description = "Benchmark transactions.",
        subcommands = {EndsCommand.class, SteadyCommand.class, IdsCommand.class})
public final class TransactionLoadCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing subcommand");
    }
}
