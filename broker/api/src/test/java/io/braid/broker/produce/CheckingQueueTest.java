package io.braid.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CheckingQueueTest {
    private final ArrayDeque<Runnable> pool = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private final CheckingQueue queue = new CheckingQueue(Runnable::run, pool::add);

    @Test
    void requestsProceedInArrivalOrder() {
        submit("first");
        submit("second");

        assertThat(queue.idle()).isFalse();
        assertThat(pool).hasSize(1);
        runPool();

        assertThat(done).containsExactly("first", "second");
        assertThat(queue.idle()).isTrue();
    }

    @Test
    void failedCheckDoesNotBlockNextRequest() {
        queue.check(
                () -> false,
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
        queue.check(
                () -> false,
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
        queue.check(() -> true, () -> done.add("checked"), () -> done.add("second"), e -> done.add("failed"));
        pool.remove().run();
        assertThat(done).containsExactly("first", "checked", "second");
        assertThat(queue.idle()).isTrue();
    }

    @Test
    void requestThatArrivesDuringAResponseDoesNotOvertake() {
        queue.check(() -> false, () -> {}, () -> submit("third"), e -> done.add("failed"));
        submit("second");
        runPool();
        assertThat(done).containsExactly("second", "third");
    }

    @Test
    void laterRequestsWaitForARepeatedCheck() {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        Runnable again = () -> queue.checkAgain(ready, () -> {}, () -> done.add("first"), e -> done.add("failed"));
        queue.check(() -> false, () -> {}, again, e -> done.add("failed"));
        submit("second");
        runPool();
        submit("third");
        runPool();
        assertThat(done).isEmpty();

        ready.completeExceptionally(new IllegalStateException("no controller"));
        runPool();

        assertThat(done).containsExactly("first", "second", "third");
        assertThat(queue.idle()).isTrue();
    }

    private void submit(String name) {
        queue.check(() -> false, () -> {}, () -> done.add(name), e -> done.add(name + " failed"));
    }

    private void runPool() {
        Runnable next;
        while ((next = pool.poll()) != null) {
            next.run();
        }
    }
}
