package io.braid.broker.queue.core;

import io.braid.broker.share.QueueDelivery;

/** The records and bytes that one fetch may still acquire. Owned by the shard thread. */
final class Allowance {
    final QueueDelivery.Demand demand;
    private long records;
    private long bytes;

    Allowance(QueueDelivery.Demand demand) {
        this.demand = demand;
        records = demand.maxRecords();
        bytes = Math.max(1, demand.maxBytes());
    }

    boolean isSpent() {
        return records <= 0 || bytes <= 0;
    }

    long records() {
        return records;
    }

    /**
     * Returns how many records of a range fit. The first range of a fetch may exceed the bytes.
     *
     * @param whole whether the entire range may exceed the records, unless the demand is exact
     */
    int fit(RecordRange range, boolean whole) {
        int count = whole && !demand.exact() ? range.count() : (int) Math.min(records, range.count());
        return records == demand.maxRecords() || (long) count * range.recordBytes <= bytes ? count : 0;
    }

    void spend(RecordRange range) {
        records -= range.count();
        bytes -= (long) range.count() * range.recordBytes;
    }
}
