package io.braid.perf.nodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.perf.nodes.Steps.StepFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class StepsTest {

    @Test
    void stepCompletesBeforeItsDurationIsReturned() throws Exception {
        Steps steps = new Steps(message -> {}, Duration.ofSeconds(10), () -> false);
        assertThat(steps.run("adding", () -> steps.progress().addAndGet(2))).isPositive();
        assertThat(steps.progress()).hasValue(2);
    }

    @Test
    void stepFailureIsUnwrapped() {
        Steps steps = new Steps(message -> {}, Duration.ofSeconds(10), () -> false);
        assertThatThrownBy(() -> steps.run("reading", () -> {
                    throw new ExecutionException(new IOException("no answer"));
                }))
                .isInstanceOf(StepFailed.class)
                .hasMessage("java.io.IOException: no answer");
    }

    @Test
    void slowStepIsInterrupted() throws Exception {
        CountDownLatch interrupted = new CountDownLatch(1);
        Steps steps = new Steps(message -> {}, Duration.ZERO, () -> false);
        assertThatThrownBy(() -> steps.run("waiting", () -> waitFor(interrupted)))
                .isInstanceOf(StepFailed.class)
                .hasMessageContaining("timed out after");
        assertThat(interrupted.await(10, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void stepIsAbortedWhenANodeExits() throws Exception {
        CountDownLatch interrupted = new CountDownLatch(1);
        Steps steps = new Steps(message -> {}, Duration.ofMinutes(10), () -> true);
        assertThatThrownBy(() -> steps.run("waiting", () -> waitFor(interrupted)))
                .isInstanceOf(StepFailed.class)
                .hasMessage("a node exited unexpectedly");
        assertThat(interrupted.await(10, TimeUnit.SECONDS)).isTrue();
    }

    private static Void waitFor(CountDownLatch interrupted) {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            interrupted.countDown();
        }
        return null;
    }
}
