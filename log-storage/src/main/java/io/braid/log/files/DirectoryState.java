package io.braid.log.files;

import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.LogFullException;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/**
 * The state shared by the logs of a directory: settings, free and reserved disk space, and failure status. Thread-safe.
 */
public final class DirectoryState {
    /** The file that identifies the directory. If it is missing, the directory is considered lost. */
    public static final String PROPERTIES_FILE = "directory.properties";

    private static final String RESERVE_FILE = "reserve";

    /** Disk space reserved for operations that free space: a small segment for deletions, and a checkpoint. */
    private static final long RESERVE_BYTES = 4 << 20;

    private static final int AMPLE_SPACE_DIVISOR = 4;

    private final Path path;
    private final FileStore store;
    private final LogListener events;
    private final NodeRuntime runtime;
    private final DiskDriver driver;
    private volatile LogConfig config;
    private volatile boolean ampleSpace;
    private volatile boolean spaceLeft = true;
    private volatile boolean failed;
    private volatile boolean reserved;

    public DirectoryState(Path path, LogConfig config, LogListener events, NodeRuntime runtime, DiskDriver driver)
            throws IOException {
        this.path = path;
        this.store = Files.getFileStore(path);
        this.config = config;
        this.events = events;
        this.runtime = runtime;
        this.driver = driver;
    }

    public NodeRuntime runtime() {
        return runtime;
    }

    public DiskDriver driver() {
        return driver;
    }

    public Path path() {
        return path;
    }

    public LogConfig config() {
        return config;
    }

    public synchronized void reconfigure(UnaryOperator<LogConfig> change) {
        config = change.apply(config);
    }

    /** Returns whether the given number of bytes can be written without falling below the minimum free space. */
    public boolean hasSpace(long bytes) throws IOException {
        return store.getUsableSpace() - bytes >= config.minFreeBytes();
    }

    /** Returns the number of bytes that can be written before the disk is full. */
    public long usableSpace() throws IOException {
        return store.getUsableSpace();
    }

    /** Returns whether a quarter of the disk was free at the last {@link #pollSpace}. */
    public boolean hasAmpleSpace() {
        return ampleSpace;
    }

    /** Returns false while disk space is low or after the directory has failed. Cheap; any thread. */
    public boolean writable() {
        return spaceLeft && !failed;
    }

    /** Returns whether an I/O error has made the directory unusable until the node restarts. */
    public boolean failed() {
        return failed;
    }

    /** Checks the free disk space in a few microseconds. Call about once per second on a background thread. */
    public void pollSpace() {
        try {
            if (!Files.exists(path.resolve(PROPERTIES_FILE))) {
                throw new NoSuchFileException(path.toString(), null, "the log directory no longer exists");
            }
            long free = store.getUsableSpace();
            ampleSpace = free >= store.getTotalSpace() / AMPLE_SPACE_DIVISOR;
            long needed = spaceLeft ? config.minFreeBytes() : config.minFreeBytes() + config.minFreeBytes() / 4;
            boolean enough = free >= needed;
            if (enough != spaceLeft) {
                spaceLeft = enough;
                events.onWritable(path, enough, free);
            }
            if (enough && !reserved) {
                reserve();
            }
        } catch (IOException e) {
            onFailed(e);
        }
    }

    /**
     * Called when a log allocates space for its next appends. A copy-on-write file system does not set that space aside, so only
     * the minimum free space prevents a fault in mapped memory, and a fast log could use it up between two polls.
     */
    public void onAllocated() {
        if (driver.copiesOnWrite(store)) {
            pollSpace();
        }
    }

    private synchronized void reserve() throws IOException {
        long bytes = Math.min(RESERVE_BYTES, config.minFreeBytes());
        Path file = path.resolve(RESERVE_FILE);
        try {
            if (bytes > 0 && !Files.exists(file)) {
                Preallocation.allocate(driver, file, bytes, bytes);
            }
            reserved = true;
        } catch (LogFullException e) {
            // The reserve is created once space is available.
        }
    }

    /** Returns the number of bytes that {@link #releaseReserve} would release. */
    public long reservedBytes() throws IOException {
        Path file = path.resolve(RESERVE_FILE);
        return Files.exists(file) ? Files.size(file) : 0;
    }

    /**
     * Releases the reserved space so that an append or rewrite that frees more space can proceed. Returns false if it
     * was already released.
     */
    public synchronized boolean releaseReserve() throws IOException {
        reserved = false;
        return Files.deleteIfExists(path.resolve(RESERVE_FILE));
    }

    /** Handles a failed background task. A full disk is transient; any other error takes the directory offline. */
    public void onWorkFailed(Exception cause) {
        if (cause instanceof IOException io && Preallocation.isNoSpace(io)) {
            pollSpace();
        } else {
            onFailed(cause);
        }
    }

    /** Takes the directory offline until the node restarts, and notifies the listener once. */
    public void onFailed(Throwable cause) {
        if (!failed) {
            failed = true;
            events.onFailed(path, cause);
        }
    }
}
