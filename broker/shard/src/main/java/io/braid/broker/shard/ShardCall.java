package io.braid.broker.shard;

import io.braid.broker.shard.component.ShardMessage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Work for a shard whose caller receives exactly one result. That is the caller's <em>unavailable</em> value if the shard
 * is not on this broker, if its queue is full, if the work throws, or if the shard goes offline or is closed before the
 * work has responded. In the last cases, the work may have had an effect. Thread-safe.
 *
 * @param <T> the type of the result
 */
final class ShardCall<T> {
    /** The way in which a call reaches the shard. Each keeps the order with the caller's earlier messages. */
    enum Delivery {
        /** Fails if the queue is full. */
        QUEUED,
        /** Waits if the queue is full; see {@link ShardThread#submitControl}. */
        CONTROL,
        /** Runs on the calling thread if possible, and receives no time then; see {@link ShardThread#runHere}. */
        INLINE
    }

    /** Starts on the shard thread, and responds now or later, on any thread. */
    @FunctionalInterface
    interface Work<T> {
        void start(ShardHost host, Consumer<T> respond, long nowMs);
    }

    private final T unavailable;
    private final Consumer<T> response;
    private final AtomicBoolean done = new AtomicBoolean();

    ShardCall(T unavailable, Consumer<T> response) {
        this.unavailable = unavailable;
        this.response = response;
    }

    /** Submits the work. The host is null if the shard is not open. */
    void submit(ShardHost host, Delivery delivery, Work<T> work) {
        if (host == null || !deliver(host.thread(), delivery, nowMs -> start(host, work, nowMs))) {
            fail();
        }
    }

    private static boolean deliver(ShardThread thread, Delivery delivery, ShardMessage message) {
        return switch (delivery) {
            case QUEUED -> thread.submit(message);
            case CONTROL -> thread.submitControl(message);
            case INLINE -> thread.runHere(() -> message.run(0)) || thread.submit(message);
        };
    }

    private void start(ShardHost host, Work<T> work, long nowMs) {
        if (!host.run((same, atMs) -> work.start(host, this::respond, atMs), nowMs) || host.offline()) {
            fail();
        } else if (!isDone()) {
            host.track(this);
        }
    }

    private void respond(T result) {
        if (done.compareAndSet(false, true)) {
            response.accept(result);
        }
    }

    /** Reports the shard as unavailable, unless the caller has a result. */
    void fail() {
        respond(unavailable);
    }

    boolean isDone() {
        return done.get();
    }
}
