package io.braid.simulation.cli;

import io.braid.simulation.Outcome;
import io.braid.simulation.log.LogSimulation;
import io.braid.simulation.run.Bugs;
import io.braid.simulation.run.Feature;
import io.braid.simulation.run.Plan;
import io.braid.simulation.run.Scenarios;
import io.braid.simulation.run.Shrinker;
import io.braid.simulation.run.Simulator;
import io.braid.simulation.scale.ScaleCommand;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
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
    private static final String MIXED = "mixed";
    private static final int SHOWN = 10;
    private static final int PROGRESS_RUNS = 25;

    /** The optimizing compiler pays off from about this many seeds per JVM, or this many minutes. */
    private static final int OPTIMIZED_SEEDS = 150;

    private static final int OPTIMIZED_MINUTES = 20;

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
            names = "--campaign",
            paramLabel = "FILE",
            description =
                    "Runs new seeds on all processors, and adds their results to this file. Resumes an existing file.")
    private Path campaignFile;

    @Option(names = "--scenario", paramLabel = "NAME", description = "Runs a scenario; 'list' prints the names.")
    private String scenario;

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
            defaultValue = MIXED,
            description =
                    "Runs these features, 'all' or 'none'. The seed selects a third for 'some', and a few for 'mixed'. 'list' prints the names (default: ${DEFAULT-VALUE}).")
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
        if ("list".equals(scenario)) {
            Scenarios.ALL.forEach(each -> print(each.name()));
            return 0;
        }
        plan(seed); // Rejects unknown names.
        if (scenario != null
                && Stream.of("--seed", "--seeds", "--campaign", "--steps", "--features", "--only", "--log")
                        .anyMatch(spec.commandLine().getParseResult()::hasMatchedOption)) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(),
                    "a scenario states its entire run; combine --scenario only with --bug and --trace");
        }
        if (log && (!bug.equals("none") || only != null || !Set.of(MIXED, "all").containsAll(featureNames))) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "--bug, --features and --only apply only to clusters; remove them or --log");
        }
        return seeds == null && campaignFile == null ? one() : many();
    }

    private Plan plan(long runSeed) {
        try {
            if (scenario != null) {
                return Plan.of(Scenarios.named(scenario), bug);
            }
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
        if (seeds != null && !seeds.matches("\\d{1,18}(-\\d{1,18})?")) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "invalid --seeds '" + seeds + "'; use FROM-TO");
        }
        long[] ends = seeds == null
                ? new long[0]
                : Stream.of(seeds.split("-", 2)).mapToLong(Long::parseLong).toArray();
        Campaign campaign = campaign(LongStream.of(ends).findFirst());
        long last = seeds == null ? Long.MAX_VALUE : ends[ends.length - 1];
        long started = System.nanoTime();
        long limitNs = minutes == null ? Long.MAX_VALUE : TimeUnit.MINUTES.toNanos(minutes);
        int jvms = Runtime.getRuntime().availableProcessors();
        boolean optimizes = (seeds == null || (last - ends[0] + 1) / jvms >= OPTIMIZED_SEEDS)
                && (minutes == null || minutes >= OPTIMIZED_MINUTES);
        IntStream.range(0, jvms).parallel().forEach(processor -> {
            try (Simulator simulator = optimizes ? Simulator.optimizing() : new Simulator()) {
                for (long each; System.nanoTime() - started < limitNs && (each = campaign.nextSeed()) <= last; ) {
                    runSeed(simulator, each, campaign);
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
        campaign.report().forEach(this::print);
        return campaign.hasFailures() ? 1 : 0;
    }

    private Campaign campaign(OptionalLong firstSeed) {
        if (campaignFile == null) {
            return Campaign.inMemory(firstSeed.orElseThrow());
        }
        String options = (log ? "--log" : "--features " + String.join(",", featureNames))
                + (steps == null ? "" : " --steps " + steps)
                + (bug.equals("none") ? "" : " --bug " + bug);
        try {
            return Campaign.open(campaignFile, options, firstSeed);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(spec.commandLine(), e.getMessage(), e);
        } catch (IOException e) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "cannot use --campaign " + campaignFile + ": " + e, e);
        }
    }

    private void runSeed(Simulator simulator, long runSeed, Campaign campaign) {
        Duration before = cpuTime(simulator);
        Outcome outcome = run(simulator, runSeed, null);
        // Ctrl-C also reaches the simulation's JVM, and must not count as a failure of its seed.
        if (outcome.violation() != null && outcome.steps() == 0) {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(2));
        }
        campaign.add(Campaign.Result.of(outcome, cpuTime(simulator).minus(before)));
        if (report(outcome) && campaignFile == null) {
            shrink(simulator, outcome);
        }
    }

    /** The log's simulation runs on the calling thread. */
    private static Duration cpuTime(Simulator simulator) {
        return simulator.cpuTime().plusNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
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
        if (!log && scenario == null && shrinkRuns > 0) {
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
