package io.braid.perf.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DriverTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final Driver driver = new Driver();

    @Test
    void failureOfATaskEndsTheWait() {
        IOException failure = new IOException("broken");
        driver.start("reader", () -> {
            throw failure;
        });

        assertThatThrownBy(() -> driver.awaitNone("records are missing", LONG, 1, () -> 1))
                .hasMessageStartingWith("reader failed")
                .hasCause(failure);
        assertThatThrownBy(driver::finish).hasCause(failure);
    }

    @Test
    void closeEndsRepeatedAndPausedTasks() {
        driver.repeat("writer", number -> Thread.onSpinWait()).every("sampler", LONG.toMillis(), () -> {});

        driver.close();

        assertThat(driver.isDone()).isTrue();
    }

    @Test
    void onlyAWaitWithoutProgressTimesOut() {
        AtomicLong missing = new AtomicLong(5);

        assertThat(driver.awaitNone("records are missing", Duration.ZERO, 1, missing::decrementAndGet))
                .isZero();
        assertThatThrownBy(() -> driver.awaitNone("records are missing", Duration.ZERO, 1, () -> 3))
                .hasMessageStartingWith("3 records are missing");
    }
}
