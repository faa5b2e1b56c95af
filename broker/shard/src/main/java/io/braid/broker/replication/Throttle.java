package io.braid.broker.replication;

import io.braid.protocol.limit.TokenBucket;
import java.util.Optional;

/**
 * A byte rate limit that allows a burst of a tenth of a second. Thread-safe, and shared by the copies that it limits. The
 * rate may change at any time, and the new rate also applies to outstanding debt.
 */
public final class Throttle {

    private static final long AHEAD_NS = 100_000_000;
    private static final int CHUNKS_PER_SECOND = 50;
    private static final int MIN_CHUNK_BYTES = 1 << 16;

    /** A limit that also applies to everything that passes this one. */
    private final Optional<Throttle> outer;

    private final TokenBucket bucket;

    public Throttle(long bytesPerSecond) {
        this(bytesPerSecond, Optional.empty());
    }

    public Throttle(long bytesPerSecond, Optional<Throttle> outer) {
        this.bucket = new TokenBucket((double) bytesPerSecond, 0);
        this.outer = outer;
    }

    public synchronized void rate(long newBytesPerSecond, long nowNs) {
        bucket.at(nowNs).rate((double) newBytesPerSecond);
    }

    /** Records received bytes. */
    public synchronized void add(long bytes, long nowNs) {
        bucket.at(nowNs).charge((double) bytes);
        outer.ifPresent(limit -> limit.add(bytes, nowNs));
    }

    /**
     * Returns the size of one request: the bytes that the rate allows in 20 ms, so that no shard waits long for other
     * copies. This matters because a replica that is about to join the ISR is still throttled while writes already wait
     * for its acknowledgements.
     */
    public synchronized int chunkBytes(int mostBytes) {
        int own = (int) Math.min(mostBytes, Math.max(MIN_CHUNK_BYTES, bucket.rate() / CHUNKS_PER_SECOND));
        return outer.isPresent() ? outer.get().chunkBytes(own) : own;
    }

    /** Returns the time to wait before the next request, or 0. */
    public synchronized long delayNs(long nowNs) {
        long own = Math.max(0, bucket.at(nowNs).debtNs() - AHEAD_NS);
        return outer.isPresent() ? Math.max(own, outer.get().delayNs(nowNs)) : own;
    }
}
