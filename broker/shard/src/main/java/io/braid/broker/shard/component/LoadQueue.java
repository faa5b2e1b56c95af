package io.braid.broker.shard.component;

import io.braid.log.table.RowPrefetch;
import java.util.ArrayDeque;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Holds writes, in order, while a reader thread loads their rows. A write's rows are installed immediately before it is
 * released, so nothing evicts them until the end of that poll. Owned by the shard thread.
 *
 * @param <T> the type of the writes
 */
public final class LoadQueue<T> {
    private static final class Waiting<T> {
        final T write;
        final RowPrefetch rows;
        boolean read;

        Waiting(T write, RowPrefetch rows) {
            this.write = write;
            this.rows = rows;
            this.read = rows.isEmpty();
        }
    }

    private final BiConsumer<RowPrefetch, ShardMessage> reads;
    private final ObjLongConsumer<T> release;
    private final ArrayDeque<Waiting<T>> queue = new ArrayDeque<>();

    /**
     * @param reads see {@code ShardHost.readRows}
     * @param release receives each write and the time in milliseconds
     */
    public LoadQueue(BiConsumer<RowPrefetch, ShardMessage> reads, ObjLongConsumer<T> release) {
        this.reads = reads;
        this.release = release;
    }

    public boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Releases a write after all earlier ones, once its rows are cached. That may be immediately. */
    public void add(T write, RowPrefetch rows, long nowMs) {
        Waiting<T> added = new Waiting<>(write, rows);
        queue.add(added);
        if (added.read) {
            releaseRead(nowMs);
        } else {
            reads.accept(rows, laterMs -> {
                added.read = true;
                releaseRead(laterMs);
            });
        }
    }

    private void releaseRead(long nowMs) {
        while (!queue.isEmpty() && queue.peek().read) {
            queue.element().rows.install(); // If this throws, the shard cancels the write.
            release.accept(queue.remove().write, nowMs);
        }
    }

    /** Removes all writes in order, without releasing them. */
    public void cancel(Consumer<T> canceled) {
        while (!queue.isEmpty()) {
            canceled.accept(queue.remove().write);
        }
    }
}
