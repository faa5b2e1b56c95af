package io.braid.simulation.cli;

import io.braid.simulation.Bug;
import io.braid.simulation.Feature;
import io.braid.simulation.Simulation;
import io.braid.simulation.log.LogSimulation;
import io.braid.simulation.scale.ScaleCommand;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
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
                "Simulates a cluster under faults, deterministically and in one thread, and checks all invariants.",
        subcommands = ScaleCommand.class)
public final class Main implements Callable<Integer> {
    private static final int SHOWN = 10;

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
            description = "Number of events during fault injection (default: " + Simulation.DEFAULT_STEPS + ", or "
                    + LogSimulation.DEFAULT_STEPS + " with --log).")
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
            description = "Runs only these features, or 'none'; 'list' prints their names (default: ${DEFAULT-VALUE}).")
    private List<String> featureNames;

    @Option(names = "--trace", description = "Prints a trace of events. Applies only to a single seed.")
    private boolean trace;

    @Spec
    private CommandSpec spec;

    private Main() {}

    public static void main(String[] arguments) {
        // Simulated faults make the production code log thousands of warnings.
        System.getProperties().putIfAbsent("braid.log.level", "ERROR");
        System.exit(new CommandLine(new Main()).execute(arguments));
    }

    /** Returns 0 if all invariants held, otherwise 1. */
    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        if (bug.equals("list")) {
            for (Bug each : Bug.values()) {
                out.printf("%-30s %s%n", each.option(), each.description());
            }
            return 0;
        }
        if (featureNames.contains("list")) {
            Feature.all().forEach(each -> out.println(each.option()));
            return 0;
        }
        Bug planted = Arrays.stream(Bug.values())
                .filter(each -> each.option().equals(bug))
                .findFirst()
                .orElseThrow(() -> new CommandLine.ParameterException(
                        spec.commandLine(), "unknown bug '" + bug + "'; use --bug list to see the names"));
        if (log && (planted != Bug.NONE || !featureNames.equals(List.of("all")))) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "--bug and --features apply only to clusters; remove them or --log");
        }
        return seeds == null ? one(planted, out) : many(planted, out);
    }

    private Simulation.Outcome run(long runSeed, Set<Feature> features, Bug planted, Consumer<String> lines) {
        return log
                ? new LogSimulation(runSeed, steps == null ? LogSimulation.DEFAULT_STEPS : steps, lines).run()
                : new Simulation(runSeed, steps == null ? Simulation.DEFAULT_STEPS : steps, features, planted, lines)
                        .run();
    }

    private Set<Feature> features() {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (String name : featureNames) {
            List<Feature> named = Feature.all().stream()
                    .filter(each -> name.equals("all") || each.option().equals(name))
                    .toList();
            if (named.isEmpty() && !name.equals("none")) {
                throw new CommandLine.ParameterException(
                        spec.commandLine(), "unknown feature '" + name + "'; use --features list to see the names");
            }
            features.addAll(named);
        }
        return features;
    }

    private int one(Bug planted, PrintWriter out) {
        Simulation.Outcome outcome = run(seed, features(), planted, trace ? line -> print(out, line) : null);
        print(out, outcome.describe());
        if (outcome.violation() != null && trace) {
            outcome.violation().printStackTrace(out);
        }
        out.flush();
        return outcome.violation() == null ? 0 : 1;
    }

    private static void print(PrintWriter out, String line) {
        out.println(line);
    }

    private int many(Bug planted, PrintWriter out) {
        String[] ends = seeds.split("-", 2);
        long from;
        long to;
        try {
            from = Long.parseLong(ends[0]);
            to = ends.length == 2 ? Long.parseLong(ends[1]) : from;
        } catch (NumberFormatException e) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "invalid --seeds '" + seeds + "'; use FROM-TO", e);
        }
        Set<Feature> features = features();
        Map<String, Long> tally = new TreeMap<>();
        AtomicLong events = new AtomicLong();
        AtomicLong simulatedMs = new AtomicLong();
        long started = System.nanoTime();
        List<Simulation.Outcome> broken = LongStream.rangeClosed(from, to)
                .parallel()
                .mapToObj(each -> run(each, features, planted, null))
                .peek(outcome -> {
                    events.addAndGet(outcome.steps());
                    simulatedMs.addAndGet(outcome.simulatedMs());
                    synchronized (tally) {
                        outcome.tally().forEach((description, times) -> tally.merge(description, times, Long::sum));
                    }
                })
                .filter(outcome -> outcome.violation() != null)
                .collect(Collectors.toList());
        broken.forEach(outcome -> tally.merge("VIOLATED: " + outcome.violation().invariant(), 1L, Long::sum));
        broken.stream().limit(SHOWN).forEach(outcome -> print(out, outcome.describe()));
        out.printf(
                "%d seeds, %d violated an invariant; %d events, %.1f hours simulated in %.1f s%n",
                to - from + 1,
                broken.size(),
                events.get(),
                simulatedMs.get() / 3_600_000.0,
                (System.nanoTime() - started) / 1e9);
        tally.forEach((description, times) -> out.printf("  %-32s %d%n", description, times));
        out.flush();
        return broken.isEmpty() ? 0 : 1;
    }
}
