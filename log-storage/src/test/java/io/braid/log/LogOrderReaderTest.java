package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.config.LogConfig;
import io.braid.log.config.RewriteConfig;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.entry.EntryBatch;
import io.braid.log.read.LogOffsets;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.OffsetAndTimestamp;
import io.braid.log.read.OrderedBatch;
import io.braid.log.read.SortedWindows;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that all partitions of a log can be read together in append order. */
@Tag("integration")
class LogOrderReaderTest {
    private static final LogConfig REWRITING = LogFixture.SMALL
            .withCheckpointMinBytes(64 << 10)
            .withRewrite(new RewriteConfig(1, 1L << 40, 0.4, 1L << 40, 1L << 40, 100, 1));

    @TempDir
    Path temp;

    private LogOrderReader reader = new LogOrderReader();

    /** A summary of a batch that was read. */
    private record Found(long offset, int partition, long baseOffset, int records) {
        static Found of(OrderedBatch batch) {
            return new Found(
                    batch.offset(),
                    batch.partition(),
                    BatchHeader.baseOffset(batch.records(), 0),
                    BatchHeader.lastOffsetDelta(batch.records(), 0) + 1);
        }
    }

    private static LogOffsets offsets(LogFixture log) {
        return log.log.entries().offsets();
    }

    private static long end(LogFixture log) {
        return offsets(log).of(log.log.nextLsn());
    }

    /** Reads to the end of the log in steps of at most {@code maxBytes} and {@code maxBatches}. */
    private List<Found> readAll(LogFixture log, long fromOffset, int maxBytes, int maxBatches) throws IOException {
        List<Found> found = new ArrayList<>();
        long end = end(log);
        long at = fromOffset;
        while (at < end) {
            int before = found.size();
            long next =
                    reader.read(log.log.entries(), at, end, maxBytes, (msb, lsb) -> msb == LogFixture.TOPIC, one -> {
                        boolean room = found.size() - before < maxBatches;
                        return room && found.add(Found.of(one));
                    });
            assertThat(next).isGreaterThan(at);
            at = next;
        }
        assertThat(at).isEqualTo(end);
        return found;
    }

    private static Found append(LogFixture log, int partition, int records, int valueBytes) {
        long offset = end(log);
        long baseOffset = log.log.partitions().nextOffset(log.row(partition));
        log.append(partition, records, valueBytes);
        return new Found(offset, partition, baseOffset, records);
    }

    /** Appends a batch of an unselected topic. */
    private static void appendOther(LogFixture log, int valueBytes) {
        int row = log.log.partitions().findOrAdd(LogFixture.TOPIC + 1, 1, 0);
        EntryBatch entries = new EntryBatch();
        entries.addBatch(row, 0, Batches.filled(log.log.partitions().nextOffset(row), 0, 2, valueBytes, 5));
        log.append(entries);
    }

