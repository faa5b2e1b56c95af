package io.braid.broker.gateway;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Splits a request about several partitions, groups or transactional ids by serving broker.
 * {@link SplitRoutings} declares the APIs with the default rules for retries, and a subclass can change these rules. Stateless.
 *
 * @param <Q> the request type
 * @param <P> the type of a request item
 * @param <R> the response type
 * @param <S> the type of a response item
 */
class SplitRouting<Q extends ApiMessage, P, R extends ApiMessage, S> implements Routing {
    /**
     * The accessors of a request.
     *
     * @param withoutItems copies all other fields of a request
     * @param writes whether the request changes the partitions, groups or transactions that it names
     */
    record Request<Q, P>(
            ItemLayout<Q, P> items, UnaryOperator<Q> withoutItems, boolean writes, Optional<EpochField<P>> epoch) {
        static <Q, P> Request<Q, P> reading(ItemLayout<Q, P> items, UnaryOperator<Q> withoutItems) {
            return new Request<>(items, withoutItems, false, Optional.empty());
        }

        static <Q, P> Request<Q, P> writing(ItemLayout<Q, P> items, UnaryOperator<Q> withoutItems) {
            return new Request<>(items, withoutItems, true, Optional.empty());
        }

        /** Passes the current leader epoch of each forwarded item through {@link ClusterMap#epoch}. */
        Request<Q, P> withEpoch(ToIntFunction<P> get, ObjIntConsumer<P> set) {
            return new Request<>(items, withoutItems, writes, Optional.of(new EpochField<>(get, set)));
        }
    }

    record EpochField<P>(ToIntFunction<P> get, ObjIntConsumer<P> set) {
        void rewrite(ClusterMap map, RoutedItem<P> row) {
            set.accept(row.data(), map.epoch(row.name(), row.topicId(), row.partition(), get.applyAsInt(row.data())));
        }
    }

    /**
     * The accessors of a response.
     *
     * @param empty creates a response with a throttle time and no items
     * @param failed creates the response to an item, given its error code
     */
    record Response<R, S>(
            ItemLayout<R, S> items,
            IntFunction<R> empty,
            ToIntFunction<R> throttleMs,
            ToIntFunction<S> errorCode,
            BiFunction<RoutedItem<?>, Short, S> failed) {}

    private final RouteKind kind;
    private final Request<Q, P> requests;
    private final Response<R, S> responses;

    SplitRouting(RouteKind kind, Request<Q, P> requests, Response<R, S> responses) {
        this.kind = kind;
        this.requests = requests;
        this.responses = responses;
    }

    final List<RoutedItem<P>> requestItems(Q request) {
        return requests.items().read().apply(request);
    }

    /** Builds a request for some items of {@code original}. */
    private Q request(ClusterMap map, Q original, List<RoutedItem<P>> rows) {
        requests.epoch().ifPresent(epoch -> rows.forEach(row -> epoch.rewrite(map, row)));
        return requests.items().fill(requests.withoutItems().apply(original), rows);
    }

    final List<RoutedItem<S>> responseItems(R response) {
        return responses.items().read().apply(response);
    }

    final Errors error(S responded) {
        return Errors.forCode((short) responses.errorCode().applyAsInt(responded));
    }

    /**
     * Builds a response without leader hints.
     *
     * @param throttleMs the longest throttle time of the merged responses
     */
    R response(int throttleMs, List<RoutedItem<S>> rows) {
        return responses.items().fill(responses.empty().apply(throttleMs), rows);
    }

    /**
     * Returns whether an item may be retried after {@code error}. {@link Errors#NETWORK_EXCEPTION} represents a lost
     * response.
     */
    boolean canRetry(Q request, P requested, Errors error) {
        return true;
    }

    /** Returns whether an unfinished earlier request may cause this error. */
    boolean isOutOfOrderError(Errors error) {
        return false;
    }

    @Override
    public boolean canPipeline() {
        return !requests.writes();
    }

    /** Returns whether a broker can detect that an item arrives after a later request of the client. */
    boolean isDetectedWhenLate(P requested) {
        return false;
    }

    /** Returns the client's error if the response was lost and the request is not retried. */
    Errors lost() {
        return kind.lost();
    }

    @Override
    @SuppressWarnings("unchecked") // a routing receives only messages of its API
    public final Map<Integer, ApiMessage> split(ClusterMap map, short version, ApiMessage request) {
        Q original = (Q) request;
        Map<Integer, List<RoutedItem<P>>> byBroker = new LinkedHashMap<>();
        for (RoutedItem<P> row : requestItems(original)) {
            byBroker.computeIfAbsent(kind.brokerOf(map, row), broker -> new ArrayList<>())
                    .add(row);
        }
        Map<Integer, ApiMessage> parts = new LinkedHashMap<>();
        if (byBroker.isEmpty()) {
            parts.put(map.self(), request);
        }
        byBroker.forEach((broker, rows) -> parts.put(
                broker, byBroker.size() == 1 && requests.epoch().isEmpty() ? request : request(map, original, rows)));
        return parts;
    }

