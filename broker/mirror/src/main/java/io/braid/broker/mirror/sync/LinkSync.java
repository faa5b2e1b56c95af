package io.braid.broker.mirror.sync;

import io.braid.protocol.runtime.NodeRuntime;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The synchronization of one link on its driver. It runs rounds on a dedicated thread, follows changes to the link in
 * the metadata, and idles while the link is paused. Thread-safe and non-blocking. Futures complete on that thread, and
 * fail with a {@link SyncException} if the source or a coordinator is unavailable; the call can then be repeated.
 */
public final class LinkSync implements AutoCloseable {
    /** The driver has at most one request in flight per promotion. */
    private static final int MAX_REQUESTS = 1_024;

    private record Request<T>(Supplier<T> work, CompletableFuture<T> result) {
        void run(SyncRounds rounds) {
            try {
                if (!result.isDone()) {
                    result.complete(work.get());
                }
            } catch (RuntimeException e) {
                result.completeExceptionally(rounds.explained(e));
            }
        }
    }

    private final SyncRounds rounds;
    private final Thread thread;
    private final BlockingQueue<Request<?>> requests = new LinkedBlockingQueue<>(MAX_REQUESTS);
    private volatile boolean closed;

    private LinkSync(NodeRuntime runtime, String link, SyncRounds rounds) {
        this.rounds = rounds;
        this.thread = runtime.thread("braid-mirror-sync-" + link, this::run);
    }

    static LinkSync start(NodeRuntime runtime, String link, SyncRounds rounds) {
        LinkSync sync = new LinkSync(runtime, link, rounds);
        sync.thread.start();
        return sync;
    }

    /**
     * Reads the source's topics once more, after this call, and copies new topics, partitions and settings, and then
     * schemas, ACLs and quotas. Call it before a promotion checks the lag.
     *
     * @return the gaps among all topics of the link; a gap of a schema or without a subject may concern any topic
     */
    public CompletableFuture<List<SyncNote>> discover() {
        return request(rounds::discover);
    }

    /**
     * Copies the group offsets of topics for the last time, from all groups, waiting for offsets that a transaction at
     * the source may still change. Call it once the topics have stopped copying and before they become writable.
     *
     * @param topics selects topics by name; only topics that the link mirrors are affected
     * @return the groups whose offsets were not copied, such as groups with local members; bounded
     */
    public CompletableFuture<List<SyncNote>> finishOffsets(Predicate<String> topics) {
        return request(() -> rounds.finishOffsets(topics));
    }

    /** Returns the outcome of the latest rounds. */
    public SyncStatus status() {
        return rounds.status();
    }

    /** Stops the thread without waiting for it, and fails the pending futures. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        failRequests();
    }

    private <T> CompletableFuture<T> request(Supplier<T> work) {
        Request<T> request = new Request<>(work, new CompletableFuture<>());
        if (!requests.offer(request)) {
            request.result().completeExceptionally(new SyncException("the link has too many pending requests"));
        } else if (closed) {
            failRequests();
        }
        return request.result();
    }

    private void run() {
        try {
            while (!closed) {
                // One periodic round runs between two requests, so that neither starves the other.
                Request<?> request = requests.poll(rounds.poll(), TimeUnit.MILLISECONDS);
                if (request != null) {
                    request.run(rounds);
                }
            }
        } catch (InterruptedException e) {
            // Only close() interrupts this thread.
        } finally {
            closed = true;
            failRequests();
            Thread.interrupted();
            rounds.close();
        }
    }

    private void failRequests() {
        for (Request<?> request = requests.poll(); request != null; request = requests.poll()) {
            request.result().completeExceptionally(new SyncException("this broker no longer drives the link"));
        }
    }
}
