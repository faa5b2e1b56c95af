package io.braid.protocol.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConcurrencyLimiterTest {
    @Test
    void longQueueOfImmediateTasksRunsInOrderAfterAFailure() {
        ConcurrencyLimiter limiter = new ConcurrencyLimiter(1);
        CompletableFuture<Void> first = new CompletableFuture<>();
        CompletableFuture<Throwable> failure = limiter.submit(() -> first).handle((any, thrown) -> thrown);
        AtomicInteger started = new AtomicInteger();
        List<CompletableFuture<Boolean>> inOrder = IntStream.range(0, 50_000)
                .mapToObj(i -> limiter.submit(() -> CompletableFuture.completedFuture(started.getAndIncrement() == i)))
                .toList();
        assertThat(started).hasValue(0);
        first.completeExceptionally(new IOException());
        assertThat(failure.join()).isInstanceOf(IOException.class);
        assertThat(inOrder.stream().allMatch(result -> result.getNow(false))).isTrue();
    }
}
