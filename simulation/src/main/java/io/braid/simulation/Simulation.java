package io.braid.simulation;

import io.braid.controller.Command;
import io.braid.image.ShardImage;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * One run of a cluster, its clients and its faults. The cluster starts, suffers faults for a number of steps, and must
 * recover after the faults are healed. The run is deterministic: the same seed, steps, features and bug give the same
 * run.
 */
public final class Simulation {
    /** The default number of events during fault injection. */
    public static final int DEFAULT_STEPS = 6_000;

    private static final long START_LIMIT_US = 60_000_000;
    private static final long HEAL_LIMIT_US = 60_000_000;
    private static final long HEAL_WRITING_US = 1_000_000;
    private static final long ELECT_UNCLEAN_US = 3_000_000;
    private static final long CHECK_US = 100_000;

    private final long seed;
    private final int steps;
    private final Set<Feature> features;
    private final Bug bug;
    private final Consumer<String> trace;

    /**
     * The result of a run.
     *
     * @param violation the violated invariant, or null if all held
     * @param steps the total number of events
     * @param simulatedMs the elapsed simulated time
     * @param fingerprint a hash that is equal only for identical runs
     * @param replay the command that repeats the run
     * @param tally counts of notable events
     */
    public record Outcome(
            long seed,
            Violation violation,
            long steps,
            long simulatedMs,
            long fingerprint,
            String replay,
            Map<String, Long> tally) {
        /** Returns a one-line summary. For a violation, adds the replay command. */
        public String describe() {
            String run = String.format(
                    Locale.ROOT,
                    "%d events, %.1f s simulated, fingerprint %016x",
                    steps,
                    simulatedMs / 1000.0,
                    fingerprint);
            return violation == null
                    ? "seed " + seed + ": all invariants held; " + run
                    : "seed " + seed + ": " + violation.getMessage() + "\n  " + run + "\n  replay: " + replay;
        }
    }

    /**
     * Creates a run.
     *
     * @param steps the number of events during fault injection
     * @param trace receives a line for each notable event; may be null
     */
    public Simulation(long seed, int steps, Set<Feature> features, Bug bug, Consumer<String> trace) {
        this.features = EnumSet.noneOf(Feature.class);
        this.features.addAll(features);
        this.seed = seed;
        this.steps = steps;
        this.bug = bug;
        this.trace = trace;
    }

    /** Runs the simulation on the calling thread. */
    public Outcome run() {
        SimCluster cluster = new SimCluster(seed, SimCluster.settings(seed, features), bug, trace);
        Violation violation = null;
        try {
            run(cluster);
        } catch (Violation e) {
            violation = e;
        } catch (RuntimeException e) {
            violation = new Violation("nothing throws", e.toString());
            violation.initCause(e);
        }
        Timeline timeline = cluster.timeline;
        return new Outcome(
                seed,
                violation,
                timeline.steps(),
                timeline.nowUs() / 1000,
                timeline.fingerprint(),
                replay(),
                cluster.tally.counts());
    }

    private String replay() {
        String planted = bug == Bug.NONE ? "" : " --bug " + bug.option();
        String names = features.stream().map(Feature::option).collect(Collectors.joining(","));
        String selected = features.equals(Feature.all()) ? "" : " --features " + (names.isEmpty() ? "none" : names);
        return "bin/braid simulate --seed " + seed + " --steps " + steps + selected + planted + " --trace";
    }

    private void run(SimCluster cluster) {
        Timeline timeline = cluster.timeline;
        cluster.start();
        List<String> down =
                until(cluster, () -> cluster.ready() ? List.of() : List.of("a running cluster"), START_LIMIT_US);
        if (!down.isEmpty()) {
            throw new Violation("liveness", "the cluster did not start");
        }
        Faults faults = new Faults(cluster);
        faults.start();
        for (long end = timeline.steps() + steps; timeline.steps() < end; ) {
            timeline.step();
        }
        faults.end();
        settle(timeline, HEAL_WRITING_US);
        cluster.timeline.after(0, () -> electUnclean(cluster));
        cluster.drain();
        Convergence convergence = new Convergence(cluster);
        List<String> missing = until(cluster, convergence::missing, HEAL_LIMIT_US);
        if (!missing.isEmpty()) {
            throw new Violation(
                    "liveness",
                    "after " + HEAL_LIMIT_US / 1_000_000 + " s without faults, still waiting for "
                            + String.join("; ", missing));
        }
    }

    /** Acts as an operator who triggers unclean elections for shards with an empty ISR. */
    private static void electUnclean(SimCluster cluster) {
        cluster.timeline.after(ELECT_UNCLEAN_US, () -> electUnclean(cluster));
        if (!cluster.ready()) {
            return;
        }
        List<Integer> offline = cluster.oracle.newestImage().shards().stream()
                .filter(Convergence::offline)
                .map(ShardImage::id)
                .toList();
        if (!offline.isEmpty()) {
            offline.forEach(id -> cluster.oracle.shard(id).acceptLoss());
            cluster.quorum.leader().propose(new Command.ElectLeaders(Command.Election.UNCLEAN, offline));
        }
    }

    private static void settle(Timeline timeline, long forUs) {
        for (long end = timeline.nowUs() + forUs; timeline.nowUs() < end; ) {
            timeline.step();
        }
    }

    /** Runs until all conditions are met or the time limit expires, and returns the unmet conditions. */
    private static List<String> until(SimCluster cluster, Supplier<List<String>> missing, long limitUs) {
        Timeline timeline = cluster.timeline;
        long deadlineUs = timeline.nowUs() + limitUs;
        while (true) {
            List<String> left = missing.get();
            if (left.isEmpty() || timeline.nowUs() > deadlineUs) {
                return left;
            }
            settle(timeline, CHECK_US);
        }
    }
}
