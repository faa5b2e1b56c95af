package io.braid.log.store;

import io.braid.protocol.runtime.NodeClock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Measures the calls to a store. A call counts as one request, even if the store retries it or splits it into pages. A
 * missing object is not an error, because the store has responded.
 */
public final class MeteredStore extends InterceptingStore {
    /** The totals of the completed requests of one operation. {@code requests} includes {@code errors}. */
    public record Totals(long requests, long bytes, long errors, long nanos) {
        private static final Totals NONE = new Totals(0, 0, 0, 0);

        private Totals plus(Totals other) {
            return new Totals(
                    requests + other.requests, bytes + other.bytes, errors + other.errors, nanos + other.nanos);
        }
    }

    /** A failed request. */
    public record Failure(long timeMs, StoreOperation operation, StoreException.Kind kind, String message) {}

    private final NodeClock clock;
    private final Map<StoreOperation, Totals> totals = new ConcurrentHashMap<>();
    private volatile Optional<Failure> lastFailure = Optional.empty();
    private volatile long lastSuccessMs = -1;

    public MeteredStore(NodeClock clock, ObjectStore store) {
        super(store);
        this.clock = clock;
    }

    public Totals totals(StoreOperation operation) {
        return totals.getOrDefault(operation, Totals.NONE);
    }

    /** Returns the latest failure, even if requests have succeeded since. */
    public Optional<Failure> lastFailure() {
        return lastFailure;
    }

    /** Returns the time of the latest successful request, or -1. */
    public long lastSuccessMs() {
        return lastSuccessMs;
    }

    @Override
    protected void intercept(StoreOperation operation, Request request) throws StoreException {
        long start = clock.nowNs();
        long bytes = 0;
        int errors = 0;
        try {
            bytes = request.send();
            lastSuccessMs = clock.wallMs();
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.MISSING) {
                lastSuccessMs = clock.wallMs();
            } else {
                errors = 1;
                lastFailure = Optional.of(new Failure(clock.wallMs(), operation, e.kind(), e.getMessage()));
            }
            throw e;
        } finally {
            totals.merge(operation, new Totals(1, bytes, errors, clock.nowNs() - start), Totals::plus);
        }
    }
}
