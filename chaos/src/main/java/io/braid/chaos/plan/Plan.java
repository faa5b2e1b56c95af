package io.braid.chaos.plan;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** One thing that happens to machines, over and over; what that is in detail does {@link Course}. */
public enum Plan {
    KILL("kill -9 of a node, started again after 5 s"),
    STOP("SIGTERM to a node, started again at once"),
    POWER("a machine loses power without a word, and is there again after 20 s"),
    SILENT_NODE("for 25 s no packet reaches a node or comes from it"),
    SILENT_LINK("for 25 s no packet passes between two nodes"),
    SILENT_ONE_WAY("for 25 s no packet of a node reaches the others, whose packets reach it"),
    SILENT_CLIENTS("for 25 s no packet passes between clients and one node"),
    SILENT_ANSWERS("for 25 s a node hears its clients, and its answers are lost"),
    LONG_PAUSE("SIGSTOP to a node, SIGCONT after 70 s"),
    FULL_DISK("a node has no room to write for 20 s"),
    EMPTY_DIRECTORY("a node loses its disk, and comes back with an empty one"),
    OLD_DIRECTORY("a node comes back with a copy of its directory that is 15 s old"),
    REPLACE("a node is gone for good, and another with a new id takes its place");

    private final String description;

    Plan(String description) {
        this.description = description;
    }

    /** One line for people. */
    public String description() {
        return description;
    }

    /** As on the command line: {@code silent-node}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Reads names separated by commas; {@code all} is all of them.
     *
     * @throws IllegalArgumentException for an unknown name
     */
    public static Set<Plan> parse(String names) {
        if (names.equals("all")) {
            return EnumSet.allOf(Plan.class);
        }
        return Arrays.stream(names.split(",", -1))
                .map(Plan::named)
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Plan.class)));
    }

    private static Plan named(String name) {
        return Arrays.stream(values())
                .filter(plan -> plan.text().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no plan '" + name + "'; there are "
                        + Arrays.stream(values()).map(Plan::text).collect(Collectors.joining(", "))));
    }
}
