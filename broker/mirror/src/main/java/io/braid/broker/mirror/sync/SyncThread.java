package io.braid.broker.mirror.sync;

import io.braid.protocol.runtime.NodeRuntime;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The thread that owns a link's {@link SyncRounds}. */
final class SyncThread implements LinkSync {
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

    private SyncThread(NodeRuntime runtime, String link, SyncRounds rounds) {
        this.rounds = rounds;
        this.thread = runtime.thread("braid-mirror-sync-" + link, this::run);
    }

    static SyncThread start(NodeRuntime runtime, String link, SyncRounds rounds) {
        SyncThread sync = new SyncThread(runtime, link, rounds);
        sync.thread.start();
        return sync;
    }

    @Override
    public CompletableFuture<List<SyncNote>> discover() {
        return request(rounds::discover);
    }

    @Override
    public CompletableFuture<List<SyncNote>> finishOffsets(Predicate<String> topics) {
        return request(() -> rounds.finishOffsets(topics));
    }

    @Override
    public SyncStatus status() {
        return rounds.status();
    }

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
