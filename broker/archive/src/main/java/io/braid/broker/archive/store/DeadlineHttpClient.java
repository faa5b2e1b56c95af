package io.braid.broker.archive.store;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * Closes the connection of a request when the calling thread's deadline passes. The SDK's own timeouts do not cover the
 * response body, and they interrupt the thread, which closes any log file that it is reading.
 */
final class DeadlineHttpClient implements SdkHttpClient {

    private final SdkHttpClient http;
    private final Map<Thread, Deadline> deadlines = new ConcurrentHashMap<>();

    DeadlineHttpClient(SdkHttpClient http) {
        this.http = http;
    }

    /** Limits the total time of this thread's requests until the result is closed. */
    Deadline start(long limitMs) {
        Deadline deadline = new Deadline(limitMs);
        deadlines.put(Thread.currentThread(), deadline);
        return deadline;
    }

    /** The time limit of one thread. */
    final class Deadline implements AutoCloseable {
        private final CountDownLatch expired = new CountDownLatch(1);
        private final CompletableFuture<Void> timer = new CompletableFuture<>();
        private ExecutableHttpRequest request;

        @SuppressWarnings("FutureReturnValueIgnored") // The aborted request reports the failure.
        private Deadline(long limitMs) {
            timer.orTimeout(limitMs, TimeUnit.MILLISECONDS).exceptionally(timeout -> {
                expire();
                return null;
            });
        }

        /** Waits for up to {@code ms}, and returns whether the deadline has passed. */
        boolean await(long ms) throws InterruptedException {
            return expired.await(ms, TimeUnit.MILLISECONDS);
        }

        /** Completes when the deadline has passed or is closed. */
        CompletableFuture<Void> ended() {
            return timer;
        }

        private synchronized void watch(ExecutableHttpRequest next) {
            request = next;
            if (expired.getCount() == 0) {
                next.abort();
            }
        }

        private synchronized void expire() {
            expired.countDown();
            timer.complete(null);
            if (request != null) {
                request.abort();
            }
        }

        @Override
        public void close() {
            timer.complete(null);
            deadlines.remove(Thread.currentThread());
        }
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        ExecutableHttpRequest prepared = http.prepareRequest(request);
        Deadline deadline = deadlines.get(Thread.currentThread());
        if (deadline != null) {
            deadline.watch(prepared);
        }
        return prepared;
    }

    @Override
    public void close() {
        deadlines.values().forEach(Deadline::expire);
        http.close();
    }
}
