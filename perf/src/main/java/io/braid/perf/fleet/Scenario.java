package io.braid.perf.fleet;

import io.braid.perf.measure.Named;
import java.util.ArrayList;
import java.util.List;

/** The scenarios of {@code braid perf fleet}. */
enum Scenario implements Named {
    PARTITIONS,
    PRODUCERS,
    GROUPS,
    TOPICS,
    APPEND,
    RETENTION,
    COMPACTION,
    SOAK,
    FAILOVER,
    IDLE,
    RESTART,
    VERIFY;

    /** Returns the name on the command line and in result lines. */
    @Override
    public String toString() {
        return text();
    }

    /**
     * Splits scenarios into one list per cluster. The first scenario of each list fills the cluster; it is
     * {@code partitions} if the user named none.
     */
    static List<List<Scenario>> byCluster(List<Scenario> scenarios) {
        List<List<Scenario>> clusters = new ArrayList<>();
        List<Scenario> current = null;
        for (Scenario scenario : scenarios) {
            if (current == null || !scenario.canFollow(current.get(0))) {
                current = new ArrayList<>(scenario.fills() ? List.of() : List.of(PARTITIONS));
                clusters.add(current);
            }
            current.add(scenario);
        }
        return clusters;
    }

    /** Returns whether the scenario starts and fills a new cluster. */
    boolean fills() {
        return !canFollow(PARTITIONS);
    }

    private boolean canFollow(Scenario first) {
        return switch (this) {
            case IDLE, RESTART, VERIFY -> first != FAILOVER;
            case APPEND -> first == PARTITIONS || first == TOPICS;
            default -> false;
        };
    }
}
