package io.braid.broker.handler;

import io.braid.controller.Command;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Waits until this broker has all changes that were committed before the call. Callers share one empty command at a
 * time, so requests for unknown names cannot flood the controller. Thread-safe.
 */
public final class ReadBarrier {
    private static final Command EMPTY = new Command.AlterAcls(false, List.of());
    private static final long INTERVAL_MS = 20;
    private static final long TIMEOUT_MS = 5000;

    private final MetadataSource metadata;
    private CompletableFuture<Boolean> next; // guarded by this; null if nobody waits for another command
    private boolean busy; // guarded by this

    public ReadBarrier(MetadataSource metadata) {
        this.metadata = metadata;
    }

    /** Completes with false if no controller responds in time. */
    public synchronized CompletableFuture<Boolean> await() {
        if (next == null || next.isDone()) {
            next = metadata.runtime().completeOnTimeout(new CompletableFuture<>(), false, TIMEOUT_MS);
        }
        CompletableFuture<Boolean> joined = next;
        if (!busy) {
            submit();
        }
        return joined.copy();
    }

    private synchronized void submit() {
        CompletableFuture<Boolean> waiting = next;
        next = null;
        busy = waiting != null;
        if (busy) {
            var unused = metadata.submit(EMPTY).whenComplete((result, failure) -> {
                metadata.runtime().delayed(INTERVAL_MS, TimeUnit.MILLISECONDS).execute(this::submit);
                waiting.complete(failure == null && result.ok());
            });
        }
    }
}
