package io.braid.log.write;

import io.braid.log.config.LogListener;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.LogFlusher;
import io.braid.log.entry.LogPosition;
import io.braid.log.segment.SegmentFile;
import io.braid.protocol.runtime.NodeClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Fsyncs a log's files. The shard thread reports appends and new files, and any thread may flush. Callers that arrive
 * during an fsync wait for it and share the next one. Thread-safe.
 */
public final class GroupFlusher implements LogFlusher {
    private final int shard;
    private final LogListener events;
    /** Receives I/O errors that make the directory unusable. */
    private final Consumer<Throwable> failures;

    private final FlushMark mark;
    private final NodeClock clock;
    private final Object forcing = new Object();
    private final List<Dirty> dirty = new ArrayList<>();
    private final List<Path> dirtyDirectories = new ArrayList<>();

    private volatile long appendedLsn;
    private volatile long appendedPosition;
    private volatile long appendedBytes;
    /** The shard thread's own count, published as {@link #appendedBytes}. */
    private long totalBytes;

    private volatile long flushedLsn;
    private volatile long flushedBytes;
    private volatile long flushedPosition;
    private volatile IOException failure;
    private volatile long servesWritersUntilNs;

    /** A file with bytes that may not be on disk. */
    private static final class Dirty {
        final SegmentFile file;
        boolean complete;

        Dirty(SegmentFile file) {
            this.file = file;
        }
    }

    public GroupFlusher(int shard, LogListener events, Consumer<Throwable> failures, Path markFile, NodeClock clock) {
        this.shard = shard;
        this.events = events;
        this.failures = failures;
        this.mark = new FlushMark(markFile);
        this.clock = clock;
        this.servesWritersUntilNs = clock.nowNs();
    }

    /** Resets the position after recovery or truncation, when the entire log is on disk. Shard thread only. */
    public void reset(long nextLsn, long logPosition) {
        synchronized (forcing) {
            synchronized (dirty) {
                dirty.clear();
                dirtyDirectories.clear();
            }
            appendedLsn = nextLsn;
            flushedLsn = nextLsn;
            flushedBytes = appendedBytes;
            flushedPosition = logPosition;
        }
    }

    /** Records a truncation to {@code lsn}. Shard thread only. */
    public void onTruncated(long lsn) {
        synchronized (forcing) {
            appendedLsn = lsn;
            flushedLsn = Math.min(flushedLsn, lsn);
        }
    }

    /** Records that appends now go to a new file. Shard thread only. */
    public void onStarted(SegmentFile file, List<Path> changedDirectories) {
        synchronized (dirty) {
            onComplete();
            dirty.add(new Dirty(file));
            dirtyDirectories.addAll(changedDirectories);
        }
    }

    /** Records that the active file receives no more appends. Shard thread only. */
    public void onComplete() {
        synchronized (dirty) {
            dirty.forEach(file -> file.complete = true);
        }
    }

    /** Records that all entries below {@code nextLsn} are in the page cache. Shard thread only. */
    public void onAppended(long nextLsn, long logPosition, long bytes) {
        appendedPosition = logPosition;
        totalBytes += bytes;
        appendedBytes = totalBytes;
        appendedLsn = nextLsn;
    }

    public long flushedLsn() {
        return flushedLsn;
    }

    /** Returns the {@link LogPosition} below which the log is on disk. */
    public long flushedPosition() {
        return flushedPosition;
    }

    /** Returns the number of bytes appended since the log was opened. */
    public long appendedBytes() {
        return appendedBytes;
    }

    public long unflushedBytes() {
        return appendedBytes - flushedBytes;
    }

    @Override
    public long flush() throws IOException {
        long wanted = appendedLsn;
        synchronized (forcing) {
            return failure == null && flushedLsn >= wanted ? flushedLsn : flushNow();
        }
    }

    /** Like {@link #flush}, for writes that wait for the fsync. */
    public long flushForWriters() throws IOException {
        servesWritersUntilNs = clock.nowNs() + TimeUnit.SECONDS.toNanos(1);
        return flush();
    }

    /** Returns whether a write has waited for an fsync in the last second. */
    public boolean servesWriters() {
        return clock.nowNs() - servesWritersUntilNs < 0;
    }

    /** Flushes all appended data, even if {@link #flushedLsn} already covers it, as after a truncation. */
    public long flushNow() throws IOException {
        synchronized (forcing) {
            if (failure != null) {
                throw new IOException("an earlier fsync failed", failure);
            }
            long lsn = appendedLsn;
            long logPosition = appendedPosition;
            long bytes = appendedBytes;
            long started = clock.nowNs();
            try {
                forceAll();
                mark.update(logPosition);
            } catch (IOException | RuntimeException e) {
                failure = e instanceof IOException io ? io : new IOException(e);
                failures.accept(failure);
                throw failure;
            }
            events.onFlushed(shard, bytes - flushedBytes, clock.nowNs() - started);
            flushedPosition = logPosition;
            flushedBytes = bytes;
            flushedLsn = lsn;
            return lsn;
        }
    }

    /** Prepares the deletion of the newest segment, which recovery must not report as a missing one. Blocks. */
    public void beforeDeletingNewest(int segment) throws IOException {
        synchronized (forcing) {
            mark.advanceTo(segment + 1);
        }
    }

    private void forceAll() throws IOException {
        List<Dirty> files;
        List<Path> directories;
        List<Dirty> completed = new ArrayList<>();
        synchronized (dirty) {
            files = List.copyOf(dirty);
            directories = List.copyOf(dirtyDirectories);
            dirtyDirectories.clear();
            files.stream().filter(file -> file.complete).forEach(completed::add);
        }
        for (Dirty file : files) {
            if (file.file.tryRetain()) {
                try {
                    file.file.force();
                } finally {
                    file.file.release();
                }
            }
        }
        for (Path directory : directories) {
            DurableFiles.force(directory);
        }
        synchronized (dirty) {
            dirty.removeAll(completed);
        }
    }

    public void close() throws IOException {
        synchronized (forcing) {
            mark.close();
        }
    }
}
