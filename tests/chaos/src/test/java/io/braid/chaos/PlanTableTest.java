package io.braid.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.chaos.check.Anomaly;
import io.braid.chaos.plan.Plan;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PlanTableTest {
    private final PlanTable table = new PlanTable();

    @Test
    void showsBrokersSideBySide() {
        table.add(new PlanTable.Run(Plan.SILENT_NODE, "kafka", 1, 12_340, 4_000, Map.of()));
        table.add(new PlanTable.Run(Plan.SILENT_NODE, "braid", 2, 4_040, 1_500, Map.of()));
        table.add(new PlanTable.Run(Plan.KILL, "braid", 1, 700, 2_000, Map.of()));

        assertThat(table.toString().lines().skip(2))
                .containsExactly(
                        "| kill | 0.7 s | - | 2.0 s | - |  |", "| silent-node | 4.0 s | 12.3 s | 1.5 s | 4.0 s |  |");
        assertThat(table.valid("braid")).isTrue();
    }

    @Test
    void attributesAnomaliesToTheirBroker() {
        table.add(new PlanTable.Run(Plan.FULL_DISK, "braid", 1, 100, 100, Map.of()));
        table.add(new PlanTable.Run(Plan.FULL_DISK, "kafka", 1, 100, 100, Map.of(Anomaly.NODE_DIED, 2L)));

        assertThat(table.toString()).endsWith("| kafka: 2 node-died |");
        assertThat(table.valid("braid")).isTrue();
        assertThat(table.valid("kafka")).isFalse();
    }

    @Test
    void unsupportedPlanHasNoMeasurements() {
        table.add(new PlanTable.Run(Plan.FULL_DISK, "kafka", 0, 100, 100, Map.of()));

        assertThat(table.toString()).endsWith("| full-disk | - | - | - | - |  |");
    }
}
