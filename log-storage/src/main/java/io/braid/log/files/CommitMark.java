package io.braid.log.files;

import io.braid.log.disk.Checksums;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers across restarts the LSN below which a log's entries were both committed and flushed. It is the content of the log's
 * {@link ExpectedFiles} marker, so it outlives the shard's directory. A lower value is still true, so no write waits for it. But after a
 * power failure, it may be the only evidence that the last entries were lost rather than never flushed, so it is fsynced soon.
 *
 * <p>Layout, big-endian: int64 LSN, uint32 CRC32C of that LSN. Thread-safe.
 */
public final class CommitMark {
    private static final Logger LOG = LoggerFactory.getLogger(CommitMark.class);
    private static final int SIZE = Long.BYTES + Integer.BYTES;
    private static final long SAVE_INTERVAL_MS = 1000;
    private static final long FORCE_INTERVAL_MS = 5000;

    private final Path file;
    private volatile long lsn;

    // Owned by the log's owner.
    private long polledMs;
    private long forcedMs;
    private boolean unforced;

    public CommitMark(ExpectedFiles expected) throws IOException {
        file = expected.marker(ExpectedFiles.Kind.LOG);
        ByteBuffer bytes = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        lsn = bytes.capacity() == SIZE && bytes.getInt(Long.BYTES) == crc(bytes) ? bytes.getLong(0) : 0;
    }

    /** Returns the mark, or 0 if it is missing or corrupt. */
    public long lsn() {
        return lsn;
    }

    /** Raises the mark, and returns the job that saves it. Does nothing if it has done so within the last second. */
    public Optional<Runnable> poll(long safeLsn, long nowMs) {
        boolean mayForce = Math.abs(nowMs - forcedMs) >= FORCE_INTERVAL_MS;
        if ((safeLsn <= lsn && !(unforced && mayForce)) || Math.abs(nowMs - polledMs) < SAVE_INTERVAL_MS) {
            return Optional.empty();
        }
        polledMs = nowMs;
        forcedMs = mayForce ? nowMs : forcedMs;
        unforced = !mayForce;
        lsn = Math.max(lsn, safeLsn);
        return Optional.of(() -> save(mayForce));
    }

    /** Durably raises the mark. Blocks. */
    public void raise(long safeLsn) {
        if (safeLsn > lsn || unforced) {
            lsn = Math.max(lsn, safeLsn);
            save(true);
        }
    }

    /** Durably lowers the mark, before the log gives up committed entries. Blocks. */
    public void lower(long endLsn) throws IOException {
        if (endLsn < lsn) {
            lsn = endLsn;
            write(true);
        }
    }

    private void save(boolean force) {
        try {
            write(force);
        } catch (IOException e) {
            LOG.debug("event=commit_mark_not_saved file={}", file, e);
        }
    }

    private synchronized void write(boolean force) throws IOException {
        if (!Files.exists(file)) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.allocate(SIZE).putLong(0, lsn);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(bytes.putInt(Long.BYTES, crc(bytes)), 0);
            if (force) {
                channel.force(false);
            }
        } catch (IOException e) {
            if (!Preallocation.isNoSpace(e)) { // Only an empty marker needs space.
                throw e;
            }
        }
    }

    private static int crc(ByteBuffer bytes) {
        return Checksums.of(bytes.slice(0, Long.BYTES));
    }
}
