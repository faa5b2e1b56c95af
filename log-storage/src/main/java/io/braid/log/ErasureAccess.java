package io.braid.log;

import io.braid.log.archive.LogArchive;
import io.braid.log.compact.CompactionBudget;
import io.braid.log.disk.IoTask;
import io.braid.log.erase.ErasableLog;
import io.braid.log.erase.ErasedData;
import io.braid.log.files.LogContext;
import io.braid.log.keys.KeyIndex;
import io.braid.log.merge.CompactionView;
import io.braid.log.merge.MergeBudget;
import io.braid.log.read.PartitionViews;
import io.braid.log.segment.Segment;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Gives erasure access to the parts of an open log. */
record ErasureAccess(
        ArchiveAccess parts, LogContext context, MergeBudget budget, Supplier<LogArchive> archives, KeyIndex keys)
        implements ErasableLog {
    @Override
    public CompactionView view() {
        return parts.view();
    }

    @Override
    public PartitionViews partitions() {
        return parts.log().views().partitions();
    }

    @Override
    public LogArchive archive() {
        return archives.get();
    }

    @Override
    public long committedLsn() {
        return parts.committedLsn();
    }

    @Override
    public void sealBelow(long lsn) {
        LogState log = parts.log();
        if (log.active().filter(active -> active.firstLsn() < lsn).isPresent()
                && !log.tail().rollSoon()) {
            log.rollActive();
        }
    }

    @Override
    public void onMarked(List<Segment> marked) {
        long endLsn = marked.stream()
                .filter(segment -> !segment.isCompacted() && !segment.isArchived())
                .mapToLong(Segment::endLsn)
                .max()
                .orElse(0);
        if (endLsn <= committedLsn()) {
            parts.checkpoints().requestAtLeast(endLsn);
        }
        parts.merger().onMarked();
        archive().onMarked(endLsn);
    }

    @Override
    public boolean isSettled() {
        return parts.compaction().isSettled()
                && parts.merger().isSettled()
                && archive().isSettled();
    }

    @Override
    public Optional<String> obstacle(Segment marked) {
        if (marked.isCorrupt()) {
            return Optional.of(marked.file().path().getFileName() + " is corrupt; replace this replica");
        } else if (!context.directory().writable()) {
            return Optional.of("the disk is full");
        } else if (parts.isPinned()) {
            return Optional.of("a replica or a restore point is copying the log's files");
        } else if (marked.isCompacted()) {
            return Optional.of("compacted segments await the log cleaner, which requires log.cleaner.enable=true");
        } else if (budget.isClosed() && !parts.log().hasArchive()) {
            return Optional.of("rewriting is disabled; set log.cleaner.threads to at least 1");
        }
        return Optional.empty();
    }

    @Override
    public boolean purgeKeyIndex(ErasedData erased, CompactionBudget reads) throws IOException {
        return keys.purge(erased, reads);
    }

    @Override
    public void whileOpen(IoTask task) throws IOException {
        parts.maintenance().unlessStopped(task);
    }
}
