package io.braid.broker.shard;

import io.braid.broker.shard.component.ShardMessage;
import io.braid.log.table.RowPrefetch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Reads rows that are not cached on a reader thread, for all shards of one shard thread. The reads that are requested
 * together form one job, because a thread wakeup costs more than reading a few rows from the page cache. Owned by the
 * shard thread.
 */
final class RowReads {
    private record Read(RowPrefetch rows, ShardMessage then) {}

    private final ShardThread thread;
    private final Executor readers;
    private List<Read> requested = new ArrayList<>();

    RowReads(ShardThread thread, Executor readers) {
        this.thread = thread;
        this.readers = readers;
    }

    /**
     * Reads rows, and then runs a message on the shard thread, which installs them. The message runs even if the read
     * fails, unless the shard thread has stopped. Reads may complete in any order.
     */
    void read(RowPrefetch rows, ShardMessage then) {
        if (requested.isEmpty()) {
            // Runs after the messages that are already queued, which may request more reads.
            thread.submitBlocking(nowMs -> start());
        }
        requested.add(new Read(rows, then));
    }

    /** Runs a task that reads files on a reader thread. */
    void execute(Runnable task) {
        readers.execute(task);
    }

    private void start() {
        List<Read> job = requested;
        requested = new ArrayList<>();
        readers.execute(() -> {
            try {
                job.forEach(read -> read.rows().read());
            } finally {
                thread.submitBlocking(nowMs -> job.forEach(read -> thread.run(read.then(), nowMs)));
            }
        });
    }
}
