package io.braid.chaos.fault;

import java.util.Locale;

/**
 * One fault in a schedule.
 *
 * @param atMs the start time, relative to the start of the load
 * @param durationMs the time until the fault is healed
 * @param node the target node; ignored if the fault selects its own target
 * @param other the second node of a network fault, different from {@code node}
 * @param chance a random number for any other choice that the fault makes
 */
public record Step(long atMs, long durationMs, Fault fault, int node, int other, int chance) {
    long endMs() {
        return atMs + durationMs;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%7.1f s  %-16s node %d%s for %.1f s",
                atMs / 1000.0,
                fault.text(),
                node,
                fault.isNetworkFault() && fault != Fault.ISOLATE ? " and " + other : "",
                durationMs / 1000.0);
    }
}
