package io.braid.chaos.fault;

import io.braid.perf.measure.Named;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/** A kind of fault. Each fault ends by itself or is healed after its duration. */
public enum Fault implements Named {
    KILL(8, 200, 9_000, "kill -9 of a node, then a delayed restart"),
    KILL_CONTROLLER(6, 200, 6_000, "kill -9 of the active controller's node"),
    KILL_ALL(2, 200, 4_000, "kill -9 of all nodes"),
    RESTART(5, 0, 3_000, "SIGTERM to a node, then a delayed restart"),
    PAUSE(8, 200, 12_000, "SIGSTOP to a node, then a delayed SIGCONT"),
    CUT(6, 500, 12_000, "blocks traffic between two nodes in both directions"),
    ISOLATE(6, 500, 12_000, "blocks traffic between a node and all other nodes"),
    ONE_WAY(5, 500, 12_000, "blocks traffic between two nodes in one direction"),
    DELAY(3, 1_000, 10_000, "adds 20 to 400 ms of latency between two nodes"),
    DROP(4, 0, 1, "closes all connections between two nodes"),
    ELECT(4, 0, 1, "triggers a preferred leader election"),
    MOVE(4, 1_000, 8_000, "reassigns the replicas of a shard"),
    DISK(2, 2_000, 8_000, "fills the last node's disk"),
    WIPE(2, 0, 2_000, "restarts a node with an empty disk and replaces its controller"),
    CLOCK(0, 0, 0, "the wall clock of a node jumps forward or back, every few seconds and alongside the other faults"),
    STORE(0, 500, 10_000, "makes the object store unavailable, alongside the other faults"),
    REASSIGN(0, 0, 0, "moves a partition to another shard, every few seconds and alongside the other faults");

    final int weight;
    final int minDurationMs;
    final int maxDurationMs;
    public final String description;

    Fault(int weight, int minDurationMs, int maxDurationMs, String description) {
        this.weight = weight;
        this.minDurationMs = minDurationMs;
        this.maxDurationMs = maxDurationMs;
        this.description = description;
    }

    /** Whether the fault requires a network that can be cut. */
    public boolean isNetworkFault() {
        return this == CUT || this == ISOLATE || this == ONE_WAY || this == DELAY || this == DROP;
    }

    /** Whether the fault applies to any cluster of Kafka-compatible processes. */
    public boolean isProcessFault() {
        return EnumSet.of(KILL, KILL_CONTROLLER, KILL_ALL, RESTART, PAUSE, ELECT)
                .contains(this);
    }

    /** Whether the fault has a separate schedule, so that it does not change a seed's other faults. */
    boolean isConcurrent() {
        return this == CLOCK || this == STORE || this == REASSIGN;
    }

    /** Whether the fault must run alone, because no system could avoid data loss if another overlapped it. */
    boolean isExclusive() {
        return this == WIPE || this == DISK;
    }

    /**
     * Parses comma-separated names. {@code all} selects every fault, and a leading minus excludes one.
     *
     * @throws IllegalArgumentException for an unknown name
     */
    public static Set<Fault> parse(String names) {
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        String[] each = names.split(",", -1);
        if (each[0].startsWith("-")) {
            faults = EnumSet.allOf(Fault.class);
        }
        for (String name : each) {
            if (name.equals("all")) {
                faults = EnumSet.allOf(Fault.class);
            } else if (name.startsWith("-")) {
                faults.remove(Named.parse("fault", name.substring(1), values()));
            } else if (!name.equals("none")) {
                faults.add(Named.parse("fault", name, values()));
            }
        }
        return faults;
    }

    /** The inverse of {@link #parse}. */
    public static String text(Set<Fault> faults) {
        if (faults.isEmpty()) {
            return "none";
        }
        return EnumSet.copyOf(faults).equals(EnumSet.allOf(Fault.class))
                ? "all"
                : faults.stream().sorted().map(Fault::text).collect(Collectors.joining(","));
    }
}
