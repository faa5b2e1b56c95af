package io.braid.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests threads that wait for memory while the event loop frees it. */
class SharedAccumulatorTest {
    private static final byte[] VALUE = new byte[1000];

    private final BufferPool pool = new BufferPool(new UnpooledByteBufAllocator(false, true), 64 << 10, 4096);
    private final SharedAccumulator shared = new SharedAccumulator(new Accumulator(
            new AccumulatorSettings(
                    1 << 20, 1 << 20, 0, false, 3_600_000_000_000L, 5, Integer.MAX_VALUE, 10, 100, true),
            pool,
            bound -> 0));

    @Test
    void waitingThreadIsWokenOnlyWhenMemoryIsFreed() throws Exception {
        shared.change(accumulator -> {
            accumulator.reroute(Tables.of("t", 0, 1));
            accumulator.identity(new ProducerIdentity(42, (short) 3));
        });
        TopicState topic = shared.call(accumulator ->
                accumulator.newTopic(Tables.of("t", 0, 1).topic("t").orElseThrow()));
        while (shared.append(topic, 0, 1, null, VALUE, List.of(), null) != Accumulator.Appended.NO_MEMORY) {}
        AtomicInteger wakes = new AtomicInteger();
        CountDownLatch waits = new CountDownLatch(1);

        CompletableFuture<Accumulator.Appended> appended = new CompletableFuture<>();
        Thread sender = new Thread(() -> {
            try {
                appended.complete(shared.whenThereIsMemory(
                        accumulator -> accumulator.append(topic, 0, 1, null, VALUE, List.of(), null, System::nanoTime),
                        TimeUnit.HOURS.toNanos(1),
                        () -> {
                            wakes.incrementAndGet();
                            waits.countDown();
                        }));
            } catch (InterruptedException | RuntimeException e) {
                appended.completeExceptionally(e);
            }
        });
        sender.start();
        waits.await();
        for (int i = 0; i < 1000; i++) {
            shared.poll(System.nanoTime());
        }
        Lane lane = shared.poll(System.nanoTime()).lanes().get(0);
        List<Batch> request = shared.drain(lane, System.nanoTime());
        shared.change(accumulator -> {
            accumulator.requestDone(lane);
            request.forEach(batch -> accumulator.succeeded(batch, 0, -1, System.nanoTime()));
        });

        assertThat(appended.get(60, TimeUnit.SECONDS)).isEqualTo(Accumulator.Appended.SEND);
        assertThat(wakes).hasValue(1);
        shared.change(accumulator -> {
            accumulator.abandonAll(Outcomes.closed(), System.nanoTime());
            accumulator.close();
        });
        assertThat(pool.usedBytes()).isZero();
    }
}
