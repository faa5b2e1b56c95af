package io.braid.perf.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FailoverRunTest {

    @Test
    void victimsAreConsecutiveNodes() {
        assertThat(FailoverRun.victims(2, 3, 1)).isEqualTo(List.of(2));
        assertThat(FailoverRun.victims(3, 3, 2)).isEqualTo(List.of(3, 1));
    }
}
