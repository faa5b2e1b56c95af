package io.braid.simulation.cli;

import io.braid.simulation.Outcome;
import io.braid.simulation.log.LogSimulation;
import io.braid.simulation.run.Bugs;
import io.braid.simulation.run.Feature;
import io.braid.simulation.run.Plan;
import io.braid.simulation.run.Shrinker;
import io.braid.simulation.run.Simulator;
import io.braid.simulation.scale.ScaleCommand;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code braid simulate}: runs seeds and prints how to replay each one that violates an invariant. */
@Command(
        name = "braid simulate",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description =
                "Runs real nodes and clients under simulated faults, deterministically, and checks all invariants.",
        subcommands = ScaleCommand.class)
public final class Main implements Callable<Integer> {
    private static final int SHOWN = 10;
    private static final int PROGRESS_RUNS = 25;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description = "The seed to run (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--seeds",
            paramLabel = "FROM-TO",
            description = "Runs this range of seeds instead, on all processors.")
    private String seeds;

    @Option(
            names = "--steps",
            paramLabel = "M",
            description = "Length of the fault injection, in steps of " + Plan.STEP_MS + " ms (default: "
                    + Plan.DEFAULT_STEPS + ", or " + LogSimulation.DEFAULT_STEPS + " operations with --log).")
    private Integer steps;

    @Option(names = "--log", description = "Simulates the shared log on faulty disks instead of a cluster.")
    private boolean log;

    @Option(
            names = "--bug",
            paramLabel = "NAME",
            defaultValue = "none",
            description = "Plants a bug; 'list' prints the names.")
    private String bug;

    @Option(
            names = "--features",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "all",
            description =
                    "Runs only these features, 'none', or 'some' that the seed selects; 'list' prints their names (default: ${DEFAULT-VALUE}).")
    private List<String> featureNames;

    @Option(names = "--trace", description = "Prints a trace of events. Applies only to a single seed.")
    private boolean trace;

    @Option(
            names = "--only",
            paramLabel = "MS",
            split = ",",
            description = "Runs only the faults and changes that are due at these times.")
    private List<Integer> only;

    @Option(
            names = "--shrink",
            paramLabel = "RUNS",
            defaultValue = "60",
            description =
                    "Number of runs for shortening the first failure, unless tracing (default: ${DEFAULT-VALUE}).")
    private int shrinkRuns;

    @Option(names = "--minutes", paramLabel = "M", description = "Starts no further seed after this time.")
    private Integer minutes;

    @Spec
    private CommandSpec spec;

    private final Map<String, Long> tally = new TreeMap<>();
    private long runs;
    private long failures;
    private long events;
    private long simulatedMs;

    private Main() {}

    public static void main(String[] arguments) {
        // Simulated faults make the production code log thousands of warnings.
        System.getProperties().putIfAbsent("braid.log.level", "ERROR");
        System.exit(new CommandLine(new Main()).execute(arguments));
    }

    /** Returns 0 if all invariants held, otherwise 1. */
    @Override
    public Integer call() {
        if (bug.equals("list")) {
            Bugs.all().forEach(each -> print(String.format("%-30s %s", each.name(), each.description())));
            return 0;
        }
        if (featureNames.contains("list")) {
            Arrays.stream(Feature.values()).forEach(each -> print(each.option()));
            return 0;
        }
        plan(seed); // Rejects unknown names.
        if (log && (!bug.equals("none") || only != null || !featureNames.equals(List.of("all")))) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "--bug, --features and --only apply only to clusters; remove them or --log");
        }
        return seeds == null ? one() : many();
    }

    private Plan plan(long runSeed) {
        try {
            return Plan.of(runSeed, String.join(",", featureNames), bug)
                    .withSteps(steps == null ? Plan.DEFAULT_STEPS : steps)
                    .withOnly(only);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private Outcome run(Simulator simulator, long runSeed, Consumer<String> lines) {
        return log
                ? new LogSimulation(runSeed, steps == null ? LogSimulation.DEFAULT_STEPS : steps, lines).run()
                : simulator.run(plan(runSeed), lines);
    }

    private int one() {
        try (Simulator simulator = new Simulator()) {
            Outcome outcome = run(simulator, seed, trace ? this::print : null);
            print(outcome.describe());
            if (outcome.violation() == null) {
                return 0;
            }
            if (trace) {
                outcome.violation().printStackTrace(spec.commandLine().getOut());
            } else {
                shrink(simulator, outcome);
            }
            return 1;
        }
    }

    private int many() {
        if (!seeds.matches("\\d{1,18}(-\\d{1,18})?")) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "invalid --seeds '" + seeds + "'; use FROM-TO");
        }
        String[] ends = seeds.split("-", 2);
        AtomicLong next = new AtomicLong(Long.parseLong(ends[0]));
        long last = Long.parseLong(ends[ends.length - 1]);
        long started = System.nanoTime();
        long limitNs = minutes == null ? Long.MAX_VALUE : TimeUnit.MINUTES.toNanos(minutes);
        IntStream.range(0, Runtime.getRuntime().availableProcessors())
                .parallel()
                .forEach(processor -> {
                    try (Simulator simulator = new Simulator()) {
                        for (long each;
                                System.nanoTime() - started < limitNs && (each = next.getAndIncrement()) <= last; ) {
                            Outcome outcome = run(simulator, each, null);
                            if (report(outcome)) {
                                shrink(simulator, outcome);
                            }
                        }
                    }
                });
        print(String.format(
                Locale.ROOT,
                "%d seeds, %d violated an invariant; %d events, %.1f hours simulated in %.1f s",
                runs,
                failures,
                events,
                simulatedMs / 3_600_000.0,
                (System.nanoTime() - started) / 1e9));
        tally.forEach((description, times) -> print(String.format(Locale.ROOT, "  %-32s %d", description, times)));
        return failures == 0 ? 0 : 1;
    }

    /** Counts an outcome, and returns whether it is the first failure. */
    private synchronized boolean report(Outcome outcome) {
        events += outcome.steps();
        simulatedMs += outcome.simulatedMs();
        outcome.tally().forEach((description, times) -> tally.merge(description, times, Long::sum));
        if (++runs % PROGRESS_RUNS == 0) {
            spec.commandLine().getErr().println(runs + " seeds so far");
        }
        if (outcome.violation() == null) {
            return false;
        }
        if (tally.merge("VIOLATED: " + outcome.violation().invariant(), 1L, Long::sum) <= SHOWN) {
            print(outcome.describe());
        }
        return ++failures == 1;
    }

    private void shrink(Simulator simulator, Outcome failure) {
        if (!log && shrinkRuns > 0) {
            print("shortening seed " + failure.seed() + " in up to " + shrinkRuns + " runs");
            Outcome shortest = Shrinker.shrink(simulator::run, plan(failure.seed()), failure, shrinkRuns);
            print("shortest reproduction of " + shortest.describe());
            shortest.actions().forEach((ms, action) -> print("  at " + ms + " ms: " + action));
        }
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
    }
}
