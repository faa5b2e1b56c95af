package io.braid.log.archive;

import io.braid.log.catalog.CatalogEntry;
import io.braid.log.merge.CompactionView;
import io.braid.log.segment.CompactedSet;
import java.util.List;

/**
 * Publishes compacted segments: the results of the cleaner's passes, and first those that this replica wrote before the
 * log had an archive. The latter must precede all uploads, which omit the batches that they supersede.
 */
final class CompactedUploads extends ArchiveJob {
    private final CatalogPublisher publisher;
    private final ArchiveRun run;
    private boolean ownRunsArchived;

    CompactedUploads(CatalogPublisher publisher, ArchiveRun run) {
        this.publisher = publisher;
        this.run = run;
    }

    boolean ownRunsAreArchived() {
        return ownRunsArchived;
    }

    @Override
    boolean uploads() {
        return !ownRunsArchived;
    }

    @Override
    boolean allowsCompaction() {
        return ownRunsArchived;
    }

    @Override
    boolean isDue(long nowMs) {
        return publisher.canPublish()
                && !publisher.replica.log.damage().lacksRecords()
                && (!ownRunsArchived || !run.result().isEmpty());
    }

    @Override
    Task start(long nowMs) {
        CompactionView view = publisher.replica.log.view();
        List<CompactedSet.Member> own = view.segments().compacted().own();
        return () -> {
            List<CatalogEntry> added = ownRunsArchived ? run.result() : run.copy(view, own, nowMs);
            Runnable propose = added.isEmpty()
                    ? () -> {}
                    : publisher.publish(publisher.replica.catalog().endLsn(), List.of(), added);
            return () -> {
                propose.run();
                run.onPublished();
                ownRunsArchived = true;
            };
        };
    }
}
