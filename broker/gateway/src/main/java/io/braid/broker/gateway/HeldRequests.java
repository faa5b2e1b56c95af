package io.braid.broker.gateway;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Accounts for the requests that a gateway holds during leader changes, and enforces their size limit. Thread-safe. */
final class HeldRequests {
    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger count = new AtomicInteger();

    HeldRequests(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Adds a request, or returns false if there is no room. */
    boolean add(long requestBytes) {
        if (bytes.addAndGet(requestBytes) > maxBytes) {
            bytes.addAndGet(-requestBytes);
            return false;
        }
        count.incrementAndGet();
        return true;
    }

    void remove(long requestBytes) {
        bytes.addAndGet(-requestBytes);
        count.decrementAndGet();
    }

    int count() {
        return count.get();
    }

    long bytes() {
        return bytes.get();
    }
}
