package io.braid.broker.handler;

import io.braid.broker.access.Caller;
import io.braid.protocol.network.RequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A handler that computes its response, synchronously or asynchronously, from the caller, the version and the request.
 *
 * @param <Q> the generated request class
 * @param <R> the generated response class
 */
public interface RespondingHandler<Q extends ApiMessage, R extends ApiMessage> extends ApiHandler {

    /** Runs a task on the calling thread. */
    Executor INLINE = Runnable::run;

    /**
     * Returns the response to {@code request}. Must not block. The future may complete on any thread, which then
     * encodes the response. If the future fails or this method throws, {@link #failure} builds the response:
     * {@link Errors#REQUEST_TIMED_OUT} for a timeout or a full or stopped thread pool, the matching error for a Kafka
     * exception, and a server error otherwise.
     */
    CompletableFuture<R> respond(Caller caller, short version, Q request);

    /** Calls {@link #respond}. Override this if the handler needs more of the context than the caller. */
    default CompletableFuture<R> respondTo(RequestContext context, Q request) {
        return respond(Caller.of(context), context.apiVersion(), request);
    }

    /** Returns the response that fails all of {@code request} with {@code error}. */
    R failure(short version, Q request, Errors error);

    /** Returns the executor for all requests: {@link #INLINE}, unless the work would block an event loop. */
    default Executor executor() {
        return INLINE;
    }

    /** Returns the executor for one request. Override this if only some requests would block an event loop. */
    default Executor executorFor(short version, Q request) {
        return executor();
    }

    @Override
    default void handle(RequestContext context) {
        @SuppressWarnings("unchecked") // the table passes a handler only requests of its API
        Q request = (Q) context.body();
        short version = context.apiVersion();
        Executor executor;
        try {
            executor = executorFor(version, request);
        } catch (RuntimeException | StackOverflowError e) {
            context.reply(failure(version, request, errorOf(context, e)));
            return;
        }
        try {
            executor.execute(() -> {
                var unused = started(context, request)
                        .whenComplete((response, thrown) -> finish(context, version, request, response, thrown));
            });
        } catch (RejectedExecutionException e) {
            context.close("too many large requests in flight");
        }
    }

    /**
     * Sends the response. If it cannot be encoded, which is a handler bug, closes the connection so that the client
     * does not wait.
     */
    private void finish(RequestContext context, short version, Q request, R response, Throwable thrown) {
        try {
            context.reply(thrown == null ? response : failure(version, request, errorOf(context, thrown)));
        } catch (RuntimeException | StackOverflowError e) {
            Log.LOGGER.error("event=reply-failed api={} version={}", context.apiKey(), version, e);
            context.close("the response could not be sent");
        }
    }

    private CompletableFuture<R> started(RequestContext context, Q request) {
        try {
            return respondTo(context, request);
        } catch (RuntimeException | StackOverflowError e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Errors errorOf(RequestContext context, Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (cause instanceof TimeoutException || cause instanceof RejectedExecutionException) {
            return Errors.REQUEST_TIMED_OUT;
        }
        Errors error = Errors.forException(cause);
        if (error == Errors.UNKNOWN_SERVER_ERROR) {
            Log.LOGGER.error(
                    "event=answer-failed api={} version={} {}",
                    context.apiKey(),
                    context.apiVersion(),
                    context.connection(),
                    cause);
        }
        return error;
    }

    /** Holds the logger, which an interface cannot hide. */
    final class Log {
        private static final Logger LOGGER = LoggerFactory.getLogger(RespondingHandler.class);

        private Log() {}
    }
}
