package io.braid.log.archive;

import io.braid.log.catalog.CatalogEntry;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Verifies the stored copies of a replica's kept blocks before a shard move, one object per task. Their files are sparse,
 * so a snapshot includes them only for damaged objects.
 */
final class MoveChecks extends ArchiveJob {
    private static final long MIN_VALID_MS = 60_000;

    private final ReplicaArchive replica;
    private final Deque<CatalogEntry> queue = new ArrayDeque<>();
    /** Bounds the downloads for a follower that keeps repeating its copy. */
    private long validUntilMs = Long.MIN_VALUE;

    MoveChecks(ReplicaArchive replica) {
        super(Trait.ALLOWS_COMPACTION);
        this.replica = replica;
    }

    /** Returns whether a recent check has finished, and otherwise starts one. */
    boolean request() {
        if (queue.isEmpty() && replica.remote().monotonicMs() >= validUntilMs) {
            replica.catalog().entries().stream()
                    .filter(entry -> !replica.open().object(entry).keptBlocks().isEmpty())
                    .forEach(queue::add);
        }
        return queue.isEmpty();
    }

    @Override
    boolean isDue(long nowMs) {
        return !queue.isEmpty();
    }

    @Override
    Task start(long nowMs) {
        CatalogEntry entry = queue.element();
        return () -> {
            if (replica.open().has(entry)) {
                replica.open().object(entry).health().verifyKeptBlocks();
            }
            return this::onVerified;
        };
    }

    private void onVerified() {
        queue.remove();
        validUntilMs = replica.remote().monotonicMs()
                + Math.max(MIN_VALID_MS, replica.remote().settings().checkIntervalMs());
    }
}
