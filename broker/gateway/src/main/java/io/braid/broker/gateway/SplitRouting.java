package io.braid.broker.gateway;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Splits a request about several partitions, groups or transactional ids by serving broker. Stateless.
 *
 * @param <Q> the request type
 * @param <P> the type of a request item
 * @param <R> the response type
 * @param <S> the type of a response item
 */
abstract class SplitRouting<Q extends ApiMessage, P, R extends ApiMessage, S> implements Routing {
    private final Place kind;

    SplitRouting(Place kind) {
        this.kind = kind;
    }

    abstract List<Row<P>> asked(Q request);

    /** Builds a request for some items of {@code original}. */
    abstract Q request(ClusterMap map, Q original, List<Row<P>> rows);

    abstract List<Row<S>> answered(R response);

    abstract Errors error(S answered);

    /**
     * Builds a response without leader hints.
     *
     * @param throttleMs the longest throttle time of the merged responses
     */
    abstract R response(int throttleMs, List<Row<S>> rows);

    abstract int throttleMs(R response);

    abstract S failed(Row<P> requested, Errors error);

    /**
     * Returns whether an item may be retried after {@code error}. {@link Errors#NETWORK_EXCEPTION} represents a lost
     * response.
     */
    boolean repeatable(Q request, P requested, Errors error) {
        return true;
    }

    /** Returns whether an unfinished earlier request may cause this error. */
    boolean followsFromEarlier(Errors error) {
        return false;
    }

    /** Returns whether the request modifies its items. */
    boolean writes() {
        return false;
    }

    @Override
    public boolean followsAtOnce() {
        return !writes();
    }

    /** Returns whether a broker can detect that an item arrives after a later request of the client. */
    boolean recognisedWhenLate(P requested) {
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
        Map<Integer, List<Row<P>>> byBroker = new LinkedHashMap<>();
        for (Row<P> row : asked(original)) {
            byBroker.computeIfAbsent(kind.of(map, row), broker -> new ArrayList<>())
                    .add(row);
        }
        Map<Integer, ApiMessage> parts = new LinkedHashMap<>();
        if (byBroker.isEmpty()) {
            parts.put(map.self(), request);
        }
        byBroker.forEach((broker, rows) ->
                parts.put(broker, byBroker.size() == 1 && !rewrites() ? request : request(map, original, rows)));
        return parts;
    }

    /** Returns whether {@link #request} modifies the items that it forwards. */
    boolean rewrites() {
        return false;
    }

    @Override
    @SuppressWarnings("unchecked")
    public final boolean servedBy(int broker, ClusterMap map, ApiMessage part) {
        return asked((Q) part).stream().allMatch(row -> kind.known(map, row) && kind.of(map, row) == broker);
    }

    @Override
    @SuppressWarnings("unchecked")
    public final Set<Subject> changed(ClusterMap map, ApiMessage part) {
        return writes()
                ? asked((Q) part).stream().map(row -> kind.subject(map, row)).collect(Collectors.toSet())
                : Set.of();
    }

    @Override
    @SuppressWarnings("unchecked")
    public final Sorted late(ClusterMap map, short version, ApiMessage part, Set<Subject> overtaken) {
        return divide(
                map,
                (Q) part,
                row -> !overtaken.contains(kind.subject(map, row)) || recognisedWhenLate(row.data()),
                kind.nobody(),
                kind.nobody());
    }

    @Override
    public final ApiMessage unserved(short version, ApiMessage part) {
        return allFailed(part, kind.nobody());
    }

    /** Returns a response with the same error for every item. */
    @SuppressWarnings("unchecked")
    final R allFailed(ApiMessage part, Errors error) {
        return response(
                0,
                asked((Q) part).stream()
                        .map(row -> row.with(failed(row, error)))
                        .toList());
    }

    @Override
    @SuppressWarnings("unchecked")
    public final Sorted sort(ClusterMap map, short version, ApiMessage part, ApiMessage answer, BooleanSupplier early) {
        R response = (R) answer;
        List<Row<S>> rows = answered(response);
        if (rows.stream().allMatch(row -> error(row.data()) == Errors.NONE)) {
            return Sorted.settled(answer);
        }
        // The supplier scans the entire request, so it is called once rather than per item.
        boolean isEarly = rows.stream().anyMatch(row -> followsFromEarlier(error(row.data()))) && early.getAsBoolean();
        Map<Row.Key, Row<P>> requested = null;
        List<Row<P>> retry = new ArrayList<>();
        List<Row<S>> refused = new ArrayList<>();
        List<Row<S>> settled = new ArrayList<>(rows.size());
        for (Row<S> row : rows) {
            Errors error = error(row.data());
            if (kind.moved(map, row, error) || (followsFromEarlier(error) && isEarly)) {
                requested = requested == null ? byKey((Q) part) : requested;
                Row<P> of = requested.get(row.key());
                if (of != null && repeatable((Q) part, of.data(), error)) {
                    retry.add(of);
                    refused.add(row);
                    continue;
                }
            }
            settled.add(row);
        }
        int throttleMs = throttleMs(response);
        Optional<ApiMessage> done =
                settled.isEmpty() && !rows.isEmpty() ? Optional.empty() : Optional.of(response(throttleMs, settled));
        return retry.isEmpty()
                ? new Sorted(done, Optional.empty(), Optional.empty())
                : new Sorted(
                        done, Optional.of(request(map, (Q) part, retry)), Optional.of(response(throttleMs, refused)));
    }

    private Map<Row.Key, Row<P>> byKey(Q request) {
        Map<Row.Key, Row<P>> rows = new HashMap<>();
        asked(request).forEach(row -> rows.put(row.key(), row));
        return rows;
    }

    @Override
    @SuppressWarnings("unchecked")
    public final Sorted lost(ClusterMap map, short version, ApiMessage part) {
        Q request = (Q) part;
        return divide(
                map, request, row -> repeatable(request, row.data(), Errors.NETWORK_EXCEPTION), kind.lost(), lost());
    }

    /** Splits a part into the items to retry and the items to fail. */
    private Sorted divide(ClusterMap map, Q part, Predicate<Row<P>> repeated, Errors refusal, Errors end) {
        List<Row<P>> retry = new ArrayList<>();
        List<Row<P>> given = new ArrayList<>();
        for (Row<P> row : asked(part)) {
            (repeated.test(row) ? retry : given).add(row);
        }
        Optional<ApiMessage> done =
                given.isEmpty() ? Optional.empty() : Optional.of(allFailed(request(map, part, given), end));
        if (retry.isEmpty()) {
            return new Sorted(done, Optional.empty(), Optional.empty());
        }
        Q rest = request(map, part, retry);
        return new Sorted(done, Optional.of(rest), Optional.of(allFailed(rest, refusal)));
    }

    @Override
    @SuppressWarnings("unchecked")
    public final ApiMessage join(short version, List<ApiMessage> answers) {
        if (answers.size() == 1) {
            return answers.get(0);
        }
        List<Row<S>> rows = new ArrayList<>();
        int throttleMs = 0;
        for (ApiMessage answer : answers) {
            rows.addAll(answered((R) answer));
            throttleMs = Math.max(throttleMs, throttleMs((R) answer));
        }
        return response(throttleMs, rows);
    }
}
