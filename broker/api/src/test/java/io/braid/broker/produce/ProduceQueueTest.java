package io.braid.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class ProduceQueueTest {
    private final ArrayDeque<Runnable> pool = new ArrayDeque<>();
    private final ArrayDeque<Runnable> waits = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private final ProduceQueue queue = new ProduceQueue(Runnable::run);

    @Test
    void requestsProceedInArrivalOrder() {
        submit("first");
        submit("second");

        assertThat(queue.isBusy()).isTrue();
        assertThat(pool).hasSize(1);
        runPool();

        assertThat(done).containsExactly("first", "second");
        assertThat(queue.isBusy()).isFalse();
    }

    @Test
    void failedCheckDoesNotBlockNextRequest() {
        queue.runOnPool(
                pool::add,
                () -> {
                    throw new IllegalStateException("broken");
                },
                () -> done.add("never"),
                e -> done.add("failed"));
        submit("second");
        runPool();

        assertThat(done).containsExactly("failed", "second");
    }

    @Test
    void stackOverflowFailsOnlyItsRequest() {
        queue.runOnPool(
                pool::add,
                () -> {
                    throw new StackOverflowError();
                },
                () -> done.add("never"),
                e -> done.add("failed"));
        submit("second");
        runPool();

        assertThat(done).containsExactly("failed", "second");
    }

    @Test
    void quickRequestsLeaveThePoolOnceItIsTheirTurn() {
        submit("first");
        queue.add(() -> done.add("second"));
        pool.remove().run();
        assertThat(done).containsExactly("first", "second");
        assertThat(queue.isBusy()).isFalse();
    }

    @Test
    void requestThatArrivesDuringAResponseDoesNotOvertake() {
        queue.runOnPool(pool::add, () -> {}, () -> submit("third"), e -> done.add("failed"));
        submit("second");
        runPool();
        assertThat(done).containsExactly("second", "third");
    }

    @Test
    void laterRequestsWaitForARepeatedCheck() {
        Runnable again = () -> waits.add(queue.pause(() -> check("first")));
        queue.runOnPool(pool::add, () -> {}, again, e -> done.add("failed"));
        submit("second");
        runPool();
        submit("third");
        runPool();
        assertThat(done).isEmpty();

        waits.remove().run();
        runPool();

        assertThat(done).containsExactly("first", "second", "third");
        assertThat(queue.isBusy()).isFalse();
    }

    @Test
    void requestsKeepTheirOrderAcrossSeveralWaits() {
        waits.add(queue.pause(() -> done.add("first")));
        queue.add(() -> waits.add(queue.pause(() -> done.add("second"))));
        queue.add(() -> done.add("third"));
        assertThat(done).isEmpty();

        waits.remove().run();
        assertThat(done).containsExactly("first");

        waits.remove().run();
        assertThat(done).containsExactly("first", "second", "third");
        assertThat(queue.isBusy()).isFalse();
    }

    @Test
    void fullPoolFailsOnlyItsRequest() {
        Executor full = task -> {
            throw new RejectedExecutionException();
        };
        queue.runOnPool(full, () -> {}, () -> done.add("never"), e -> done.add("failed"));
        submit("second");
        runPool();

        assertThat(done).containsExactly("failed", "second");
    }

    private void submit(String name) {
        if (queue.isBusy()) {
            queue.add(() -> check(name));
        } else {
            check(name);
        }
    }

    private void check(String name) {
        queue.runOnPool(pool::add, () -> {}, () -> done.add(name), e -> done.add(name + " failed"));
    }

    private void runPool() {
        Runnable next;
        while ((next = pool.poll()) != null) {
            next.run();
        }
    }
}
