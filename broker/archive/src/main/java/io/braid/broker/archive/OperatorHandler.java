package io.braid.broker.archive;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Runs an operator's request on an executor, and responds to a failure with its message.
 *
 * @param subject names the requests in the response to a full queue
 */
public record OperatorHandler<Q extends ApiMessage, R extends ApiMessage>(
        String subject, Executor thread, Operation<Q, R> operation, Rejection<R> rejection)
        implements RespondingHandler<Q, R> {
    /** The work of one API. It may block, and rejects a request with an {@link ApiException}. */
    public interface Operation<Q, R> {
        R run(Caller caller, Q request) throws IOException;
    }

    /** Creates an error response. */
    public interface Rejection<R> {
        R of(short apiKey, Errors error, String message);
    }

    @Override
    public CompletableFuture<R> respond(Caller caller, short version, Q request) {
        try {
            return CompletableFuture.supplyAsync(() -> run(caller, request), thread);
        } catch (RejectedExecutionException e) {
            String message = "too many " + subject + " requests are waiting; try again later";
            return CompletableFuture.completedFuture(
                    rejection.of(request.apiKey(), Errors.THROTTLING_QUOTA_EXCEEDED, message));
        }
    }

    private R run(Caller caller, Q request) {
        try {
            return operation.run(caller, request);
        } catch (IOException | ApiException e) {
            Errors error = e instanceof IOException ? Errors.KAFKA_STORAGE_ERROR : Errors.forException(e);
            return rejection.of(request.apiKey(), error, Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
    }

    @Override
    public R failure(short version, Q request, Errors error) {
        return rejection.of(request.apiKey(), error, error.message());
    }
}
