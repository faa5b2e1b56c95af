package io.braid.log.write;

import io.braid.log.files.DirectoryState;
import io.braid.log.files.Preallocation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The disk blocks of an active segment's file. The file has its full length from the start, but blocks are allocated
 * only a little ahead of the appends; the rest is a hole. Appends must stay within the allocated part, because a full
 * disk would otherwise cause a fault in mapped memory. The shard thread owns this object and a background thread runs
 * its tasks.
 */
public final class AllocatedSpace {
    private final DirectoryState directory;
    private final Path file;
    private final long capacityBytes;
    private volatile long bytes;
    private volatile boolean taskPending;
    private boolean closed;

    /**
     * Describes a file.
     *
     * @param bytes the size of the part that is already allocated
     * @param capacityBytes the size up to which it may be extended
     */
    AllocatedSpace(DirectoryState directory, Path file, long bytes, long capacityBytes) {
        this.directory = directory;
        this.file = file;
        this.bytes = bytes;
        this.capacityBytes = capacityBytes;
    }

    public long capacityBytes() {
        return capacityBytes;
    }

    /**
     * Ensures that all blocks below a position are allocated, and allocates them now if the background task is late.
     * Returns false if the position exceeds the capacity or the allocation fails.
     */
    public boolean reaches(long position) {
        return position <= bytes || (position <= capacityBytes && extendTo(position + WriteRate.MIN_AHEAD_BYTES));
    }

    /** Returns whether all blocks below a position are already allocated. */
    public boolean covers(long position) {
        return position <= bytes;
    }

    /** Returns a background task if less than half of {@code aheadBytes} is allocated after a position. */
    public Optional<Runnable> extension(long position, long aheadBytes) {
        if (taskPending || bytes >= Math.min(capacityBytes, position + aheadBytes / 2)) {
            return Optional.empty();
        }
        taskPending = true;
        // After a failure no further task is handed out, and the append that needs the space reports the error.
        return Optional.of(() -> taskPending = !extendTo(position + aheadBytes));
    }

    private synchronized boolean extendTo(long position) {
        long end = Math.min(position, capacityBytes);
        try {
            if (!closed && end > bytes) {
                Preallocation.allocateRange(directory.driver(), file, bytes, end);
                bytes = end;
                directory.onAllocated();
            }
            return !closed;
        } catch (IOException e) {
            return false;
        }
    }

    /** Waits for a running task and cancels later ones, so that the file can be cut and moved. */
    public synchronized void close() {
        closed = true;
    }
}
