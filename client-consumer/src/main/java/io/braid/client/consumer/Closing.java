package io.braid.client.consumer;

import io.braid.client.consumer.group.GroupMember;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a consumer: stops the handlers, commits the consumed positions, leaves the group, and then releases all
 * resources regardless of the outcome. Owned by the closing thread, which runs the application's tasks while it waits.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
record Closing(ConsumerParts parts, Optional<PushDelivery<?, ?>> handlers, Selection selection) {
    private static final Logger log = LoggerFactory.getLogger(Closing.class);
    private static final long END_MS = 5_000;
    private static final long RECHECK_NS = 100_000_000;

    /**
     * Returns whether all steps finished in time. The caller must then call {@link #end}, even if this method throws.
     */
    boolean finish(long endNs) throws InterruptedException {
        parts.shared.signal();
        boolean inTime = handlers.isEmpty() || handlers.get().stop(Math.max(1, endNs - System.nanoTime()));
        parts.rebalances.checkIdle();
        if (parts.member.isEmpty()) {
            return inTime;
        }
        if (parts.autoCommit.enabled()) {
            inTime &= reached(parts.commits.commitRead(null), endNs);
        }
        inTime &= reached(parts.commits.scanned.finishStarts(), endNs);
        if (selection.subscribed()) {
            inTime &= reached(leave(), endNs);
        }
        return inTime;
    }

    private CompletableFuture<Void> leave() {
        CompletableFuture<Void> left = new CompletableFuture<>();
        parts.cluster
                .eventLoop()
                .execute(() -> parts.member.orElseThrow().leave().whenComplete((done, failure) -> {
                    left.complete(null);
                    parts.shared.signal();
                }));
        return left;
    }

    /** Waits for a future while running the application's tasks. Returns whether it succeeded in time. */
    private boolean reached(CompletableFuture<Void> future, long endNs) throws InterruptedException {
        CompletableFuture<Void> signaled = future.whenComplete((done, failure) -> parts.shared.signal());
        while (!signaled.isDone() && endNs - System.nanoTime() > 0) {
            long seen = parts.shared.signals();
            parts.rebalances.checkIdle();
            try {
                parts.tasks.run();
            } catch (RuntimeException e) {
                log.warn("a rebalance listener failed", e);
            }
            if (!signaled.isDone()) {
                parts.shared.await(seen, Math.min(endNs - System.nanoTime(), RECHECK_NS));
            }
        }
        return signaled.isDone() && !signaled.isCompletedExceptionally();
    }

    /** Releases all resources. */
    void end() {
        handlers.ifPresent(PushDelivery::end);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        parts.cluster.eventLoop().execute(() -> {
            // Closes the member's own connections if it did not leave in time.
            parts.member.ifPresent(GroupMember::abandon);
            parts.loop.close();
            ended.complete(null);
        });
        try {
            ended.get(END_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            log.warn("event loop did not finish closing the consumer", e);
        }
        parts.cluster.close();
        parts.metrics.close();
    }
}
