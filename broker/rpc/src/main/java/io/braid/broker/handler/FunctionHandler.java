package io.braid.broker.handler;

import io.braid.broker.access.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * A handler whose response depends only on the request.
 *
 * @param response computes the response; see {@link RespondingHandler#respond}
 * @param errorResponse builds a response from an error and its message
 */
public record FunctionHandler<Q extends ApiMessage, R extends ApiMessage>(
        Function<Q, CompletableFuture<R>> response, BiFunction<Errors, String, R> errorResponse)
        implements RespondingHandler<Q, R> {
    @Override
    public CompletableFuture<R> respond(Caller caller, short version, Q request) {
        return response.apply(request);
    }

    @Override
    public R failure(short version, Q request, Errors error) {
        return errorResponse.apply(error, error.message());
    }
}
