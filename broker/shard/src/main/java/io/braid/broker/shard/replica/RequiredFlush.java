package io.braid.broker.shard.replica;

import io.braid.log.config.Durability;
import io.braid.log.config.FlushMode;

/**
 * The LSN below which a replica must fsync its entries before it acknowledges them. Later entries need no fsync, so one
 * commit LSN serves all writes, whatever their {@link Durability}. Owned by the shard thread.
 */
final class RequiredFlush {
    private final ShardStore store;
    private long lsn;
    private long recordsLeft = Durability.NO_FLUSH;

    /** The log does not record which entries needed an fsync, so all existing entries do. */
    RequiredFlush(ShardStore store) {
        this.store = store;
        this.lsn = store.nextLsn();
    }

    /** Requires an fsync of all current entries. */
    void requireAll() {
        lsn = store.nextLsn();
        recordsLeft = Durability.NO_FLUSH;
    }

    /** Counts appended records. All topics of the shard share one count, so no partition exceeds its own limit. */
    void onRecords(long records, Durability durability) {
        if (durability.flushes()) {
            recordsLeft = Math.min(recordsLeft, durability.flushMessages()) - records;
            if (recordsLeft <= 0) {
                requireAll();
            }
        }
    }

    void onTruncated() {
        lsn = Math.min(lsn, store.nextLsn());
    }

    /** Returns how a replica must acknowledge the entries that start at an LSN. */
    FlushMode from(long firstLsn) {
        return firstLsn < lsn ? FlushMode.GROUP : FlushMode.REPLICATED;
    }

    /** Returns the LSN below which this replica may acknowledge entries. A later append can lower it. */
    long ackLsn() {
        long durable = store.durableLsn();
        return durable < lsn ? durable : store.nextLsn();
    }
}
