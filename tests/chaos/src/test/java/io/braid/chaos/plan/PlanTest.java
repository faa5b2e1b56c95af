package io.braid.chaos.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class PlanTest {

    @Test
    void plansAreParsedByName() {
        assertThat(Plan.parse("replace,silent-node")).containsExactly(Plan.SILENT_NODE, Plan.REPLACE);
        assertThat(Plan.parse("all")).containsExactly(Plan.values());
    }

    @Test
    void unknownPlanIsRejectedWithTheValidNames() {
        assertThatThrownBy(() -> Plan.parse("kill,flood"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("flood")
                .hasMessageContaining("silent-clients");
    }
}
