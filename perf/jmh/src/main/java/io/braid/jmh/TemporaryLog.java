package io.braid.jmh;

import io.braid.log.LogDirectory;
import io.braid.log.LogDirectoryException;
import io.braid.log.SharedLog;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.entry.EntryBatch;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * A shared log in a temporary directory that is deleted on close. Segments are large and no maintenance runs, so
 * measurements cover only appends and reads. Owned by one thread.
 */
public final class TemporaryLog implements AutoCloseable {
    /** Id of the topic whose partitions {@link #append} writes to. */
    public static final long TOPIC_MSB = 7;

    public static final long TOPIC_LSB = 1;

    private static final long SEGMENT_BYTES = 128 << 20;

    private final Path path;
    private final LogDirectory directory;
    private final SharedLog log;
    private final EntryBatch entries = new EntryBatch();

    public TemporaryLog() throws IOException, LogDirectoryException {
        path = Files.createTempDirectory("braid-jmh-");
        LogConfig config = LogConfig.defaults()
                .withSegmentBytes(SEGMENT_BYTES, SEGMENT_BYTES)
                .withMinFreeBytes(0);
        directory = LogDirectory.open(path, config, LogListener.NONE);
        log = directory.open(0);
    }

    public SharedLog log() {
        return log;
    }

    /** Returns the partition's row, adding it if necessary. */
    public int row(int partition) {
        return log.partitions().findOrAdd(TOPIC_MSB, TOPIC_LSB, partition);
    }

    /** Appends a batch at a partition's next offset; returns its LSN. */
    public long append(int partition, ByteBuffer batch) throws IOException {
        return append(TOPIC_MSB, TOPIC_LSB, partition, batch);
    }

    /** Appends a batch to a partition of any topic and returns its LSN. */
    public long append(long idMsb, long idLsb, int partition, ByteBuffer batch) throws IOException {
        int row = log.partitions().findOrAdd(idMsb, idLsb, partition);
        BatchHeader.setBaseOffset(batch, 0, log.partitions().nextOffset(row));
        BatchHeader.setLeaderEpoch(batch, 0, 0);
        entries.addBatch(row, 0, batch);
        try {
            return log.append(entries, 1_000_000);
        } finally {
            entries.clear();
        }
    }

    @Override
    public void close() throws IOException {
        log.close();
        directory.close();
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
