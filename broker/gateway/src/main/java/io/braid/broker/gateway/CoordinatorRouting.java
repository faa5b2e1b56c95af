package io.braid.broker.gateway;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Forwards a request about one group or transactional id to its coordinator, unchanged. Retries are safe because
 * coordinators already handle them for clients that lose their connection. Stateless.
 *
 * @param <Q> the request type
 * @param <R> the response type
 * @param key returns the group id or transactional id, or null or "" if any broker can serve the request
 * @param error returns the error code of a response in which the entire request failed
 * @param ordered whether requests must be kept in order, because a delayed one could undo a later one; false if
 * the coordinator detects delayed requests by the member's generation
 */
record CoordinatorRouting<Q extends ApiMessage, R extends ApiMessage>(
        RouteKind kind, Function<Q, String> key, Function<R, Short> error, Failure failure, boolean ordered)
        implements Routing {
    /** Builds the response that fails an entire request. */
    @FunctionalInterface
    interface Failure {
        ApiMessage of(short version, ApiMessage request, Errors error);
    }

    /** Returns the routed item, or empty if any broker can serve the request. */
    @SuppressWarnings("unchecked") // a routing receives only messages of its API
    private Optional<RoutedItem<ApiMessage>> item(ApiMessage request) {
        String of = key.apply((Q) request);
        return of == null || of.isEmpty() ? Optional.empty() : Optional.of(RoutedItem.of(of, request));
    }

    @Override
    public Map<Integer, ApiMessage> split(ClusterMap map, short version, ApiMessage request) {
        return Map.of(item(request).map(row -> kind.brokerOf(map, row)).orElse(map.self()), request);
    }

    @Override
    public boolean servedBy(int broker, ClusterMap map, ApiMessage part) {
        return item(part).map(row -> kind.brokerOf(map, row) == broker).orElse(true);
    }

    @Override
    public Set<OrderingKey> orderingKeys(ClusterMap map, ApiMessage part) {
        return ordered
                ? item(part).map(row -> kind.orderingKey(map, row)).stream().collect(Collectors.toSet())
                : Set.of();
    }

    @Override
    public boolean canPipeline() {
        return !ordered;
    }

    @Override
    public Classification late(ClusterMap map, short version, ApiMessage part, Set<OrderingKey> overtaken) {
        return Collections.disjoint(orderingKeys(map, part), overtaken)
                ? Routing.super.late(map, version, part, overtaken)
                : Classification.settled(unserved(version, part));
    }

    @Override
    public ApiMessage unserved(short version, ApiMessage part) {
        return failure.of(version, part, kind.unavailable());
    }

    @Override
    @SuppressWarnings("unchecked")
    public Classification classify(
            ClusterMap map, short version, ApiMessage part, ApiMessage response, BooleanSupplier early) {
        return kind.moved(map, RoutedItem.of("", part), Errors.forCode(error.apply((R) response)))
                ? Classification.retriable(part, response)
                : Classification.settled(response);
    }

    @Override
    public Classification lost(ClusterMap map, short version, ApiMessage part) {
        return Classification.retriable(part, failure.of(version, part, kind.lost()));
    }
}
