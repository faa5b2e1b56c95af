package io.braid.broker.queue.core;

import io.braid.broker.queue.store.Row;

/**
 * The topics of a view that share a name segment. Any other queue has a single tenant. Owned by the shard thread.
 *
 * <p>Tenants take turns. A tenant that was idle goes first, both in its queue and among the shards of a session, so its
 * record waits for one job instead of a round of backlogs.
 */
final class Tenant extends Trail {

    final ReadyRanges ready = new ReadyRanges();
    int lockedRecords;
    int waitingRanges;
    boolean inRotation;

    Tenant(long hash) {
        super(hash);
    }

    boolean isUnused() {
        return ready.isEmpty() && lockedRecords == 0 && waitingRanges == 0 && !hasRecords();
    }

    @Override
    protected Row row(long[] fields) {
        return new Row(Row.Table.TENANT, hash, fields);
    }

    @Override
    protected long[] fields() {
        return new long[] {from, last, records};
    }
}
