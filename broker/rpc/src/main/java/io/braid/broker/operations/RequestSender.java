package io.braid.broker.operations;

import io.braid.broker.operator.OperatorResponse;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PageResponse;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Sends requests to one destination: a broker, a group's coordinator, or a gateway. Hides routing and retries. */
@FunctionalInterface
public interface RequestSender {
    /** Sends a request in the given version, or in a lower one if the broker is older. */
    CompletableFuture<ApiMessage> exchange(ApiMessage request, int version);

    /** Returns the response, whose errors the caller checks. */
    default <R extends ApiMessage> CompletableFuture<R> request(ApiMessage request, int version, Class<R> type) {
        return exchange(request, version).thenApply(type::cast);
    }

    /** Sends a request of {@link PageApis}, and fails if the response has an error. */
    default <R extends PageResponse> CompletableFuture<R> page(ApiMessage request, Class<R> type) {
        return request(request, PageApis.VERSION, type).thenApply(page -> {
            page.error().maybeThrow();
            return page;
        });
    }

    /** Sends a request of the operator API, and fails if the response has an error. */
    default <R extends OperatorResponse> CompletableFuture<R> call(ApiMessage request, Class<R> type) {
        return request(request, 0, type).thenApply(response -> {
            check(response.error().code(), response.message());
            return response;
        });
    }

    /** Throws the error of a response, if it has one. Kafka's default replaces a message that is null or empty. */
    static void check(short errorCode, String message) {
        if (errorCode != Errors.NONE.code()) {
            throw Errors.forCode(errorCode).exception(message == null || message.isEmpty() ? null : message);
        }
    }
}
