package io.braid.quorum.session;

import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.ControllerChannel;
import io.braid.quorum.message.FetchMetadataRequest;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The single thread of a broker's session, on which responses to its requests are handled. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // each chain ends in the callback
final class SessionThread {
    private static final Logger LOG = LoggerFactory.getLogger(SessionThread.class);

    private record Request(ControllerChannel to, CompletableFuture<ApiMessage> response) {}

    private final SessionConfig config;
    private final ScheduledThreadPoolExecutor executor;

    /** The requests in flight, except for polls, in the order of sending. Owned by the session thread. */
    private final Set<Request> inFlight = new LinkedHashSet<>();

    private volatile boolean closed;

    SessionThread(NodeRuntime runtime, SessionConfig config) {
        this.config = config;
        this.executor =
                runtime.scheduler("braid-session-" + config.registration().brokerId());
    }

    /** Runs the task on the session thread. Returns false if the session has ended. */
    boolean execute(Runnable task) {
        try {
            executor.execute(() -> guarded(task));
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Runs the task, or fails the future if the session has ended. */
    void executeOrFail(CompletableFuture<?> future, Runnable task) {
        if (!execute(task)) {
            future.completeExceptionally(new IOException("the session has ended"));
        }
    }

    /** Runs the task after the backoff. */
    void later(Runnable task) {
        later(task, config.retryBackoff().toMillis());
    }

    void later(Runnable task, long delayMs) {
        try {
            executor.schedule(() -> guarded(task), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.trace("closed", e);
        }
    }

    /** Sends a request, and passes the response or failure to the callback on the session thread. */
    <T extends ApiMessage> void request(
            ControllerChannel controller, ApiMessage request, Class<T> reply, BiConsumer<T, Throwable> then) {
        Request sent = new Request(controller, controller.send(request, config.requestTimeout()));
        if (!(request instanceof FetchMetadataRequest)) {
            inFlight.add(sent);
        }
        sent.response()
                .whenComplete((response, failure) -> execute(() -> {
                    inFlight.remove(sent);
                    if (failure == null && reply.isInstance(response)) {
                        then.accept(reply.cast(response), null);
                    } else {
                        then.accept(null, failure != null ? failure : new IOException("unexpected response type"));
                    }
                }));
    }

    /** Fails the requests to a former active controller, so that their senders retry. Call it on the session thread. */
    @SuppressWarnings("ReferenceEquality")
    void abandon(ControllerChannel controller) {
        inFlight.forEach(sent -> {
            if (sent.to() == controller) {
                sent.response().completeExceptionally(new IOException("the controller is silent"));
            }
        });
    }

    private void guarded(Runnable task) {
        try {
            if (!closed) {
                task.run();
            }
        } catch (RuntimeException e) {
            LOG.error("broker session task failed", e);
        }
    }

    /** Runs one final task and discards all later ones. Does not block. */
    void close(Runnable last) {
        try {
            executor.execute(() -> {
                closed = true;
                last.run();
            });
        } catch (RejectedExecutionException e) {
            LOG.trace("already closed", e);
        }
        executor.shutdown();
    }
}
