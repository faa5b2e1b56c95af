package io.braid.cli.mirror.verify;

import java.util.concurrent.atomic.LongAdder;

/** The running totals of a verification. Thread-safe. */
public final class Totals {

    final LongAdder topics = new LongAdder();
    final LongAdder partitions = new LongAdder();
    final LongAdder records = new LongAdder();
    final LongAdder compacted = new LongAdder();

    public long topics() {
        return topics.sum();
    }

    public long partitions() {
        return partitions.sum();
    }

    /** Returns the number of records that are equal on both sides, without transaction markers. */
    public long records() {
        return records.sum();
    }

    /** Returns the number of records that compaction or erasure has removed from only one side. */
    public long compacted() {
        return compacted.sum();
    }
}
