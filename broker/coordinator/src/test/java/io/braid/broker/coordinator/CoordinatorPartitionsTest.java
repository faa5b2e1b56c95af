package io.braid.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import org.junit.jupiter.api.Test;

class CoordinatorPartitionsTest {
    @Test
    void unusedCoordinatorStartsNoTimerThread() {
        try (var partitions = new CoordinatorPartitions<>(
                "__unused",
                new ThreadTimer(NodeRuntime.SYSTEM, "unused-timer"),
                1,
                () -> ClusterImage.EMPTY,
                (topic, partition) -> null)) {
            partitions.apply(ClusterImage.EMPTY);
            assertThat(Thread.getAllStackTraces().keySet())
                    .extracting(Thread::getName)
                    .doesNotContain("unused-timer");
        }
    }
}
