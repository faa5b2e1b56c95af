package io.braid.protocol.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NodeRuntimeTest {
    private static final NodeRuntime SYSTEM = NodeRuntime.SYSTEM;

    private final ScheduledThreadPoolExecutor timers = SYSTEM.scheduler("timers");
    private final ThreadGroup group = new ThreadGroup("node");
    private final NodeRuntime runtime = new NodeRuntime(
            SYSTEM.clock(),
            SYSTEM.random(),
            SYSTEM.fastRandom(),
            timers,
            task -> new Thread(group, task),
            task -> new Thread(group, task),
            SYSTEM.transport());

    @AfterEach
    void stopTimers() {
        timers.shutdown();
    }

    @Test
    void timeoutsCompleteTheGivenFuture() {
        CompletableFuture<String> failing = new CompletableFuture<>();
        assertThat(runtime.orTimeout(failing, 1)).isSameAs(failing);
        assertThatThrownBy(failing::get).hasCauseInstanceOf(TimeoutException.class);
        assertThat(runtime.completeOnTimeout(new CompletableFuture<String>(), "late", 1)
                        .join())
                .isEqualTo("late");
    }

    @Test
    void completionReleasesTheTimer() {
        CompletableFuture<String> future = runtime.orTimeout(new CompletableFuture<>(), Duration.ofDays(1));
        assertThat(timers.getQueue()).hasSize(1);
        future.complete("done");
        assertThat(timers.getQueue()).isEmpty();
    }

    @Test
    void poolsUseNumberedDaemonsFromTheFactory() throws Exception {
        ExecutorService pool = runtime.pool("worker-%d", 1);
        try {
            Thread thread = pool.submit(Thread::currentThread).get();
            assertThat(thread.getName()).isEqualTo("worker-0");
            assertThat(thread.isDaemon()).isTrue();
            assertThat(group.parentOf(thread.getThreadGroup())).isTrue();
        } finally {
            pool.shutdown();
        }
    }

    @Test
    void eventLoopsCarryTheirRuntime() throws Exception {
        EventLoopGroup loops = runtime.eventLoops("loop", 1);
        try {
            assertThat(NodeRuntime.of(loops)).isSameAs(runtime);
            assertThat(NodeRuntime.of(loops.next())).isSameAs(runtime);
            assertThat(group.parentOf(loops.submit(Thread::currentThread).get().getThreadGroup()))
                    .isTrue();
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
        }
    }
}
