package io.braid.client.producer;

import io.braid.client.network.Failures;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.TimeoutException;

/** Fetches many topics a few thousand at a time, which bounds the memory of their futures. Owned by the event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class TopicPreparation {
    private static final int TOPICS_PER_STEP = 5_000;

    private final TopicRoutes routes;
    private final List<String> names;
    private final CompletableFuture<Void> result;
    private int requested;
    private int known;

    TopicPreparation(TopicRoutes routes, List<String> names, CompletableFuture<Void> result) {
        this.routes = routes;
        this.names = names;
        this.result = result;
    }

    void start(EventLoop eventLoop, long maxWaitNs) {
        var timeout = eventLoop.schedule(
                () -> result.completeExceptionally(new TimeoutException((names.size() - known) + " of " + names.size()
                        + " topics not known after " + maxWaitNs / 1_000_000 + " ms")),
                maxWaitNs,
                TimeUnit.NANOSECONDS);
        result.whenComplete((done, failure) -> timeout.cancel(false)); // the timer retains the names
        step();
        completeIfKnown();
    }

    private void step() {
        int end = requested + Math.min(TOPICS_PER_STEP, names.size() - requested);
        for (String name : names.subList(requested, end)) {
            routes.fetch(name).whenComplete((topic, failure) -> {
                if (failure == null) {
                    known++;
                    completeIfKnown();
                } else {
                    result.completeExceptionally(Failures.cause(failure));
                }
            });
        }
        requested = end;
        if (requested < names.size()) {
            routes.afterLookups(this::step);
        }
    }

    private void completeIfKnown() {
        if (known == names.size()) {
            result.complete(null);
        }
    }
}
