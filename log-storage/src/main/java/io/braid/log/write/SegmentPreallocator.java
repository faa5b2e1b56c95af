package io.braid.log.write;

import io.braid.log.disk.LogFullException;
import io.braid.log.files.ChronicleFiles;
import io.braid.log.files.DirectoryState;
import io.braid.log.files.Preallocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Creates the next segment's file ahead of time, so that no append waits for it. The shard thread requests and claims
 * the files; a background thread creates them, one at a time.
 */
public final class SegmentPreallocator {
    private static final long FULL_DISK_BACKOFF_MS = 1000;

    private final DirectoryState directory;
    private final AtomicReference<Ready> ready = new AtomicReference<>();
    private final AtomicInteger created = new AtomicInteger();
    /** Incremented by {@link #stop}, which cancels the tasks handed out earlier. */
    private final AtomicInteger round = new AtomicInteger();

    private volatile long notBeforeMs; // backoff after a full disk
    private volatile boolean working;
    private volatile boolean stopped;

    /** A preallocated file with a name that Chronicle ignores. */
    private record Ready(Path file, Path queue, long bytes) {}

    /** A file to create for the Chronicle directory {@code queue}. */
    public record NextFile(Path queue, long bytes) {}

    public SegmentPreallocator(DirectoryState directory) {
        this.directory = directory;
    }

    /** Starts after recovery, or restarts after {@link #stop}. */
    public void start() {
        stopped = false;
    }

    /** Cancels pending tasks and deletes any unclaimed file. */
    public void stop() throws IOException {
        stopped = true;
        round.incrementAndGet();
        Ready left = ready.getAndSet(null);
        if (left != null) {
            Files.deleteIfExists(left.file());
        }
    }

    /** Returns whether {@link #create} may be called. */
    public boolean isFree(long nowMs) {
        return !working && nowMs >= notBeforeMs && ready.get() == null && directory.writable();
    }

    /** Returns a background task that creates the file. */
    public Runnable create(NextFile next, long nowMs) {
        working = true;
        int scheduledRound = round.get();
        return () -> create(next, nowMs, scheduledRound);
    }

    private boolean isCanceled(int scheduledRound) {
        return stopped || scheduledRound != round.get();
    }

    private void create(NextFile next, long nowMs, int scheduledRound) {
        try {
            Path file = next.queue().resolve("ready-" + created.incrementAndGet() + ChronicleFiles.PREALLOCATED_SUFFIX);
            Preallocation.allocate(file, next.bytes(), SegmentWriter.fileBytes(next.bytes()));
            if (isCanceled(scheduledRound) || ready.getAndSet(new Ready(file, next.queue(), next.bytes())) != null) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | RuntimeException e) {
            notBeforeMs = nowMs + FULL_DISK_BACKOFF_MS;
            if (e instanceof LogFullException || !isCanceled(scheduledRound)) {
                directory.onWorkFailed(e);
            }
        } finally {
            working = false;
        }
    }

    /**
     * Provides a file of at least {@code bytes} under Chronicle's name for {@code ordinal}, using the preallocated file
     * or creating one now. Shard thread only.
     *
     * @return the file's allocated size
     */
    public long take(Path queue, int ordinal, long bytes) throws IOException {
        Path target = SegmentWriter.preallocatedFile(queue, ordinal);
        Ready file = ready.getAndSet(null);
        if (file != null) {
            if (file.queue().equals(queue) && file.bytes() >= bytes) {
                Files.move(file.file(), target);
                return file.bytes();
            }
            Files.deleteIfExists(file.file());
        }
        Files.deleteIfExists(target);
        Preallocation.allocate(target, bytes, SegmentWriter.fileBytes(bytes));
        return bytes;
    }
}
