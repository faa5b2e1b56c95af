package io.braid.log.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The in-sync replicas that a write requires. A setting of -1 is the default. */
class DurabilityTest {
    @ParameterizedTest
    @CsvSource({
        "-1, 1, 1, 1",
        "-1, 2, 1, 1",
        "-1, 3, 2, 2",
        "-1, 5, 2, 2",
        "1, 3, 1, 2",
        "1, 2, 1, 1",
        "3, 3, 3, 3",
        "3, 2, 2, 2"
    })
    void requirementDependsOnTheReplicas(int setting, int replicas, int ofRecords, int ofState) {
        assertThat(Durability.replicated(setting).inSyncOf(replicas)).isEqualTo(ofRecords);
        assertThat(Durability.replicated(setting).atLeastDefault().inSyncOf(replicas))
                .isEqualTo(ofState);
    }

    @ParameterizedTest
    @CsvSource({"-1, 0, -1", "-1, 1, -1", "-1, 2, 2", "-1, 3, 3", "1, 2, 2"})
    void stricterConditionsWin(int one, int other, int stricter) {
        assertThat(new Durability(one, 1).and(new Durability(other, 5))).isEqualTo(new Durability(stricter, 1));
        assertThat(new Durability(other, 5).and(new Durability(one, 1))).isEqualTo(new Durability(stricter, 1));
    }
}
