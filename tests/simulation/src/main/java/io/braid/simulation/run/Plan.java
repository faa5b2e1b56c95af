package io.braid.simulation.run;

import io.braid.simulation.SeededRandom;
import java.io.Serializable;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Everything that determines a run.
 *
 * @param steps the length of the phase with faults, in units of {@link #STEP_MS}
 * @param only the numbers of the actions to run, or null for all
 * @param scenario the name of the {@link Scenario} that replaces the random actions, or null
 */
public record Plan(long seed, int steps, List<Feature> features, String bug, List<Integer> only, String scenario)
        implements Serializable {
    public static final int DEFAULT_STEPS = 6_000;
    public static final int STEP_MS = 5;

    /** The numbers of features in a mixed run. Small runs strike the most faults per CPU second. */
    private static final List<Integer> MIXED_SIZES =
            List.of(0, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 2, 2, 2, 2, 3, 3, 4, 6);

    /** One mixed run in this many has all features, because features break where they meet. */
    private static final int MIXED_WITH_ALL = 200;

    /**
     * Creates a plan of the default length.
     *
     * @param features names separated by commas, {@code all} or {@code none}; the seed selects a third of the features
     *     for {@code some}, and usually one to three for {@code mixed}
     * @throws IllegalArgumentException if a name is unknown
     */
    public static Plan of(long seed, String features, String bug) {
        Set<Feature> selected = EnumSet.noneOf(Feature.class);
        SeededRandom random = new SeededRandom(seed);
        for (String name : features.split(",", -1)) {
            selected.addAll(select(name, random));
        }
        if (features.equals("mixed") && selected.contains(Feature.ERASURE)) {
            // These features create most of the copies that an erasure must reach.
            Stream.of(Feature.MOVES, Feature.ARCHIVE)
                    .filter(each -> random.oneIn(2))
                    .forEach(selected::add);
        }
        return new Plan(
                seed, DEFAULT_STEPS, List.copyOf(selected), Bugs.named(bug).name(), null, null);
    }

    /**
     * Creates the plan of a scenario.
     *
     * @throws IllegalArgumentException if a name is unknown
     */
    public static Plan of(Scenario scenario, String bug) {
        Plan random = of(scenario.seed(), scenario.features(), bug);
        return new Plan(random.seed, 0, random.features, random.bug, null, scenario.name());
    }

    private static List<Feature> select(String name, SeededRandom random) {
        return switch (name) {
            case "none" -> List.of();
            case "all" -> List.of(Feature.values());
            case "some" ->
                Stream.of(Feature.values()).filter(each -> random.oneIn(3)).toList();
            case "mixed" ->
                random.oneIn(MIXED_WITH_ALL)
                        ? List.of(Feature.values())
                        : Stream.generate(() -> random.pick(List.of(Feature.values())))
                                .distinct()
                                .limit(random.pick(MIXED_SIZES))
                                .toList();
            default ->
                List.of(Stream.of(Feature.values())
                        .filter(each -> each.option().equals(name))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException(
                                "unknown feature '" + name + "'; use --features list to see the names")));
        };
    }

    public Plan withSteps(int length) {
        return new Plan(seed, length, features, bug, only, scenario);
    }

    public Plan withFeatures(List<Feature> others) {
        return new Plan(seed, steps, others, bug, only, scenario);
    }

    public Plan withOnly(List<Integer> actions) {
        return new Plan(seed, steps, features, bug, actions, scenario);
    }

    String replay() {
        String names = features.equals(List.of(Feature.values()))
                ? "all"
                : join(features.stream().map(Feature::option).toList(), "none");
        return "bin/braid simulate "
                + (scenario == null
                        ? "--seed " + seed + " --steps " + steps + " --features " + names
                        : "--scenario " + scenario)
                + (bug.equals("none") ? "" : " --bug " + bug) + (only == null ? "" : " --only " + join(only, "0"))
                + " --trace";
    }

    private static String join(List<?> items, String empty) {
        return items.isEmpty() ? empty : items.stream().map(Object::toString).collect(Collectors.joining(","));
    }
}
