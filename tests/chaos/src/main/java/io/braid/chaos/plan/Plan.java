package io.braid.chaos.plan;

import io.braid.perf.measure.Named;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/** A machine failure that a run repeats. {@link PlanExecutor} implements each one. */
public enum Plan implements Named {
    KILL("kill -9 of a node, restarted after 5 s"),
    STOP("SIGTERM to a node, restarted immediately"),
    POWER("a machine loses power without closing its connections and returns after 20 s"),
    SILENT_NODE("drops all packets to and from a node for 25 s"),
    SILENT_LINK("drops all packets between two nodes for 25 s"),
    SILENT_ONE_WAY("drops a node's outgoing packets to other nodes for 25 s"),
    SILENT_CLIENTS("drops all packets between clients and one node for 25 s"),
    SILENT_ANSWERS("a node receives client requests, but its responses are dropped for 25 s"),
    LONG_PAUSE("SIGSTOP to a node, SIGCONT after 70 s"),
    FULL_DISK("a node's disk is full for 20 s"),
    EMPTY_DIRECTORY("a node restarts with an empty disk"),
    OLD_DIRECTORY("a node restarts with a 15 s old copy of its data directory"),
    REPLACE("a node fails permanently and is replaced by a node with a new id");

    public final String description;

    Plan(String description) {
        this.description = description;
    }

    /**
     * Parses comma-separated names; {@code all} selects every plan.
     *
     * @throws IllegalArgumentException for an unknown name
     */
    public static Set<Plan> parse(String names) {
        if (names.equals("all")) {
            return EnumSet.allOf(Plan.class);
        }
        return Arrays.stream(names.split(",", -1))
                .map(name -> Named.parse("plan", name, values()))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Plan.class)));
    }
}
