package io.braid.broker.archive.point;

import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/** Runs blocking transfers on temporary threads. They are never interrupted, because they may read a live log's files. */
public final class Parallel {
    /** The work for one item. */
    public interface Task<T> {
        void run(T item) throws IOException;
    }

    private Parallel() {}

    /** Returns when no task is running. After a failure, starts no further task and throws that failure. */
    public static <T> void forEach(NodeRuntime runtime, int threads, List<T> items, Task<T> task) throws IOException {
        Queue<T> left = new ConcurrentLinkedQueue<>(items);
        Runnable worker = () -> {
            try {
                for (T item; (item = left.poll()) != null; ) {
                    task.run(item);
                }
            } catch (IOException e) {
                throw new CompletionException(e);
            } finally {
                left.clear();
            }
        };
        CompletableFuture<?>[] workers = new CompletableFuture<?>[Math.min(threads, items.size())];
        Arrays.setAll(workers, i -> CompletableFuture.runAsync(worker, threads(runtime)));
        try {
            CompletableFuture.allOf(workers).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw e;
        }
    }

    /** Returns an executor that starts a thread for each task. */
    public static Executor threads(NodeRuntime runtime) {
        return work -> runtime.thread("braid-backup-transfer", work).start();
    }
}
