package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.config.LogConfig;
import io.braid.log.inspect.LogProblem;
import io.braid.log.read.PartitionView;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Flips a bit in, truncates or deletes each file of a log directory, one at a time. The log must either open or fail
 * with a one-line message. It must serve only data that was written, serve all intact data, and accept new data.
 */
@Tag("integration")
class CorruptFilesTest {
    private static final int PARTITIONS = 12;
    private static final int BATCHES = 100;
    private static final int ADDED_EPOCH = 9;
    private static final LogConfig CONFIG = LogFixture.SMALL.withCheckpointMinBytes(300 << 10);

    @TempDir
    static Path temp;

    /** The written batches by partition and base offset. */
    private static final Map<Integer, TreeMap<Long, byte[]>> WRITTEN = new TreeMap<>();

    private static Path stopped;
    private static Path killed;

    @BeforeAll
    static void write() {
        Path path = temp.resolve("written");
        LogFixture log = new LogFixture(path, CONFIG);
        Random random = new Random(1);
        for (int i = 0; i < BATCHES; i++) {
            int partition = i % PARTITIONS;
            ByteBuffer batch = log.append(partition, i / 100, 1 + random.nextInt(3), random.nextInt(5000));
            byte[] bytes = new byte[batch.remaining()];
            batch.get(batch.position(), bytes);
            WRITTEN.computeIfAbsent(partition, p -> new TreeMap<>())
                    .put(BatchHeader.baseOffset(ByteBuffer.wrap(bytes), 0), bytes);
            if (i % 7 == 0) {
                log.maintain();
            }
            if (i == BATCHES - 20) {
                flush(log);
            }
        }
        killed = temp.resolve("killed");
        LogFixture.copy(path, killed);
        log.close();
        stopped = path;
    }

    private static void flush(LogFixture log) {
        try {
            log.log.flusher().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void inspectionFindsNoProblemsInIntactFiles() throws IOException {
        assertThat(Problems.in(stopped)).isEmpty();
        assertThat(Problems.in(killed)).isEmpty();
    }

    @TestFactory
    Stream<DynamicTest> afterCleanShutdown() throws IOException {
        return cases(stopped);
    }

    @TestFactory
    Stream<DynamicTest> afterAKill() throws IOException {
        return cases(killed);
    }

    private static Stream<DynamicTest> cases(Path origin) throws IOException {
        return FileCorruption.all(origin).stream()
                .map(corruption -> corruption.test(origin, temp.resolve("damaged"), CONFIG, CorruptFilesTest::check));
    }

    private static void check(LogFixture log, List<LogProblem> problems, Path corrupt) {
        Found first = readAll(log);
        if (first.missing > 0 && !corrupt.toString().endsWith(".cq4")) {
            assertThat(problems).as("problems found by inspection").isNotEmpty();
        }
        if (isIndex(corrupt)) {
            // Index corruption is detected on first use: the read fails, and the index is then rebuilt.
            log.maintain();
            first = readAll(log);
        }
        if (!mayHoldBatches(corrupt)) {
            assertThat(first.missing).as("batches that are not served").isZero();
        } else {
            assertThat(first.missing).isLessThanOrEqualTo(BATCHES / 2);
            if (first.missing > 0) {
                assertThat(first.errors + log.events.corruptions.size() + log.events.lostTails.size())
                        .isPositive();
            }
            if (first.missing > 0 && corrupt.toString().endsWith(".log")) {
                FileCorruption.assertCannotBeMoved(log);
            }
        }
        Map<Integer, byte[]> added = new TreeMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            ByteBuffer batch = log.append(partition, ADDED_EPOCH, 1, 100);
            byte[] bytes = new byte[batch.remaining()];
            batch.get(batch.position(), bytes);
            added.put(partition, bytes);
        }
        log.maintain();
        Found second = readAll(log);
        assertThat(second.missing).isLessThanOrEqualTo(first.missing);
        assertThat(log.directory.failed()).isFalse();
        log.reopen();
        Found third = readAll(log);
        assertThat(third.missing).isLessThanOrEqualTo(first.missing);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(last(log, partition)).isEqualTo(added.get(partition));
        }
    }

    private static byte[] last(LogFixture log, int partition) {
        PartitionView view = log.view(partition);
        try {
            return LogFixture.bytes(view.read(view.nextOffset() - 1, 1, true, Long.MAX_VALUE, LogFixture.ALLOC));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isSealed(Path file) {
        return file.toString().endsWith(".log");
    }

    private static boolean isIndex(Path file) {
        return file.toString().endsWith(".idx");
    }

    private static boolean mayHoldBatches(Path file) {
        return isSealed(file)
                || file.toString().endsWith(".cq4")
                || file.getFileName().toString().equals("forced");
    }

    private record Found(int missing, int errors) {}

    /** Reads everything like a client that skips unreadable batches, and checks that every batch was written. */
    private static Found readAll(LogFixture log) {
        int missing = 0;
        int errors = 0;
        for (Map.Entry<Integer, TreeMap<Long, byte[]>> written : WRITTEN.entrySet()) {
            TreeMap<Long, byte[]> expected = new TreeMap<>(written.getValue());
            PartitionView view = log.view(written.getKey());
            long end = view.nextOffset();
            long offset = 0;
            while (offset < end) {
                byte[] bytes;
                try {
                    bytes = LogFixture.bytes(view.read(offset, 1 << 14, true, Long.MAX_VALUE, LogFixture.ALLOC));
                } catch (IOException e) {
                    offset++;
                    errors++;
                    continue;
                }
                if (bytes.length == 0) {
                    break;
                }
                ByteBuffer run = ByteBuffer.wrap(bytes);
                for (int at = 0; at < bytes.length; ) {
                    int size = BatchHeader.sizeInBytes(run, at);
                    long base = BatchHeader.baseOffset(run, at);
                    byte[] was = written.getValue().get(base);
                    if (BatchHeader.leaderEpoch(run, at) == ADDED_EPOCH) {
                        // If the end of the log was lost, its offsets are reused.
                        assertThat(BatchHeader.verifyCrc(run, at, size)).isTrue();
                    } else {
                        assertThat(Arrays.copyOfRange(bytes, at, at + size)).isEqualTo(was);
                        expected.remove(base);
                    }
                    offset = BatchHeader.lastOffset(run, at) + 1;
                    at += size;
                }
            }
            missing += expected.size();
        }
        return new Found(missing, errors);
    }
}
