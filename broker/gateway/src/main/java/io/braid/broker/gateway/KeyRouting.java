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
 * Forwards a request about one group or transactional id to its coordinator, unchanged. Retries are safe because
 * coordinators already handle them for clients that lose their connection. Stateless.
 *
 * @param <Q> the request type
 * @param <R> the response type
 */
final class KeyRouting<Q extends ApiMessage, R extends ApiMessage> implements Routing {
    /** Builds the response that fails an entire request. */
    @FunctionalInterface
    interface Failure {
        ApiMessage of(short version, ApiMessage request, Errors error);
    }

    private final Place kind;
    private final Function<Q, String> key;
    private final Function<R, Short> error;
    private final Failure failure;
    private final boolean ordered;

    /**
     * @param key returns the group id or transactional id, or null or "" if any broker can serve the request
     * @param error returns the error code of a response in which the entire request failed
     * @param ordered whether a delayed request could undo a later one; false where the coordinator detects this by
     *     the member's generation
     */
    KeyRouting(Place kind, Function<Q, String> key, Function<R, Short> error, Failure failure, boolean ordered) {
        this.kind = kind;
        this.key = key;
        this.error = error;
        this.failure = failure;
        this.ordered = ordered;
    }

    /** Returns the routed item, or empty if any broker can serve the request. */
    @SuppressWarnings("unchecked") // a routing receives only messages of its API
    private Optional<Row<ApiMessage>> row(ApiMessage request) {
        String of = key.apply((Q) request);
        return of == null || of.isEmpty() ? Optional.empty() : Optional.of(Row.of(of, request));
    }

    @Override
    public Map<Integer, ApiMessage> split(ClusterMap map, short version, ApiMessage request) {
        return Map.of(row(request).map(row -> kind.of(map, row)).orElse(map.self()), request);
    }

    @Override
    public boolean servedBy(int broker, ClusterMap map, ApiMessage part) {
        return row(part).map(row -> kind.of(map, row) == broker).orElse(true);
    }

    @Override
    public Set<Subject> changed(ClusterMap map, ApiMessage part) {
        return ordered ? row(part).map(row -> kind.subject(map, row)).stream().collect(Collectors.toSet()) : Set.of();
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
        return failure.of(version, part, kind.nobody());
    }

    @Override
    @SuppressWarnings("unchecked")
    public Sorted sort(ClusterMap map, short version, ApiMessage part, ApiMessage answer, BooleanSupplier early) {
        return kind.moved(map, Row.of("", part), Errors.forCode(error.apply((R) answer)))
                ? Sorted.refused(part, answer)
                : Sorted.settled(answer);
    }

    @Override
    public Sorted lost(ClusterMap map, short version, ApiMessage part) {
        return Sorted.refused(part, failure.of(version, part, kind.lost()));
    }

    @Override
    public ApiMessage join(short version, List<ApiMessage> answers) {
        return answers.get(0);
    }
}
