package io.braid.perf.groups;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code braid perf groups}, with one subcommand per workload. */
@Command(
        name = "groups",
        mixinStandardHelpOptions = true,
        description = "Benchmark the group coordinator.",
        subcommands = {CommitsCommand.class, RebalanceCommand.class, ManyCommand.class})
public final class GroupLoadCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing subcommand");
    }
}
