package io.braid.broker.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.keys.KeyReadException;
import io.braid.protocol.keys.ReadKeysResponse;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class KeyIndexStateTest {
    private static ReadKeysResponse ready(int broker) {
        return new ReadKeysResponse(
                Errors.NONE, "", -1, 0, broker, Uuid.ONE_UUID, 0, 2, 0, 0, List.of(1, 2), List.of());
    }

    private static ReadKeysResponse building(int percent) {
        return new ReadKeysResponse(KeyReadException.NOT_READY, "", percent, 0);
    }

    @Test
    void indexIsReadyOnlyIfEveryLeaderSaysSo() {
        assertThat(KeyIndexState.of(List.of(ready(1), ready(2))).isReady()).isTrue();
        assertThat(KeyIndexState.of(List.of(ready(1), ready(3)))).isEqualTo(KeyIndexState.UNKNOWN);
        assertThat(KeyIndexState.of(List.of())).isEqualTo(KeyIndexState.UNKNOWN);
    }

    @Test
    void slowestLeaderDeterminesTheProgress() {
        assertThat(KeyIndexState.of(List.of(building(70), ready(1), building(20)))
                        .fields())
                .isEqualTo(Map.of("state", "building", "percent", 20));
    }
}
