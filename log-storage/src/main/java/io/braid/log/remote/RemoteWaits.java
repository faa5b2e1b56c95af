package io.braid.log.remote;

import io.braid.log.disk.IoSupplier;
import io.braid.log.disk.SegmentDeletedException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A thread's permission to wait for the object store. Without it, a read of archived bytes that are not on the local
 * disk throws {@link NotCachedException}, so that a slow store cannot hold up the threads that serve recent data.
 */
public final class RemoteWaits implements AutoCloseable {
    private static final ThreadLocal<RemoteWaits> CURRENT = new ThreadLocal<>();
    private static final long CHECK_INTERVAL_MS = 10;

    private final RemoteWaits outer = CURRENT.get();
    private final BooleanSupplier canceled;

    private RemoteWaits(BooleanSupplier canceled) {
        this.canceled = canceled;
    }

    /** Lets the current thread wait until it closes the result. A canceled wait throws {@link SegmentDeletedException}. */
    public static RemoteWaits allow(BooleanSupplier canceled) {
        RemoteWaits waits = new RemoteWaits(canceled);
        CURRENT.set(waits);
        return waits;
    }

    /** Like {@link #allow}, for one operation. */
    public static <T> T during(BooleanSupplier canceled, IoSupplier<T> operation) throws IOException {
        RemoteWaits waits = allow(canceled);
        try (waits) {
            return operation.get();
        }
    }

    static boolean isAllowed() {
        return CURRENT.get() != null;
    }

    /** Waits for a request if the thread may, and otherwise throws {@link NotCachedException}. */
    public static void await(CompletableFuture<Void> request) throws IOException {
        RemoteWaits waits = CURRENT.get();
        if (waits == null && !request.isDone()) {
            throw new NotCachedException(request);
        }
        while (waits == null || !waits.canceled.getAsBoolean()) {
            try {
                request.get(CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
                return;
            } catch (java.util.concurrent.TimeoutException e) {
                // Check for cancellation again.
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        throw new SegmentDeletedException("the wait for the object store was canceled");
    }

    @Override
    public void close() {
        CURRENT.set(outer);
    }
}
