package io.braid.quorum.raft;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects the metadata log when something else fills its disk. A failed write kills the Raft member, so this class
 * keeps a reserve file and releases it when space runs low. The cluster then keeps working and topics can be deleted,
 * but not created. Once that space is exhausted too, commands are rejected before they are written. Thread-safe; a
 * check takes microseconds.
 */
public final class MetadataSpace {
    static final String RESERVE_FILE = "reserve";

    /** Enough for thousands of entries, plus Ratis's segment preallocation. */
    static final long RESERVE_BYTES = 4 << 20;

    /** The free space below which the reserve is released. */
    private static final long LOW_SPACE_BYTES = 1 << 20;

    /** The free space kept for the small files that Ratis replaces: term, vote and voters. */
    private static final long MIN_FREE_BYTES = 256 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(MetadataSpace.class);

    private final Path directory;
    private final FileStore store;
    private boolean reserved;
    private long free;

    /** Creates the directory if necessary and runs the first check. */
    public MetadataSpace(Path directory) throws IOException {
        Files.createDirectories(directory);
        this.directory = directory;
        this.store = Files.getFileStore(directory);
        this.reserved = Files.exists(reserve());
        check();
    }

    /** Releases or reacquires the reserve. Call it about once per second. */
    public synchronized void check() throws IOException {
        free = store.getUsableSpace();
        if (reserved && free < LOW_SPACE_BYTES) {
            reserved = false;
            Files.deleteIfExists(reserve());
            LOG.warn(
                    "metadata log is low on disk space, rejecting topic creation directory={} free={}",
                    directory,
                    free);
            free = store.getUsableSpace();
        } else if (!reserved && free >= RESERVE_BYTES + 2 * LOW_SPACE_BYTES) {
            reserved = acquireReserve();
        }
    }

    /** Returns a rejection if the command must not be written now. */
    synchronized Optional<CommandResult> rejection(Command command) {
        try {
            check();
        } catch (IOException e) {
            return Optional.of(storageError("the directory of the metadata log cannot be used: " + e));
        }
        boolean adds = command instanceof Command.CreateTopics || command instanceof Command.CreatePartitions;
        return free < MIN_FREE_BYTES || (adds && !reserved)
                ? Optional.of(
                        storageError("no space for the metadata log: " + free + " bytes are free in " + directory))
                : Optional.empty();
    }

    /** Returns whether space is so low that a controller with more space should take over. */
    synchronized boolean isShort() {
        return !reserved;
    }

    private static CommandResult storageError(String message) {
        return CommandResult.failed(Errors.KAFKA_STORAGE_ERROR, message);
    }

    private Path reserve() {
        return directory.resolve(RESERVE_FILE);
    }

    private boolean acquireReserve() {
        try (FileChannel channel = FileChannel.open(
                reserve(), StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocate(1 << 16);
            while (channel.size() < RESERVE_BYTES) {
                channel.write(zeros.clear());
            }
            return true;
        } catch (IOException e) {
            LOG.warn("cannot reserve space for the metadata log: {}", e.toString());
            return false;
        }
    }
}