    @Override
    @SuppressWarnings("unchecked")
    public final boolean servedBy(int broker, ClusterMap map, ApiMessage part) {
        return requestItems((Q) part).stream()
                .allMatch(row -> kind.known(map, row) && kind.brokerOf(map, row) == broker);
    }

    @Override
    @SuppressWarnings("unchecked")
    public final Set<OrderingKey> orderingKeys(ClusterMap map, ApiMessage part) {
        return requests.writes()
                ? requestItems((Q) part).stream()
                        .map(row -> kind.orderingKey(map, row))
                        .collect(Collectors.toSet())
                : Set.of();
    }

    @Override
    @SuppressWarnings("unchecked")
    public final Classification late(ClusterMap map, short version, ApiMessage part, Set<OrderingKey> overtaken) {
        return divide(
                map,
                (Q) part,
                row -> !overtaken.contains(kind.orderingKey(map, row)) || isDetectedWhenLate(row.data()),
                kind.unavailable(),
                kind.unavailable());
    }

    @Override
    public final ApiMessage unserved(short version, ApiMessage part) {
        return allFailed(part, kind.unavailable());
    }

    /** Returns a response with the same error for every item. */
    @SuppressWarnings("unchecked")
    final R allFailed(ApiMessage part, Errors error) {
        return response(
                0,
                requestItems((Q) part).stream()
                        .map(row -> row.with(responses.failed().apply(row, error.code())))
                        .toList());
    }

    @Override
    @SuppressWarnings("unchecked")
    public final Classification classify(
            ClusterMap map, short version, ApiMessage part, ApiMessage reply, BooleanSupplier early) {
        R response = (R) reply;
        List<RoutedItem<S>> rows = responseItems(response);
        if (rows.stream().allMatch(row -> error(row.data()) == Errors.NONE)) {
            return Classification.settled(reply);
        }
        // The supplier scans the entire request, so it is called once rather than per item.
        boolean isEarly = rows.stream().anyMatch(row -> isOutOfOrderError(error(row.data()))) && early.getAsBoolean();
        Map<RoutedItem.Key, RoutedItem<P>> requested = null;
        List<RoutedItem<P>> retry = new ArrayList<>();
        List<RoutedItem<S>> rejected = new ArrayList<>();
        List<RoutedItem<S>> settled = new ArrayList<>(rows.size());
        for (RoutedItem<S> row : rows) {
            Errors error = error(row.data());
            if (kind.moved(map, row, error) || (isOutOfOrderError(error) && isEarly)) {
                requested = requested == null ? byKey((Q) part) : requested;
                RoutedItem<P> of = requested.get(row.key());
                if (of != null && canRetry((Q) part, of.data(), error)) {
                    retry.add(of);
                    rejected.add(row);
                    continue;
                }
            }
            settled.add(row);
        }
        int throttleMs = responses.throttleMs().applyAsInt(response);
        Optional<ApiMessage> done =
                settled.isEmpty() && !rows.isEmpty() ? Optional.empty() : Optional.of(response(throttleMs, settled));
        return retry.isEmpty()
                ? new Classification(done, Optional.empty(), Optional.empty())
                : new Classification(
                        done, Optional.of(request(map, (Q) part, retry)), Optional.of(response(throttleMs, rejected)));
    }

    private Map<RoutedItem.Key, RoutedItem<P>> byKey(Q request) {
        Map<RoutedItem.Key, RoutedItem<P>> rows = new HashMap<>();
        requestItems(request).forEach(row -> rows.put(row.key(), row));
        return rows;
    }

    @Override
    @SuppressWarnings("unchecked")
    public final Classification lost(ClusterMap map, short version, ApiMessage part) {
        Q request = (Q) part;
        return divide(
                map, request, row -> canRetry(request, row.data(), Errors.NETWORK_EXCEPTION), kind.lost(), lost());
    }

    /** Splits a part into the items to retry and the items to fail. */
    private Classification divide(
            ClusterMap map, Q part, Predicate<RoutedItem<P>> repeated, Errors rejection, Errors end) {
        List<RoutedItem<P>> retry = new ArrayList<>();
        List<RoutedItem<P>> given = new ArrayList<>();
        for (RoutedItem<P> row : requestItems(part)) {
            (repeated.test(row) ? retry : given).add(row);
        }
        Optional<ApiMessage> done =
                given.isEmpty() ? Optional.empty() : Optional.of(allFailed(request(map, part, given), end));
        if (retry.isEmpty()) {
            return new Classification(done, Optional.empty(), Optional.empty());
        }
        Q rest = request(map, part, retry);
        return new Classification(done, Optional.of(rest), Optional.of(allFailed(rest, rejection)));
    }

    @Override
    @SuppressWarnings("unchecked")
    public final ApiMessage join(short version, List<ApiMessage> replies) {
        if (replies.size() == 1) {
            return replies.get(0);
        }
        List<RoutedItem<S>> rows = new ArrayList<>();
        int throttleMs = 0;
        for (ApiMessage reply : replies) {
            rows.addAll(responseItems((R) reply));
            throttleMs = Math.max(throttleMs, responses.throttleMs().applyAsInt((R) reply));
        }
        return response(throttleMs, rows);
    }
}
