package io.braid.broker.http.api;

import io.braid.broker.handler.Futures;
import io.braid.broker.handler.PageCollector;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.protocol.json.Fields;
import io.braid.protocol.runtime.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One page of a list. Immutable.
 *
 * @param next the cursor for the next page, or "" if this is the last
 * @param partial see {@link PageCollector.Page}
 */
public record ListPage<T>(List<T> entries, String next, boolean partial) {
    /** The number of concurrent lookups for one page. Each may cover tens of thousands of partitions. */
    private static final int CONCURRENT_LOOKUPS = 4;

    private static final long LOOKUP_NS = TimeUnit.SECONDS.toNanos(HttpLimits.MAX_LOOKUP_SECONDS);

    public ListPage {
        entries = List.copyOf(entries);
    }

    public ListPage(List<T> entries, String next) {
        this(entries, next, false);
    }

    public static <T> ListPage<T> of(PageCollector.Page<T> page) {
        return new ListPage<>(page.entries(), page.next(), page.partial());
    }

    public ListPage<T> filter(Predicate<T> test) {
        return new ListPage<>(entries.stream().filter(test).toList(), next, partial);
    }

    /** For a search, reports the number of these entries that it has covered if its results end at a cursor. */
    public Fields scanned(Paging paging, Function<T, String> cursor, String end) {
        long covered = entries.stream()
                .filter(entry -> end.isEmpty() || cursor.apply(entry).compareTo(end) <= 0)
                .count();
        return new Fields().withIf(paging.isSearch(), "scanned", covered);
    }

    /** Keeps the first entries. {@code cursor} returns the cursor that follows an entry. */
    public ListPage<T> limit(int size, Function<T, String> cursor) {
        return entries.size() <= size
                ? this
                : new ListPage<>(entries.subList(0, size), cursor.apply(entries.get(size - 1)), partial);
    }

    /**
     * Replaces each entry with the result of a request, or drops it if the result is empty. The page ends early once
     * the requests have taken {@link HttpLimits#MAX_LOOKUP_SECONDS}.
     */
    public <R> CompletableFuture<ListPage<R>> lookUp(
            NodeClock clock, Function<T, String> cursor, Function<T, CompletableFuture<Optional<R>>> lookup) {
        return lookUp(clock, cursor, lookup, 0, new ArrayList<>(), clock.nowNs());
    }

    private <R> CompletableFuture<ListPage<R>> lookUp(
            NodeClock clock,
            Function<T, String> cursor,
            Function<T, CompletableFuture<Optional<R>>> lookup,
            int from,
            List<R> found,
            long startNs) {
        if (from == entries.size() || (from > 0 && clock.nowNs() - startNs > LOOKUP_NS)) {
            return CompletableFuture.completedFuture(new ListPage<>(
                    found, from == entries.size() ? next : cursor.apply(entries.get(from - 1)), partial));
        }
        int to = Math.min(entries.size(), from + CONCURRENT_LOOKUPS);
        return Futures.all(entries.subList(from, to).stream().map(lookup).toList())
                .thenCompose(results -> {
                    results.forEach(result -> result.ifPresent(found::add));
                    return lookUp(clock, cursor, lookup, to, found, startNs);
                });
    }

    /** Builds a response that has the entries in the array {@code name}. */
    public Response toResponse(String name, Function<T, Fields> fields) {
        return toResponse(name, fields, Map.of());
    }

    /** Builds a response with further fields. */
    public Response toResponse(String name, Function<T, Fields> fields, Map<String, ?> others) {
        return Response.json(Fields.of(name, entries.stream().map(fields))
                .withAll(others)
                .withNonEmpty("next", next)
                .withIf(partial, "incomplete", PageCollector.Page.UNAVAILABLE));
    }
}
