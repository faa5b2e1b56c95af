package io.braid.log.write;

import io.braid.log.disk.LogFullException;
import io.braid.log.files.ChronicleFiles;
import io.braid.log.files.DirectoryState;
import io.braid.log.files.Preallocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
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
    private record Ready(Path file, NextFile size) {}

    /**
     * A file to create.
     *
     * @param queue the Chronicle directory
     * @param bytes the largest capacity that the file supports
     * @param allocatedBytes the size of the part whose blocks are allocated in advance
     */
    public record NextFile(Path queue, long bytes, long allocatedBytes) {}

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
            Preallocation.allocate(
                    directory.driver(), file, next.allocatedBytes(), SegmentWriter.fileBytes(next.bytes()));
            if (isCanceled(scheduledRound) || ready.getAndSet(new Ready(file, next)) != null) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | RuntimeException e) {
            notBeforeMs = nowMs + FULL_DISK_BACKOFF_MS;
            // A queue directory is emptied and then removed once its last segment is sealed.
            boolean removed = e instanceof NoSuchFileException || Files.notExists(next.queue());
            if (e instanceof LogFullException || !(isCanceled(scheduledRound) || removed)) {
                directory.onWorkFailed(e);
            }
        } finally {
            working = false;
        }
    }

    /** Returns whether {@link #take} would find a preallocated file with this capacity. */
    public boolean isReady(Path queue, long bytes) {
        return fits(ready.get(), queue, bytes);
    }

    private static boolean fits(Ready file, Path queue, long bytes) {
        return file != null && file.size().queue().equals(queue) && file.size().bytes() >= bytes;
    }

    /**
     * Provides the file of segment {@code ordinal} for Chronicle to adopt, using the preallocated file or creating one
     * now. Shard thread only.
     */
    public AllocatedSpace take(NextFile wanted, int ordinal) throws IOException {
        directory.onAllocated();
        Path target = SegmentWriter.preallocatedFile(wanted.queue(), ordinal);
        Path adopted = SegmentWriter.cycleFile(wanted.queue(), ordinal);
        Ready file = ready.getAndSet(null);
        if (fits(file, wanted.queue(), wanted.bytes())) {
            if (file.size().allocatedBytes() < wanted.allocatedBytes()) {
                extend(file, wanted.allocatedBytes());
            }
            Files.move(file.file(), target);
            long allocatedBytes = Math.max(file.size().allocatedBytes(), wanted.allocatedBytes());
            return new AllocatedSpace(directory, adopted, Math.min(allocatedBytes, wanted.bytes()), wanted.bytes());
        }
        if (file != null) {
            Files.deleteIfExists(file.file());
        }
        Files.deleteIfExists(target);
        Preallocation.allocate(
                directory.driver(), target, wanted.allocatedBytes(), SegmentWriter.fileBytes(wanted.bytes()));
        return new AllocatedSpace(directory, adopted, wanted.allocatedBytes(), wanted.bytes());
    }

    /** Allocates more of a claimed file, or deletes it if that fails. */
    private void extend(Ready file, long allocatedBytes) throws IOException {
        try {
            Preallocation.allocateRange(
                    directory.driver(), file.file(), file.size().allocatedBytes(), allocatedBytes);
        } catch (IOException e) {
            Files.deleteIfExists(file.file());
            throw Preallocation.isNoSpace(e) ? new LogFullException(e.getMessage()) : e;
        }
    }
}
