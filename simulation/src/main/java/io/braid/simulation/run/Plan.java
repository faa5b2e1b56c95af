package io.braid.simulation.run;

import io.braid.simulation.SeededRandom;
import java.io.Serializable;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Everything that determines a run.
 *
 * @param steps the length of the phase with faults, in units of {@link #STEP_MS}
 * @param only the numbers of the actions to run, or null for all
 */
public record Plan(long seed, int steps, List<Feature> features, String bug, List<Integer> only)
        implements Serializable {
    public static final int DEFAULT_STEPS = 6_000;
    public static final int STEP_MS = 5;

    /**
     * Creates a plan of the default length.
     *
     * @param features names separated by commas, {@code all}, {@code none}, or {@code some} for a third that the seed selects
     * @throws IllegalArgumentException if a name is unknown
     */
    public static Plan of(long seed, String features, String bug) {
        Set<Feature> selected = EnumSet.noneOf(Feature.class);
        SeededRandom random = new SeededRandom(seed);
        for (String name : features.split(",", -1)) {
            List<Feature> named = Arrays.stream(Feature.values())
                    .filter(each -> name.equals("all")
                            || name.equals(each.option())
                            || (name.equals("some") && random.oneIn(3)))
                    .toList();
            if (named.isEmpty() && !Set.of("all", "some", "none").contains(name)) {
                throw new IllegalArgumentException(
                        "unknown feature '" + name + "'; use --features list to see the names");
            }
            selected.addAll(named);
        }
        return new Plan(
                seed, DEFAULT_STEPS, List.copyOf(selected), Bugs.named(bug).name(), null);
    }

    public Plan withSteps(int length) {
        return new Plan(seed, length, features, bug, only);
    }

    public Plan withFeatures(List<Feature> others) {
        return new Plan(seed, steps, others, bug, only);
    }

    public Plan withOnly(List<Integer> actions) {
        return new Plan(seed, steps, features, bug, actions);
    }

    String replay() {
        return "bin/braid simulate --seed " + seed + " --steps " + steps
                + (features.size() == Feature.values().length
                        ? ""
                        : " --features "
                                + join(features.stream().map(Feature::option).toList(), "none"))
                + (bug.equals("none") ? "" : " --bug " + bug) + (only == null ? "" : " --only " + join(only, "0"))
                + " --trace";
    }

    private static String join(List<?> items, String empty) {
        return items.isEmpty() ? empty : items.stream().map(Object::toString).collect(Collectors.joining(","));
    }
}
