package io.braid.chaos.fault;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A fault schedule derived from a seed; the same seed gives the same schedule on every machine. Faults occur in bouts
 * of one fault or two overlapping faults. Bouts are one to seven seconds apart, which is usually too short for full
 * recovery. Immutable.
 *
 * @param steps the steps in time order
 * @param lengthMs the total duration, within which every fault ends
 */
public record Schedule(List<Step> steps, long lengthMs) {
    private static final int FIRST_MS = 4_000;
    private static final int MIN_GAP_MS = 1_000;
    private static final int MAX_GAP_MS = 7_000;
    private static final double OVERLAP_PROBABILITY = 0.35;

    public Schedule {
        steps = List.copyOf(steps);
    }

    /**
     * Generates a schedule.
     *
     * @param nodes at least 1; network faults require at least 2
     */
    public static Schedule of(long seed, int nodes, long lengthMs, Set<Fault> faults) {
        List<Step> steps = bouts(seed, nodes, lengthMs, faults);
        if (faults.contains(Fault.CLOCK)) {
            steps.addAll(repeated(Fault.CLOCK, ~seed, nodes, lengthMs));
        }
        if (faults.contains(Fault.REASSIGN)) {
            steps.addAll(repeated(Fault.REASSIGN, new Random(~seed).nextLong(), nodes, lengthMs));
        }
        if (faults.contains(Fault.STORE)) {
            steps.addAll(storeOutages(seed, nodes, lengthMs, steps));
        }
        steps.sort(Comparator.comparingLong(Step::atMs));
        return new Schedule(steps, lengthMs);
    }

    /** Generates steps from a separate random source, so that they do not change a seed's bouts. */
    private static List<Step> repeated(Fault fault, long seed, int nodes, long lengthMs) {
        Random random = new Random(seed);
        List<Step> steps = new ArrayList<>();
        for (long atMs = FIRST_MS; atMs < lengthMs; atMs += MIN_GAP_MS + random.nextInt(MAX_GAP_MS - MIN_GAP_MS)) {
            steps.add(step(random, fault, nodes, atMs));
        }
        return steps;
    }

    /** Avoids the exclusive faults, which wait for new replicas that need the store. */
    private static List<Step> storeOutages(long seed, int nodes, long lengthMs, List<Step> others) {
        Random random = new Random(new Random(seed).nextLong());
        List<Step> steps = new ArrayList<>();
        for (long atMs = 2L * FIRST_MS; atMs < lengthMs; ) {
            Step outage = step(random, Fault.STORE, nodes, atMs);
            if (outage.endMs() <= lengthMs
                    && others.stream()
                            .noneMatch(other -> other.fault().isExclusive()
                                    && other.atMs() <= outage.endMs()
                                    && other.endMs() >= outage.atMs())) {
                steps.add(outage);
            }
            atMs = outage.endMs() + MAX_GAP_MS + random.nextInt(2 * MAX_GAP_MS);
        }
        return steps;
    }

    private static List<Step> bouts(long seed, int nodes, long lengthMs, Set<Fault> faults) {
        List<Fault> chosen = faults.stream()
                .filter(f -> !f.isConcurrent())
                .filter(f -> nodes > 1 || !f.isNetworkFault())
                .sorted()
                .collect(Collectors.toList());
        List<Step> steps = new ArrayList<>();
        if (chosen.isEmpty()) {
            return steps;
        }
        Random random = new Random(seed);
        long atMs = FIRST_MS;
        while (true) {
            Step first = step(random, chosen, nodes, atMs);
            long endMs = first.endMs();
            List<Step> bout = new ArrayList<>(List.of(first));
            if (random.nextDouble() < OVERLAP_PROBABILITY && !first.fault().isExclusive()) {
                Step second = step(random, chosen, nodes, atMs + random.nextInt((int) Math.max(1, first.durationMs())));
                if (!second.fault().isExclusive()) {
                    bout.add(second);
                    endMs = Math.max(endMs, second.endMs());
                }
            }
            if (endMs > lengthMs) {
                return steps;
            }
            steps.addAll(bout);
            atMs = endMs + MIN_GAP_MS + random.nextInt(MAX_GAP_MS - MIN_GAP_MS);
        }
    }

    private static Step step(Random random, List<Fault> faults, int nodes, long atMs) {
        return step(random, weighted(random, faults), nodes, atMs);
    }

    private static Step step(Random random, Fault fault, int nodes, long atMs) {
        int node = 1 + random.nextInt(nodes);
        int other = nodes == 1 ? node : 1 + (node + random.nextInt(nodes - 1)) % nodes;
        // Favor short faults, which end just before a session or election timeout and are as revealing as long ones.
        double share = random.nextDouble();
        long durationMs = fault.minDurationMs + (long) (share * share * (fault.maxDurationMs - fault.minDurationMs));
        return new Step(atMs, durationMs, fault, node, other, random.nextInt(Integer.MAX_VALUE));
    }

    private static Fault weighted(Random random, List<Fault> faults) {
        int at = random.nextInt(faults.stream().mapToInt(fault -> fault.weight).sum());
        for (Fault fault : faults) {
            at -= fault.weight;
            if (at < 0) {
                return fault;
            }
        }
        throw new IllegalStateException("weights do not add up");
    }
}
