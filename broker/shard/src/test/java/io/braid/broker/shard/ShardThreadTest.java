package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.broker.shard.component.ShardMessage;
import io.braid.protocol.runtime.NodeRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the delivery of critical messages to a shard thread with a full inbox, and running tasks in place of the
 * thread.
 */
class ShardThreadTest {
    private final ShardThread thread = new ShardThread(NodeRuntime.SYSTEM, "test");
    private final AtomicInteger ran = new AtomicInteger();
    private final CountDownLatch all = new CountDownLatch(2);

    /** Fills the inbox and returns the number of messages that fit. */
    private int fill() {
        int count = 0;
        while (thread.submit(nowMs -> ran.incrementAndGet())) {
            count++;
        }
        return count;
    }

    @Test
    void controlMessageSurvivesAFullInboxAndKeepsItsOrder() {
        int earlier = fill();
        List<Integer> seen = new ArrayList<>();

        thread.submitControl(nowMs -> seen.add(ran.get()));
        thread.poll(0);
        assertThat(fill()).as("messages that could overtake it").isZero();
        while (thread.poll(0) > 0) {}

        assertThat(seen).containsExactly(earlier);
        assertThat(fill()).isEqualTo(earlier);
    }

    @Test
    void threadCanSubmitToItsOwnFullInbox() throws Exception {
        int[] filled = new int[1];
        thread.submit(nowMs -> {
            filled[0] = fill();
            thread.submitBlocking(later -> all.countDown());
        });
        thread.start();
        try {
            thread.submitBlocking(nowMs -> all.countDown());

            assertThat(all.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(filled[0]).as("messages until the inbox was full").isPositive();
        } finally {
            thread.stop();
        }
    }

    @Test
    void runsAllAcceptedMessagesBeforeStoppingAndRejectsLaterOnes() {
        AtomicBoolean full = new AtomicBoolean();
        thread.submit(nowMs -> {
            while (!full.get()) {
                Thread.onSpinWait();
            }
        });
        thread.start();
        int taken = fill();
        full.set(true);
        thread.stop();

        assertThat(ran).hasValue(taken);
        assertThat(thread.submit(nowMs -> ran.incrementAndGet())).isFalse();
    }

    @Test
    @Timeout(60)
    void inlineTaskRunsAfterSubmittedMessagesAndNeverConcurrently() {
        List<Integer> order = new ArrayList<>(); // Not thread-safe, like the state of a shard.
        thread.start();
        int count = 0;
        try {
            for (int here = 0; here < 2_000; here++) {
                int submitted = count++;
                thread.submit(nowMs -> order.add(submitted));
                int next = count++;
                while (!thread.runHere(() -> order.add(next))) {
                    LockSupport.parkNanos(10_000);
                }
            }
        } finally {
            thread.stop();
        }

        assertThat(order).isEqualTo(IntStream.range(0, count).boxed().toList());
    }

    @Test
    void theFirstFollowUpsRunInlineAndTheOthersInOrderOnTheThread() {
        Thread caller = Thread.currentThread();
        List<String> order = new ArrayList<>();
        IntFunction<ShardMessage> step =
                n -> nowMs -> order.add(n + (Thread.currentThread().equals(caller) ? " inline" : ""));
        thread.start();
        try {
            writeWhenIdle(thread, nowMs -> {
                thread.runWithFollowUps(
                        first -> {
                            CompletableFuture.runAsync(() -> thread.submit(step.apply(4)))
                                    .join();
                            IntStream.rangeClosed(1, 3).mapToObj(step).forEach(thread::submit);
                        },
                        nowMs);
                return thread.submit(step.apply(5));
            });
        } finally {
            thread.stop();
        }

        assertThat(order).containsExactly("1 inline", "2 inline", "3", "4", "5");
    }

    @Test
    void handoffsOfAnInlineWriteShareOneTaskAfterIt() {
        List<Runnable> tasks = new ArrayList<>();
        List<Integer> ran = new ArrayList<>();
        Executor executor = tasks::add;
        thread.start();
        try {
            writeWhenIdle(thread, nowMs -> {
                thread.handOff(executor, () -> ran.add(1));
                thread.handOff(executor, () -> ran.add(2));
                ran.add(tasks.size());
                return true;
            });
        } finally {
            thread.stop();
        }

        assertThat(tasks).hasSize(1);
        tasks.get(0).run();
        assertThat(ran).containsExactly(0, 1, 2);
    }

    private static void writeWhenIdle(ShardThread idle, LongPredicate write) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(60))
                .until(() -> idle.writeHere(write));
    }

    @Test
    void slowInlineWriteLeavesTheNextWritesToTheThread() {
        AtomicLong clock = new AtomicLong();
        ShardThread slow = new ShardThread(TestClocks.steady(clock::get), "slow");
        slow.start();
        try {
            writeWhenIdle(slow, nowMs -> clock.addAndGet(ShardThread.SLOW_WRITE_MS) > 0);
            clock.set(ShardThread.SLOW_WRITE_MS * ShardThread.SLOW_WRITE_BACKOFF - 1);
            assertThat(slow.writeHere(nowMs -> true)).isFalse();
            clock.incrementAndGet();
            writeWhenIdle(slow, nowMs -> true);
        } finally {
            slow.stop();
        }
    }

    @Test
    void inlineWriteCanSubmitToTheFullInbox() throws Exception {
        thread.start();
        try {
            writeWhenIdle(thread, nowMs -> {
                fill();
                thread.submitBlocking(later -> all.countDown());
                thread.submitBlocking(later -> all.countDown());
                return true;
            });
            assertThat(all.await(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            thread.stop();
        }
    }

    @Test
    void failedInlineWriteEndsTheThread() throws Exception {
        CompletableFuture<Throwable> died = new CompletableFuture<>();
        thread.submit(nowMs -> Thread.currentThread().setUncaughtExceptionHandler((ended, e) -> died.complete(e)));
        thread.start();
        writeWhenIdle(thread, nowMs -> {
            throw new IllegalStateException("half applied");
        });
        assertThat(thread.writeHere(nowMs -> true)).isFalse();
        assertThat(died.get(60, TimeUnit.SECONDS)).hasRootCauseMessage("half applied");
    }

    @Test
    @Timeout(60)
    void noTaskRunsInlineBeforeStartWithinAnotherTaskOrAfterStop() {
        assertThat(thread.runHere(ran::incrementAndGet)).isFalse();
        thread.start();
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(60))
                .until(() -> thread.runHere(() -> thread.runHere(ran::incrementAndGet)));
        thread.stop();

        assertThat(thread.runHere(ran::incrementAndGet)).isFalse();
        assertThat(ran).hasValue(0);
    }
}
