package io.braid.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.runtime.NodeRuntime;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DeadlineTimerTest {
    @Test
    void overdueDeadlinesRunWithAPause() throws InterruptedException {
        BlockingQueue<Long> runs = new LinkedBlockingQueue<>();
        try (ThreadTimer thread = new ThreadTimer(NodeRuntime.SYSTEM, "test")) {
            DeadlineTimer timer = new DeadlineTimer(thread, runs::add);
            timer.runBy(0);
            long firstMs = runs.poll(1, TimeUnit.MINUTES);

            timer.runBy(0);

            assertThat(runs.poll(1, TimeUnit.MINUTES)).isGreaterThan(firstMs + 10);
        }
    }
}
