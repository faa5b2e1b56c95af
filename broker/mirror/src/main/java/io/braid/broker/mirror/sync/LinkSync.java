package io.braid.broker.mirror.sync;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The synchronization of one link on its driver. It runs rounds on a dedicated thread, follows changes to the link in
 * the metadata, and idles while the link is paused. Thread-safe and non-blocking. Futures complete on that thread, and
 * fail with a {@link SyncException} if the source or a coordinator is unavailable; the call can then be repeated.
 */
public interface LinkSync extends AutoCloseable {
    /**
     * Reads the source's topics once more, after this call, and copies new topics, partitions and settings, and then
     * schemas, ACLs and quotas. Call it before a promotion checks the lag.
     *
     * @return the gaps among all topics of the link; a gap of a schema or without a subject may concern any topic
     */
    CompletableFuture<List<SyncNote>> discover();

    /**
     * Copies the group offsets of topics for the last time, from all groups, waiting for offsets that a transaction at
     * the source may still change. Call it once the topics have stopped copying and before they become writable.
     *
     * @param topics selects topics by name; only topics that the link mirrors are affected
     * @return the groups whose offsets were not copied, such as groups with local members; bounded
     */
    CompletableFuture<List<SyncNote>> finishOffsets(Predicate<String> topics);

    /** Returns the outcome of the latest rounds. */
    SyncStatus status();

    /** Stops the thread without waiting for it, and fails the pending futures. */
    @Override
    void close();
}
