package io.braid.log.segment;

import java.util.concurrent.atomic.AtomicInteger;

/** Prevents the deletion of a log's files while followers copy them. Thread-safe. */
public final class FilePins {
    private final AtomicInteger pins = new AtomicInteger();

    public void pin() {
        pins.incrementAndGet();
    }

    public void unpin() {
        pins.decrementAndGet();
    }

    public boolean isPinned() {
        return pins.get() > 0;
    }
}
