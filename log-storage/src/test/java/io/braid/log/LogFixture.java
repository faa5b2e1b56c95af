package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.config.LogConfig;
import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.LocalFile;
import io.braid.log.disk.SegmentStore;
import io.braid.log.disk.SharedMemory;
import io.braid.log.entry.EntryBatch;
import io.braid.log.read.PartitionView;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.retention.RetentionPolicy;
import io.braid.log.retention.RetentionScan;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import io.braid.protocol.runtime.NodeClock;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** A directory with one shard's log, which a test can close, abandon like a killed process, and reopen. */
final class LogFixture implements AutoCloseable {
    static final ByteBufAllocator ALLOC = UnpooledByteBufAllocator.DEFAULT;
    static final long TOPIC = 7;
    static final LogConfig SMALL =
            LogConfig.defaults().withSegmentBytes(192 << 10, 192 << 10).withMinFreeBytes(0);

    final Events events = new Events();
    LogConfig config;
    SegmentStore store = SegmentStore.LOCAL;
    DiskDriver driver = LogDirectory.SYSTEM_DRIVER;
    NodeRuntime runtime = NodeRuntime.SYSTEM;
    SharedMemory memory;
    Path path;
    LogDirectory directory;
    SharedLog log;
    long nowMs = 1_000_000;
    /** Set if the test has corrupted the files, so that an inspection may find problems. */
    boolean corrupted;
    /** Whether new entries use one LSN per record. */
    boolean counts;

    LogFixture(Path path, LogConfig config) {
        this(path, config, SharedMemory.NONE);
    }

    LogFixture(Path path, LogConfig config, SharedMemory memory) {
        this.memory = memory;
        this.path = path;
        this.config = config;
        open();
    }

    void open() {
        try {
            directory = LogDirectory.open(path, config, events, store, runtime, driver, memory);
            log = directory.open(0);
            if (counts) {
                log.countRecords();
            }
        } catch (IOException | LogDirectoryException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Reopens the log with a clock that advances only with {@link #nowMs}. */
    LogFixture withManualClock() {
        runtime = runtime.withClock(new NodeClock() {
            @Override
            public long nowNs() {
                return nowMs * 1_000_000;
            }

            @Override
            public long wallMs() {
                return nowMs;
            }
        });
        reopen();
        return this;
    }

    /** Makes new entries use one LSN per record. */
    void countRecords() {
        counts = true;
        log.countRecords();
    }

    /** Simulates a kill by continuing with a copy of the files, without closing or flushing anything. */
    void kill(Path copy) {
        copy(path, copy);
        assertNoProblems(copy);
        Path old = path;
        path = copy;
        SharedLog left = log;
        LogDirectory leftDirectory = directory;
        open();
        try {
            left.close();
            leftDirectory.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        delete(old);
    }

    void reopen() {
        close();
        assertNoProblems(path);
        open();
    }

    /** Asserts that an inspection finds no problems in the files left by a shutdown or kill. */
    private void assertNoProblems(Path left) {
        try {
            if (!corrupted) {
                assertThat(Problems.in(left)).isEmpty();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int row(int partition) {
        return log.partitions().findOrAdd(TOPIC, 1, partition);
    }

    /** Appends a batch at the partition's log end offset. */
    ByteBuffer append(int partition, int records, int valueBytes) {
        return append(partition, 0, records, valueBytes);
    }

    ByteBuffer append(int partition, int leaderEpoch, int records, int valueBytes) {
        int row = row(partition);
        long offset = log.partitions().nextOffset(row);
        ByteBuffer batch = Batches.filled(offset, leaderEpoch, records, valueBytes, offset * 31 + partition);
        EntryBatch entries = new EntryBatch();
        entries.addBatch(row, leaderEpoch, batch);
        append(entries);
        return batch;
    }

    long append(EntryBatch entries) {
        try {
            return log.append(entries, nowMs);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    PartitionView view(int partition) {
        return log.view(row(partition));
    }

    /** Returns all readable batches of a partition, concatenated. */
    byte[] readAll(int partition) {
        return readAll(view(partition));
    }

    byte[] readAll(PartitionView view) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        readAll(view, out::writeBytes);
        return out.toByteArray();
    }

    /** Returns the checksum of {@link #readAll(int)}, for batches that are too large to hold twice. */
    long checksum(int partition) {
        CRC32C sum = new CRC32C();
        readAll(view(partition), sum::update);
        return sum.getValue();
    }

    private static void readAll(PartitionView view, Consumer<byte[]> to) {
        try {
            long offset = view.logStartOffset();
            while (offset < view.nextOffset()) {
                byte[] bytes = bytes(view.read(offset, 1 << 16, true, Long.MAX_VALUE, ALLOC));
                if (bytes.length == 0) {
                    break;
                }
                to.accept(bytes);
                offset = endOffset(bytes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long endOffset(byte[] bytes) {
        ByteBuffer batches = ByteBuffer.wrap(bytes);
        long end = -1;
        for (int at = 0; at < bytes.length; at += BatchHeader.sizeInBytes(batches, at)) {
            end = BatchHeader.lastOffset(batches, at) + 1;
        }
        return end;
    }

    static byte[] bytes(FetchedRecords records) throws IOException {
        ByteBuffer out = ByteBuffer.allocate(records.sizeInBytes());
        for (FetchedRecords.Part part : records.parts()) {
            if (part instanceof FetchedRecords.Bytes bytes) {
                ByteBuf buffer = bytes.buffer();
                byte[] copy = new byte[buffer.readableBytes()];
                buffer.getBytes(buffer.readerIndex(), copy);
                out.put(copy);
            } else if (part instanceof FetchedRecords.FileRange range) {
                ByteBuffer slice = out.slice(out.position(), range.length());
                assertThat(LocalFile.read(range.source().channel(), slice, range.position()))
                        .isTrue();
                out.position(out.position() + range.length());
            }
        }
        records.release();
        return out.array();
    }

    /** Runs all due maintenance on the calling thread. */
    void maintain() {
        Optional<Runnable> work = log.pollMaintenance(nowMs);
        while (work.isPresent()) {
            work.get().run();
            work = log.pollMaintenance(nowMs);
        }
    }

    @Override
    public void close() {
        try {
            log.close();
            directory.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Verifies the sealed segments, as a leader does before a move. */
    void verify() throws IOException {
        try (var snapshot = log.snapshot()) {
            snapshot.verify();
        }
    }

    static void copy(Path from, Path to) {
        try {
            if (Files.isDirectory(from)) {
                Files.createDirectories(to);
                try (DirectoryStream<Path> children = Files.newDirectoryStream(from)) {
                    children.forEach(child -> copy(child, to.resolve(child.getFileName())));
                }
            } else {
                Files.copy(from, to);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void delete(Path path) {
        try {
            if (Files.isDirectory(path)) {
                try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
                    children.forEach(LogFixture::delete);
                }
            }
            Files.deleteIfExists(path); // Chronicle also deletes files in the background
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs all slices and returns their log start offsets. Memory is not bounded. */
    public static List<LogStartAdvance> advances(RetentionScan scan, RetentionPolicy policy, long nowMs)
            throws IOException {
        List<LogStartAdvance> advances = new ArrayList<>();
        RetentionScan.Slice slice;
        do {
            slice = scan.next(policy, nowMs);
            advances.addAll(slice.advances());
        } while (!slice.last());
        return advances;
    }
}
