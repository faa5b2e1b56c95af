package io.braid.log.disk;

import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Runs file operations for a thread that may be interrupted, such as the one that starts and stops a node.
 *
 * <p>Interrupting a thread that uses a {@code FileChannel} closes the channel for all threads, which looks like a disk
 * failure. The work therefore runs on a separate thread. The caller waits for it, and its interrupt status is restored
 * afterward.
 */
public final class Uninterrupted {

    private Uninterrupted() {}

    /** Work that finishes without being interrupted. */
    @FunctionalInterface
    public interface Work<T, E extends Exception> {
        T call() throws E, IOException;
    }

    /** Returns the result of the work, or throws its exception. Preserves the caller's interrupt status. */
    @SuppressWarnings("unchecked") // the work throws no other checked exception
    public static <T, E extends Exception> T call(NodeRuntime runtime, Work<T, E> work) throws E, IOException {
        FutureTask<T> task = new FutureTask<>(work::call);
        Thread thread = runtime.thread("braid-uninterrupted", task);
        thread.setDaemon(Thread.currentThread().isDaemon()); // inherited by the threads that libraries start
        thread.start();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw (E) e.getCause();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
