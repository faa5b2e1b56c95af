package io.braid.log.store;

import io.braid.protocol.runtime.NodeClock;
import java.util.Map;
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

    private final NodeClock clock;
    private final Map<StoreOperation, Totals> totals = new ConcurrentHashMap<>();

    public MeteredStore(NodeClock clock, ObjectStore store) {
        super(store);
        this.clock = clock;
    }

    public Totals totals(StoreOperation operation) {
        return totals.getOrDefault(operation, Totals.NONE);
    }

    @Override
    protected void intercept(StoreOperation operation, Request request) throws StoreException {
        long start = clock.nowNs();
        long bytes = 0;
        int errors = 0;
        try {
            bytes = request.send();
        } catch (StoreException e) {
            errors = e.kind() == StoreException.Kind.MISSING ? 0 : 1;
            throw e;
        } finally {
            totals.merge(operation, new Totals(1, bytes, errors, clock.nowNs() - start), Totals::plus);
        }
    }
}
