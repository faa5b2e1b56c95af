package io.braid.broker.mirror.fetch;

import java.util.concurrent.atomic.AtomicLong;

/** The records that a broker has copied for a link, across restarts of its fetcher. Thread-safe. */
final class CopyTotals {
    private final AtomicLong records = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    void add(long moreRecords, long moreBytes) {
        records.addAndGet(moreRecords);
        bytes.addAndGet(moreBytes);
    }

    long records() {
        return records.get();
    }

    long bytes() {
        return bytes.get();
    }
}
