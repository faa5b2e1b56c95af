package io.braid.broker.gateway;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** A {@link SplitRouting} that is defined by the accessors of its messages; see {@link SplitRoutings}. Stateless. */
final class DeclaredRouting<Q extends ApiMessage, P, R extends ApiMessage, S> extends SplitRouting<Q, P, R, S> {
    /**
     * The accessors of a request.
     *
     * @param withoutItems copies all other fields of a request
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
            Function<S, Short> errorCode,
            BiFunction<RoutedItem<?>, Short, S> failed) {}

    private final Request<Q, P> requests;
    private final Response<R, S> responses;

    DeclaredRouting(RouteKind kind, Request<Q, P> requests, Response<R, S> responses) {
        super(kind);
        this.requests = requests;
        this.responses = responses;
    }

    @Override
    boolean writes() {
        return requests.writes();
    }

    @Override
    boolean rewrites() {
        return requests.epoch().isPresent();
    }

    @Override
    List<RoutedItem<P>> requestItems(Q request) {
        return requests.items().read().apply(request);
    }

    @Override
    Q request(ClusterMap map, Q original, List<RoutedItem<P>> rows) {
        requests.epoch().ifPresent(epoch -> rows.forEach(row -> epoch.rewrite(map, row)));
        return requests.items().fill(requests.withoutItems().apply(original), rows);
    }

    @Override
    List<RoutedItem<S>> responseItems(R response) {
        return responses.items().read().apply(response);
    }

    @Override
    Errors error(S responded) {
        return Errors.forCode(responses.errorCode().apply(responded));
    }

    @Override
    R response(int throttleMs, List<RoutedItem<S>> rows) {
        return responses.items().fill(responses.empty().apply(throttleMs), rows);
    }

    @Override
    int throttleMs(R response) {
        return responses.throttleMs().applyAsInt(response);
    }

    @Override
    S failed(RoutedItem<P> requested, Errors error) {
        return responses.failed().apply(requested, error.code());
    }
}