    @Test
    void readContinuesAtTheBatchWhoseSinkHasThrown() throws IOException {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            append(log, 0, 1, 100);
            Found second = append(log, 1, 1, 100);
            LogOrderReader.Sink failing = batch -> {
                if (batch.offset() == second.offset()) {
                    throw new IOException("the log start is unavailable");
                }
                return true;
            };
            assertThatThrownBy(() -> reader.read(log.log.entries(), 0, end(log), 1 << 20, (msb, lsb) -> true, failing))
                    .hasMessage("the log start is unavailable");

            assertThat(readAll(log, second.offset(), 1 << 20, 10)).containsExactly(second);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5_000, 1 << 20})
    void readsBatchesOfSelectedTopicsInAppendOrder(int maxBytes) throws IOException {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            List<Found> expected = new ArrayList<>();
            for (int i = 0; i < 120; i++) {
                expected.add(append(log, i % 5, 1 + i % 3, i % 11 == 0 ? 150_000 : 700));
                appendOther(log, i % 13 == 0 ? 400_000 : 100);
                EntryBatch epochs = new EntryBatch();
                epochs.addEpochStart(i);
                epochs.addEpochStart(i);
                log.append(epochs);
                if (i % 4 == 0) {
                    log.maintain();
                }
            }
            assertThat(readAll(log, 0, maxBytes, Integer.MAX_VALUE)).isEqualTo(expected);
            assertThat(readAll(log, 0, maxBytes, 1)).isEqualTo(expected);
            log.reopen();
            assertThat(readAll(log, 0, maxBytes, 7)).isEqualTo(expected);
            for (int from : new int[] {1, 50, 119}) {
                assertThat(readAll(log, expected.get(from).offset(), maxBytes, 9))
                        .isEqualTo(expected.subList(from, expected.size()));
            }
        }
    }

    @Test
    void startsWithTheBatchThatContainsTheOffset() throws IOException {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            append(log, 0, 3, 10);
            Found second = append(log, 1, 3, 10);
            Found third = append(log, 0, 1, 10);
            assertThat(readAll(log, second.offset() + 2, 100_000, 9)).containsExactly(second, third);
            assertThat(readAll(log, third.offset() - 1, 100_000, 9)).last().isEqualTo(third);
        }
    }

    @Test
    void stopsAtTheRequestedEndOffset() throws IOException {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            Found first = append(log, 0, 3, 10);
            Found second = append(log, 1, 3, 10);
            List<Found> found = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                long next = reader.read(
                        log.log.entries(),
                        0,
                        second.offset(),
                        100_000,
                        (msb, lsb) -> true,
                        one -> found.add(Found.of(one)));
                assertThat(next).isEqualTo(second.offset());
            }
            assertThat(found).containsExactly(first, first);
            assertThat(readAll(log, second.offset(), 100_000, 9)).containsExactly(second);
        }
    }

    @Test
    void followsALogThatGrows() throws IOException {
        try (LogFixture log =
                new LogFixture(temp.resolve("a"), LogConfig.defaults().withSegmentBytes(1 << 20, 1 << 20))) {
            long at = 0;
            for (int i = 0; i < 300; i++) {
                Found one = append(log, i % 7, 2, 5_000);
                assertThat(readAll(log, at, 1 << 20, 9)).containsExactly(one);
                at = end(log);
                log.maintain();
            }
        }
    }

    @Test
    void skipsDeletedSegments() throws IOException {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            DeadLog.make(log);
            assertThat(log.log.entries().firstLsn()).isPositive();
            Found last = append(log, 50, 1, 10);
            assertThat(readAll(log, 0, 1 << 20, Integer.MAX_VALUE)).last().isEqualTo(last);
        }
    }

    /** Fills segments with mostly dead data and rewrites them. */
    private static List<Found> fillAndRewrite(LogFixture log) {
        List<Found> appended = new ArrayList<>();
        while (log.log.segmentCount() < 6) {
            for (int partition = 0; partition < 8; partition++) {
                appended.add(append(log, partition, 2, 700));
            }
            log.maintain();
        }
        EntryBatch starts = new EntryBatch();
        for (int partition = 2; partition < 8; partition++) {
            long next = log.log.partitions().nextOffset(log.row(partition));
            starts.addLogStart(LogFixture.TOPIC, 1, partition, 0, next);
        }
        log.append(starts);
        log.log.rewriteBelow(log.log.nextLsn());
        for (int i = 0; i < 40; i++) {
            log.nowMs += 120_000;
            log.maintain();
        }
        assertThat(log.events.rewritten).isNotEmpty();
        return appended;
    }

    @Test
    void nextReadReusesTheCachedWindow() throws IOException {
        SortedWindows windows = new SortedWindows(50, 1 << 20);
        reader = new LogOrderReader(windows);
        try (LogFixture log = new LogFixture(temp.resolve("a"), REWRITING)) {
            fillAndRewrite(log);
            List<Found> expected = readAll(log, 0, 1 << 20, Integer.MAX_VALUE);
            long created = windows.builtCount();
            assertThat(created).isGreaterThan(1);
            List<Found> found = new ArrayList<>();
            for (long at = 0; at < end(log); ) {
                int room = found.size() + 3;
                at = new LogOrderReader(windows)
                        .read(
                                log.log.entries(),
                                at,
                                end(log),
                                1 << 20,
                                (msb, lsb) -> msb == LogFixture.TOPIC,
                                one -> found.size() < room && found.add(Found.of(one)));
            }
            assertThat(found).isEqualTo(expected);
            assertThat(windows.builtCount()).isEqualTo(created);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 65536", "20000, 65536", "1048576, 65536", "20000, 2", "1048576, 17"})
    void mergedSegmentsAreReadInAppendOrder(int maxBytes, int batchesInOrder) throws IOException {
        reader = new LogOrderReader(new SortedWindows(batchesInOrder, 10_000));
        try (LogFixture log = new LogFixture(temp.resolve("a"), REWRITING)) {
            List<Found> appended = fillAndRewrite(log);
            for (int i = 0; i < 20; i++) {
                appended.add(append(log, i % 8, 1, 10));
            }

            List<Found> found = readAll(log, 0, maxBytes, 11);
            assertThat(appended).containsSubsequence(found);
            assertThat(found).hasSizeLessThan(appended.size() / 2);
            List<Found> live = new ArrayList<>(appended);
            live.removeIf(one -> one.partition() >= 2 && one.records() == 2);
            assertThat(found).containsSubsequence(live);
            Found middle = live.get(live.size() / 3);
            assertThat(readAll(log, middle.offset() + 1, maxBytes, 11))
                    .isEqualTo(found.subList(found.indexOf(middle), found.size()));
        }
    }

    @Test
    void findsFirstBatchAtOrAfterTimestamp() throws IOException {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            List<Found> appended = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                appended.add(append(log, 0, 2, 1_000)); // each timestamp is 1000 plus the record's offset
                appendOther(log, 1_000);
                log.maintain();
            }
            for (int i : new int[] {0, 1, 150, 299}) {
                for (long offset = 2L * i; offset < 2 * i + 2; offset++) {
                    assertThat(find(log, 1000 + offset, end(log)))
                            .contains(new OffsetAndTimestamp(appended.get(i).offset(), 1001 + 2 * i, 0));
                }
            }
            assertThat(find(log, 1600, end(log))).isEmpty();
            assertThat(find(log, 1300, appended.get(150).offset())).isEmpty();
        }
    }

    private Optional<OffsetAndTimestamp> find(LogFixture log, long timestampMs, long endOffset) throws IOException {
        return reader.find(log.log.entries(), timestampMs, endOffset, (msb, lsb) -> msb == LogFixture.TOPIC);
    }

    @Test
    void readsNothingThatWasTruncated() throws IOException {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            log.log.onCommitted(0);
            List<Found> expected = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                Found one = append(log, i, 2, 100);
                if (i < 6) {
                    expected.add(one);
                }
            }
            assertThat(readAll(log, 0, 1, 1)).hasSize(10);
            log.log.truncateTo(6, log.nowMs);
            expected.add(append(log, 3, 1, 10));
            assertThat(readAll(log, 0, 1 << 20, 9)).isEqualTo(expected);
            log.reopen();
            assertThat(readAll(log, 0, 1 << 20, 9)).isEqualTo(expected);
        }
    }

    @Test
    void neverReturnsCorruptBatches() throws IOException {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            Found first = append(log, 0, 1, 1000);
            append(log, 1, 1, 1000);
            log.reopen();
            log.corrupted = true;
            Path file = log.log.segments().all().get(0).file().path();
            FileCorruption.flip(file, Files.size(file) - 100, 3);
            List<Found> found = new ArrayList<>();
            assertThatThrownBy(() -> reader.read(
                            log.log.entries(),
                            0,
                            end(log),
                            1 << 20,
                            (msb, lsb) -> true,
                            one -> found.add(Found.of(one))))
                    .isInstanceOf(CorruptBatchException.class);
            assertThat(found).containsExactly(first);
        }
    }
}
