package io.braid.broker.group;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers recently ended transactions, so that an offset commit that was in flight at the time does not stay pending
 * forever. Owned by the core's thread.
 */
public final class EndedTransactions {
    /**
     * An offset commit is rejected if it is processed more than this long after its partition was added to the
     * transaction. Ended transactions are remembered for longer.
     */
    public static final long JOIN_VALID_MS = 10_000;

    private static final long RETENTION_MS = 3 * JOIN_VALID_MS;

    private record Ended(long stamp, long atMs) {}

    private final Map<Long, Ended> byProducer = new LinkedHashMap<>();

    void add(long producerId, long stamp, long nowMs) {
        byProducer.values().removeIf(ended -> nowMs - ended.atMs() > RETENTION_MS);
        Ended known = byProducer.remove(producerId);
        byProducer.put(producerId, new Ended(known == null ? stamp : Math.max(stamp, known.stamp()), nowMs));
    }

    boolean has(long producerId, long stamp) {
        Ended known = byProducer.get(producerId);
        return known != null && stamp <= known.stamp();
    }
}
