package io.braid.broker.gateway;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends a request to every broker and merges the responses. Never retries: if one broker fails, the entire request fails
 * and the client retries. Stateless.
 *
 * @param <R> the response type
 * @param error returns the top-level error code of a response
 * @param join merges successful responses
 * @param tag adds a broker's id to its response
 */
record BroadcastRouting<R extends ApiMessage>(
        Function<R, Short> error,
        Function<List<R>, R> join,
        CoordinatorRouting.Failure failure,
        BiConsumer<Integer, R> tag)
        implements Routing {

    /** Creates a routing that leaves the responses untagged. */
    BroadcastRouting(Function<R, Short> error, Function<List<R>, R> join, CoordinatorRouting.Failure failure) {
        this(error, join, failure, (broker, response) -> {});
    }

    @Override
    public Map<Integer, ApiMessage> split(ClusterMap map, short version, ApiMessage request) {
        Map<Integer, ApiMessage> parts = new LinkedHashMap<>();
        // Parts are matched to responses by identity.
        map.brokers().forEach(broker -> parts.put(broker, (ApiMessage) request.duplicate()));
        return parts.isEmpty() ? Map.of(map.self(), request) : parts;
    }

    @Override
    public ApiMessage unserved(short version, ApiMessage part) {
        return failure.of(version, part, Errors.COORDINATOR_NOT_AVAILABLE);
    }

    @Override
    @SuppressWarnings("unchecked") // a routing receives only messages of its API
    public ApiMessage from(int broker, ApiMessage response) {
        tag.accept(broker, (R) response);
        return response;
    }

    /** Never retries, because a retry would go to all brokers and duplicate the responses already received. */
    @Override
    public Classification unsent(short version, ApiMessage part) {
        return Classification.settled(unserved(version, part));
    }

    @Override
    @SuppressWarnings("unchecked") // a routing receives only messages of its API
    public ApiMessage join(short version, List<ApiMessage> responses) {
        List<R> all = responses.stream().map(response -> (R) response).toList();
        return all.stream()
                .filter(response -> error.apply(response) != Errors.NONE.code())
                .findFirst()
                .orElseGet(() -> join.apply(all));
    }
}
