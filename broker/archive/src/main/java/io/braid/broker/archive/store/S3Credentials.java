package io.braid.broker.archive.store;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.common.utils.Utils;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.utils.ThreadFactoryBuilder;

/**
 * The credentials that sign requests. A provider refreshes a role over its own connections, which no deadline can abort.
 * It therefore runs on a separate thread, one call at a time. Thread-safe.
 */
final class S3Credentials implements AwsCredentialsProvider, AutoCloseable {
    private static final int MAX_REASON_CHARS = 2000;

    /** A failed {@link #refresh}, whose message is the cause. */
    static final class Unavailable extends RuntimeException {
        private static final long serialVersionUID = 1;

        /** False if the provider has rejected the call and has never had credentials, which suggests that none are configured. */
        final boolean isTransient;

        private Unavailable(String reason, boolean isTransient, Throwable cause) {
            super(reason, cause);
            this.isTransient = isTransient;
        }
    }

    private final AwsCredentialsProvider provider;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(new ThreadFactoryBuilder()
            .threadNamePrefix("braid-s3-credentials")
            .daemonThreads(true)
            .build());
    private CompletableFuture<Void> call = CompletableFuture.completedFuture(null); // guarded by this
    private volatile AwsCredentials current;

    S3Credentials(AwsCredentialsProvider provider) {
        this.provider = provider;
    }

    /** Obtains valid credentials, usually from the provider's cache, or throws {@link Unavailable}. */
    void refresh(DeadlineHttpClient.Deadline deadline) throws InterruptedException {
        if (provider instanceof StaticCredentialsProvider) {
            current = provider.resolveCredentials();
            return;
        }
        CompletableFuture<Void> pending;
        synchronized (this) {
            if (call.isDone()) {
                call = CompletableFuture.runAsync(() -> current = provider.resolveCredentials(), thread);
            } else if (current != null
                    && current.expirationTime().filter(Instant.now()::isBefore).isPresent()) {
                return; // Providers refresh early, which must delay only one request.
            }
            pending = call;
        }
        try {
            CompletableFuture.anyOf(pending, deadline.ended().exceptionally(timeout -> null))
                    .get();
        } catch (ExecutionException e) {
            throw new Unavailable(describe(e.getCause()), current != null, e.getCause());
        }
        if (!pending.isDone() || pending.isCompletedExceptionally()) {
            throw new Unavailable("their provider did not respond", true, null);
        }
    }

    /** Returns the result of the latest successful {@link #refresh}. */
    @Override
    public AwsCredentials resolveCredentials() {
        return current;
    }

    private static String describe(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String reason =
                (failure.getMessage() + (root.equals(failure) ? "" : ": " + root)).replaceAll("[\\s\\p{Cc}]+", " ");
        return reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
    }

    @Override
    public void close() {
        thread.shutdown();
        if (provider instanceof AutoCloseable closeable) {
            Utils.closeQuietly(closeable, "the provider of the S3 credentials");
        }
    }
}
