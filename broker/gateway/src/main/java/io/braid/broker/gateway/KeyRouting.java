package io.braid.broker.gateway;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Requests about one group or transactional id: they go to its coordinator as they are. It recognises what is repeated, as it has to for clients that
 * lose their connection. Stateless.
 *
 * @param <Q> the request
 * @param <R> the response
 */
final class KeyRouting<Q extends ApiMessage, R extends ApiMessage> implements Routing {
    /** The answer to a request that says that all of it failed. */
    @FunctionalInterface
    interface Failure {
        ApiMessage of(short version, ApiMessage request, Errors error);
    }

    private final Place place;
    private final Function<Q, String> key;
    private final Function<R, Short> error;
    private final Failure failure;
    private final boolean ordered;

    /**
     * @param key null or "" for a request that any broker serves
     * @param error of a response in which everything has failed, the code of that
     * @param ordered whether a late request would undo what a later one did; coordinators notice that where members have generations
     */
    KeyRouting(Place place, Function<Q, String> key, Function<R, Short> error, Failure failure, boolean ordered) {
        this.place = place;
        this.key = key;
        this.error = error;
        this.failure = failure;
        this.ordered = ordered;
    }

    /** Empty for a request that any broker serves. */
    @SuppressWarnings("unchecked") // a routing gets messages of its API only
    private Optional<Row<ApiMessage>> row(ApiMessage request) {
        String of = key.apply((Q) request);
        return of == null || of.isEmpty() ? Optional.empty() : Optional.of(Row.of(of, request));
    }

    @Override
    public Map<Integer, ApiMessage> split(ClusterMap map, short version, ApiMessage request) {
        return Map.of(row(request).map(row -> place.of(map, row)).orElse(map.self()), request);
    }

    @Override
    public boolean servedBy(int broker, ClusterMap map, ApiMessage part) {
        return row(part).map(row -> place.of(map, row) == broker).orElse(true);
    }

    @Override
    public Set<Subject> changed(ClusterMap map, ApiMessage part) {
        return ordered ? row(part).map(row -> place.subject(map, row)).stream().collect(Collectors.toSet()) : Set.of();
    }

    @Override
    public boolean followsAtOnce() {
        return !ordered;
    }

    @Override
    public Sorted late(ClusterMap map, short version, ApiMessage part, Set<Subject> overtaken) {
        return Collections.disjoint(changed(map, part), overtaken)
                ? Routing.super.late(map, version, part, overtaken)
                : Sorted.settled(unserved(version, part));
    }

    @Override
    public ApiMessage unserved(short version, ApiMessage part) {
        return failure.of(version, part, place.nobody());
    }

    @Override
    @SuppressWarnings("unchecked")
    public Sorted sort(ClusterMap map, short version, ApiMessage part, ApiMessage answer, BooleanSupplier early) {
        return place.moved(map, Row.of("", part), Errors.forCode(error.apply((R) answer)))
                ? Sorted.refused(part, answer)
                : Sorted.settled(answer);
    }

    @Override
    public Sorted lost(ClusterMap map, short version, ApiMessage part) {
        return Sorted.refused(part, failure.of(version, part, place.lost()));
    }

    @Override
    public ApiMessage join(short version, List<ApiMessage> answers) {
        return answers.get(0);
    }
}
