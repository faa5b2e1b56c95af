package io.braid.broker;

import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Holds a bounded number of requests that wait for a newer metadata image, each with a timeout. Thread-safe. */
final class ImageWaiters {
    /** Beyond this number of waiting requests, a request fails immediately and the client retries. */
    static final int MAX_WAITING = 10_000;

    private record Waiter(Predicate<ClusterImage> condition, CompletableFuture<Boolean> met) {}

    private final NodeRuntime runtime;
    private final Supplier<ClusterImage> newest;
    private final Queue<Waiter> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();

    ImageWaiters(NodeRuntime runtime, Supplier<ClusterImage> newest) {
        this.runtime = runtime;
        this.newest = newest;
    }

    CompletableFuture<Boolean> await(Predicate<ClusterImage> condition, long maxMs) {
        if (condition.test(newest.get())) {
            return CompletableFuture.completedFuture(true);
        }
        if (maxMs <= 0 || count.get() >= MAX_WAITING) {
            return CompletableFuture.completedFuture(false);
        }
        Waiter waiter = new Waiter(condition, new CompletableFuture<>());
        count.incrementAndGet();
        waiting.add(waiter);
        CompletableFuture<Boolean> result = runtime.completeOnTimeout(waiter.met(), false, maxMs)
                .whenComplete((met, failure) -> {
                    waiting.remove(waiter);
                    count.decrementAndGet();
                });
        onImage(newest.get()); // an image may have arrived since the first check
        return result;
    }

    void onImage(ClusterImage image) {
        for (Waiter waiter : waiting) {
            if (waiter.condition().test(image)) {
                waiter.met().complete(true);
            }
        }
    }

    int waiting() {
        return count.get();
    }
}
