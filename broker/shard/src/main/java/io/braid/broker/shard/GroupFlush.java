package io.braid.broker.shard;

import io.braid.log.SharedLog;
import io.braid.log.config.FlushMode;

/**
 * Requests fsyncs of a shard's log if {@code flush=group}, and does nothing in other modes. One request is in flight at
 * a time, and another follows if more was appended meanwhile. Owned by the shard thread.
 */
final class GroupFlush {
    private final ShardHost host;
    private final SharedLog log;
    private final FlushMode mode;
    private final FlushThread thread;

    private boolean requested;

    GroupFlush(ShardHost host, SharedLog log, FlushMode mode, FlushThread thread) {
        this.host = host;
        this.log = log;
        this.mode = mode;
        this.thread = thread;
    }

    /** Requests an fsync after an append. */
    void request() {
        if (mode == FlushMode.GROUP && !requested && !host.offline()) {
            requested = true;
            thread.request(host);
        }
    }

    /** Requests an fsync if the log has unflushed entries. */
    void requestIfBehind() {
        if (mode == FlushMode.GROUP && log.nextLsn() > log.flushedLsn()) {
            request();
        }
    }

    /** Called when the log is durable below {@code lsn}. */
    void onFlushed(long lsn) {
        requested = false;
        if (!host.offline() && log.nextLsn() > lsn) {
            request();
        }
    }
}
