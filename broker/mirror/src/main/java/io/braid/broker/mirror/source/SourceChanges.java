package io.braid.broker.mirror.source;

import io.braid.image.MirrorLink;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Tells a broker's fetcher which partitions of the source may have changed, so that it need not poll the others. The
 * fetcher drops partitions that this broker does not copy, and checks each new local topic once by itself.
 *
 * <p>Called on the link's event loop, and must not block. Futures may complete on any thread.
 */
public interface SourceChanges extends AutoCloseable {

    /** A partition whose records or log start changed. A repeated or needless change costs only a fetch. */
    record Change(String topic, int partition) {}

    /**
     * Some changes; at most a few thousand.
     *
     * @param current whether every change up to the time of the poll has now been reported
     */
    record Page(List<Change> changes, boolean current) {}

    /** Creates the feed of a link. */
    @FunctionalInterface
    interface Factory {

        /** Returns the source's feed, or empty if it has none. After a failure, the fetcher tries again. */
        CompletableFuture<Optional<SourceChanges>> open(SourceConnector connector, MirrorLink link);
    }

    /**
     * Returns the next changes, waiting up to about a second for one. The first polls report every partition that has
     * ever had data. The fetcher has one poll in flight, polls only while it has room, and retries a failed poll after a
     * backoff; a failure must lose no change. When the broker gains a shard, the fetcher closes the feed and opens another.
     */
    CompletableFuture<Page> poll();

    @Override
    void close();
}
