package io.braid.protocol.runtime;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/** Waits for threads to end. An interrupt of the caller ends the wait, and stays set. */
public final class Shutdown {
    private Shutdown() {}

    /** Waits for a thread that was told to stop. A timeout of 0 waits forever. */
    public static void join(Thread thread, long timeoutMs) {
        try {
            thread.join(timeoutMs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Shuts a pool down without interrupting its tasks, and waits for them. Returns false after a timeout. */
    public static boolean drain(ExecutorService pool, long timeoutSeconds) {
        pool.shutdown();
        try {
            return pool.awaitTermination(timeoutSeconds, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
