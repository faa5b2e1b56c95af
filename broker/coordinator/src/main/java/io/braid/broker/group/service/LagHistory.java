package io.braid.broker.group.service;

import io.braid.protocol.page.LagSeries;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The lag of each group over the last hour. Thread-safe. */
public final class LagHistory {
    static final int STEP_MS = 10_000;
    static final int STEPS = 360;
    /**
     * The maximum number of groups tracked, at 3 KB each. A single sample has fewer groups, but short-lived groups
     * accumulate. Beyond this limit, new groups are ignored until others age out.
     */
    static final int MAX_GROUPS = 5 * GroupStats.MAX_LAGS;

    /** A ring buffer per group: the lag of step n is at index n modulo {@link #STEPS}. */
    private final Map<String, long[]> lags = new HashMap<>(); // all fields are guarded by this

    private long last = -1;

    /**
     * Adds a sample. The lag stays unknown for steps without a sample and for groups with an incomplete measurement.
     */
    public synchronized void add(GroupStats census, long nowMs) {
        long now = nowMs / STEP_MS;
        if (now < last) {
            return; // the clock moved backward; resume when it catches up
        }
        for (long step = Math.max(last + 1, now - STEPS + 1); step <= now; step++) {
            int at = (int) (step % STEPS);
            lags.values().forEach(steps -> steps[at] = LagSeries.UNKNOWN);
        }
        last = now;
        Map<String, Long> sums = new HashMap<>();
        census.lags().forEach(lag -> sums.merge(lag.group(), lag.records(), Long::sum));
        sums.keySet().removeAll(census.unmeasured());
        lags.values().removeIf(steps -> Arrays.stream(steps).allMatch(lag -> lag == LagSeries.UNKNOWN));
        sums.forEach((group, lag) -> {
            if (lags.size() < MAX_GROUPS || lags.containsKey(group)) {
                lags.computeIfAbsent(group, fresh -> unknown())[(int) (now % STEPS)] = lag;
            }
        });
    }

    private static long[] unknown() {
        long[] steps = new long[STEPS];
        Arrays.fill(steps, LagSeries.UNKNOWN);
        return steps;
    }

    /** Returns a group's lag, starting at its first known value. */
    public synchronized LagSeries of(String group) {
        long[] steps = lags.get(group);
        if (steps == null) {
            return LagSeries.NONE;
        }
        long first = last - STEPS + 1;
        while (steps[Math.floorMod(first, STEPS)] == LagSeries.UNKNOWN) {
            first++;
        }
        List<Long> series = new ArrayList<>();
        for (long step = first; step <= last; step++) {
            series.add(steps[Math.floorMod(step, STEPS)]);
        }
        return new LagSeries(first * STEP_MS, STEP_MS, series);
    }
}
