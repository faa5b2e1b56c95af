package io.braid.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.StateMemory.Kind;
import io.braid.broker.config.NodeConfig;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateMemoryTest {

    @ParameterizedTest
    @CsvSource({
        // Columns: metadata, fetch sessions, partitions, and the partitions' limit, with a heap of 1,000 bytes.
        "0, 0, 0, 500",
        "200, 0, 499, 500",
        "400, 0, 0, 300",
        "400, 100, 600, 200",
        "400, 350, 0, 50"
    })
    void budgetShrinksToWhatTheOthersLeave(long metadata, long sessions, long partitions, long limit) throws Exception {
        StateMemory memory = new StateMemory(NodeConfig.parse(Map.of()).values(), 1_000);
        memory.report(Kind.METADATA, metadata);
        memory.report(Kind.FETCH_SESSIONS, sessions);
        memory.report(Kind.PARTITIONS, partitions);

        assertThat(memory.limit(Kind.PARTITIONS)).isEqualTo(limit);
    }
}
