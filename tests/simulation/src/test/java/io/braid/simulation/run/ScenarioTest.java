package io.braid.simulation.run;

import static io.braid.simulation.run.SharedSimulator.SIMULATOR;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.simulation.Outcome;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ScenarioTest {
    static Stream<String> names() {
        return Scenarios.ALL.stream().map(Scenario::name);
    }

    @ParameterizedTest
    @MethodSource("names")
    void scenarioPassesAndFailsWithoutItsFix(String name) {
        Scenario scenario = Scenarios.named(name);

        Outcome fixed = SIMULATOR.run(Plan.of(scenario, "none"));
        Outcome reverted = SIMULATOR.run(Plan.of(scenario, scenario.regression().name()));

        assertThat(fixed.violation()).as(fixed.describe()).isNull();
        assertThat(reverted.violation()).as(reverted.describe()).isNotNull();
        System.out.println(name + ": " + reverted.violation().getMessage());
        // An outdated probe fails before the run starts, which proves nothing.
        assertThat(reverted.simulatedMs()).as(reverted.describe()).isPositive();
    }
}
