package io.braid.broker.empty;

import io.braid.log.disk.DurableFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an {@link EmptySince} across restarts. The file has ages instead of times, so that a wrong wall clock cannot delete a
 * topic early. An outdated file is safe, because a write changes a topic's key. Used by one thread at a time; blocks.
 */
final class EmptySinceFile {
    static final long INTERVAL_MS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(EmptySinceFile.class);
    private static final int VERSION = 1;

    private final Path file;
    private long nextWriteMs = Long.MIN_VALUE;

    EmptySinceFile(Path directory) {
        this.file = directory.resolve("empty-topics");
    }

    /** Returns an empty table if the file is missing or unusable. */
    EmptySince read(int maxEntries, long nowMs) {
        nextWriteMs = nowMs + INTERVAL_MS;
        EmptySince table = new EmptySince();
        if (!Files.exists(file)) {
            return table;
        }
        CRC32C crc = new CRC32C();
        try (DataInputStream in =
                new DataInputStream(new CheckedInputStream(new BufferedInputStream(Files.newInputStream(file)), crc))) {
            if (in.readInt() != VERSION) {
                throw new IOException("unknown version");
            }
            for (int left = in.readInt(); left > 0; left--) {
                long key = in.readLong();
                long ageMs = in.readLong();
                if (table.size() < maxEntries) {
                    table.put(key, nowMs - ageMs);
                }
            }
            if ((int) crc.getValue() != in.readInt()) {
                throw new IOException("CRC mismatch");
            }
            return table;
        } catch (IOException e) {
            LOG.warn("event=empty_topics_not_read file={} reason=\"{}\"", file, e.toString());
            return new EmptySince();
        }
    }

    /** Replaces the file, at most once per {@link #INTERVAL_MS}. */
    void save(EmptySince table, long nowMs) {
        if (nowMs < nextWriteMs) {
            return;
        }
        nextWriteMs = nowMs + INTERVAL_MS;
        try {
            if (table.size() == 0) {
                Files.deleteIfExists(file);
            } else {
                write(table, nowMs);
            }
        } catch (IOException e) {
            LOG.warn("event=empty_topics_not_saved file={} reason=\"{}\"", file, e.toString());
        }
    }

    private void write(EmptySince table, long nowMs) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        CRC32C crc = new CRC32C();
        try (DataOutputStream out = new DataOutputStream(
                new CheckedOutputStream(new BufferedOutputStream(Files.newOutputStream(temporary)), crc))) {
            out.writeInt(VERSION);
            out.writeInt(table.size());
            table.writeAges(out, nowMs);
            out.writeInt((int) crc.getValue());
            out.flush();
            DurableFiles.force(temporary);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
