package io.braid.broker.group;

import io.braid.protocol.page.LagSeries;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** How far each group was behind in the last hour, as the censuses found it. Thread-safe. */
public final class LagHistory {
    static final int STEP_MS = 10_000;
    static final int STEPS = 360;
    /** Each takes 3 KB. A census names fewer, but others each time where groups come and go; further ones wait until some are forgotten. */
    static final int MAX_GROUPS = 5 * GroupCensus.MAX_LAGS;

    /** By group, a lag for each step; the one of step n lies at n modulo {@link #STEPS}. */
    private final Map<String, long[]> lags = new HashMap<>(); // guarded by this, and the rest too

    private long last = -1;

    /** Takes in what is known now. A step without a census stays unknown, and so does a group whose leaders did not all answer. */
    public synchronized void add(GroupCensus census, long nowMs) {
        long now = nowMs / STEP_MS;
        if (now < last) {
            return; // the clock was set back: it goes on when that time has come again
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

    /** From the first time on that something is known. */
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
