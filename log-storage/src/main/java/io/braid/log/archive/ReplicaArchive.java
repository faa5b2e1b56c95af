package io.braid.log.archive;

import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.disk.IoTask;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.files.LogContext;
import io.braid.log.merge.Compactor;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.RemoteStorage;
import io.braid.log.remote.ShardKeys;
import io.braid.log.segment.Segment;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.log.table.ArchiveMarks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The archive as a replica has applied it, from one recovery of the log to the next. As a job, it deletes the files that
 * are no longer needed. Owned by the shard thread unless a method says "any thread".
 */
final class ReplicaArchive extends ArchiveJob {
    final LogContext context;
    final ArchivableLog log;

    private final List<Segment> retired = new ArrayList<>();
    private final Optional<ObjectName> recoveredCatalog;
    private OpenArchive open;
    /** The result of {@link #save} that the shard thread has not installed yet. */
    private volatile OpenArchive saved = OpenArchive.NONE;

    private volatile boolean stopped;

    ReplicaArchive(LogContext context, ArchivableLog log, OpenArchive open) {
        this.context = context;
        this.log = log;
        this.open = open;
        this.recoveredCatalog = lastCatalog();
    }

    private Optional<ObjectName> lastCatalog() {
        return log.marks().catalog().map(ArchiveMarks.CatalogMark::name);
    }

    /** Returns the last catalog that the log names, unless a leader has replaced it since the log was opened. */
    Optional<ObjectName> catalogIfUnchanged() {
        return lastCatalog().equals(recoveredCatalog) ? recoveredCatalog : Optional.empty();
    }

    /** Returns whether the log named a catalog when it was opened. Any thread. */
    boolean wasArchived() {
        return recoveredCatalog.isPresent();
    }

    OpenArchive open() {
        return open;
    }

    Catalog catalog() {
        return open.catalog();
    }

    RemoteStorage remote() {
        return context.objects().remote();
    }

    ShardKeys keys() {
        return context.objects().keys();
    }

    /** Downloads a catalog, unless it is missing or corrupt. Called by a task. */
    Optional<Catalog> load(ObjectName name) throws StoreException {
        return Catalog.loadIfIntact(remote().store(), keys(), name);
    }

    /** Makes the other replicas verify a segment in their next check. Called by a task. */
    void reportCorrupt(ObjectName segment) throws StoreException {
        remote().store().put(keys().damaged(segment), ObjectStore.Content.of(new byte[0]));
    }

    /** Returns whether the log names no newer catalog, committed or not. */
    boolean isCurrent() {
        return log.marks()
                .catalog()
                .map(mark -> mark.name().equals(catalog().name()))
                .orElse(true);
    }

    /** Returns whether objects have replaced any part of the replica's own log. */
    boolean needsObjects() {
        return open.state().frontierLsn() > 0 || !open.compacted().isEmpty();
    }

    /** Makes a state durable, and returns the step that switches readers to it. Any thread. */
    Runnable save(OpenArchive next, List<Compactor.Change> changes) throws IOException {
        log.flush(); // the catalog's entry, and those that made the omitted batches dead
        unlessStopped(() -> {
            next.state().write(context.files());
            saved = next;
        });
        return () -> {
            retired.addAll(open.except(next));
            retired.addAll(log.install(next, changes));
            open = next;
            saved = OpenArchive.NONE;
        };
    }

    /** Changes the log's files, unless the log has been closed. Any thread. */
    void unlessStopped(IoTask task) throws IOException {
        log.exclusively(() -> {
            if (stopped) {
                throw new SegmentDeletedException("the log of shard " + context.shard() + " was closed");
            }
            task.run();
        });
    }

    boolean hasRetired() {
        return !retired.isEmpty();
    }

    @Override
    boolean isDue(long nowMs) {
        return !retired.isEmpty() && !log.isPinned();
    }

    @Override
    Task start(long nowMs) {
        return () -> {
            unlessStopped(() -> {
                for (Segment segment : retired) {
                    segment.closeReplaced();
                }
                log.delete(retired.stream()
                        .filter(segment -> !segment.isArchived())
                        .toList());
                context.objects().keepOnly(catalog().names());
            });
            return retired::clear;
        };
    }

    /** Any thread. */
    boolean isStopped() {
        return stopped;
    }

    /** Closes the segments without waiting for the store. A running task can no longer change anything. */
    void stop() throws IOException {
        stopped = true;
        log.exclusively(() -> {
            saved.closeExcept(open);
            open.closeExcept(OpenArchive.NONE);
            for (Segment segment : retired) {
                segment.closeReplaced();
            }
        });
    }
}
