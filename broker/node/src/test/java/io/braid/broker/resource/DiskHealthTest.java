package io.braid.broker.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.quorum.message.BrokerHeartbeatRequest.DiskState;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DiskHealthTest {
    private final DiskHealth health = new DiskHealth();

    private DiskState check(int times, boolean late) {
        for (int i = 1; i < times; i++) {
            health.onCheck(late);
        }
        return health.onCheck(late);
    }

    private int checksToRecover() {
        assertThat(check(5, true)).isEqualTo(DiskState.SLOW);
        int checks = 1;
        while (health.onCheck(false) != DiskState.HEALTHY) {
            checks++;
        }
        return checks;
    }

    @Test
    void shortStallIsNotSlow() {
        assertThat(check(4, true)).isEqualTo(DiskState.UNSTEADY);
        assertThat(health.isImpaired()).isFalse();
        assertThat(check(10, false)).isEqualTo(DiskState.HEALTHY);
    }

    @Test
    void repeatedStallsAreSlow() {
        check(3, true);
        check(3, false);
        assertThat(check(2, true)).isEqualTo(DiskState.SLOW);
    }

    @Test
    void relapsesLengthenTheRecoveryUntilTheDiskStaysHealthy() {
        assertThat(IntStream.range(0, 7).map(i -> checksToRecover())).containsExactly(30, 60, 120, 240, 480, 960, 960);
        check(960, false);
        assertThat(checksToRecover()).isEqualTo(30);
    }
}
