package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.entry.EntryBatch;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.retention.Retention;
import io.braid.log.retention.RetentionScan;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which records retention deletes, by examples and against a model of Kafka's segments. Each batch has one record. */
class RetentionRuleTest {
    private static final long HOUR_MS = 3600_000;
    private static final long DAY_MS = 24 * HOUR_MS;
    private static final long PRODUCER = 5;
    private static final Retention ONE_DAY = new Retention(DAY_MS, -1, 7 * DAY_MS, 1 << 20);

    @TempDir
    Path temp;

    private LogFixture log;

    @BeforeEach
    void open() {
        log = new LogFixture(temp, LogFixture.SMALL);
        log.nowMs = 1000 * DAY_MS;
    }

    @AfterEach
    void close() {
        log.close();
    }

    /** Each batch has slightly more than 1,000 bytes. */
    @ParameterizedTest
    @CsvSource({
        // ages in days, retention days, retention bytes, segment days, segment bytes, log start offset
        "3 3 0,       1,   -1, 7, 9000, 0",
        "3 3,         1,   -1, 7, 9000, 2",
        "9 8 7 3 0,   1,   -1, 7, 9000, 2",
        "3 2 0,       1,   -1, 1, 9000, 2",
        "9 3 9 0,     1,   -1, 7, 9000, 1",
        "3 3 3 3 0 0, 1,   -1, 7, 3500, 2",
        "3 3 0,       1,   -1, 7,  500, 2",
        "0 0 0 0 0,  -1, 1500, 7, 9000, 0",
        "0 0 0 0 0,  -1, 1500, 7, 2500, 2",
        "9 9 0 0 0,  -1, 1500, 7, 9000, 2",
        "0 0 0,      -1,    0, 7, 9000, 3"
    })
    void expiredBatchesStayIfTheyCouldShareAKafkaSegmentWithARetainedOne(
            String ages, long days, long bytes, long segmentDays, long segmentBytes, long logStart) throws IOException {
        for (String age : ages.split(" ", -1)) {
            append(0, log.nowMs - Long.parseLong(age) * DAY_MS, 1000);
        }
        Retention retention = new Retention(days < 0 ? -1 : days * DAY_MS, bytes, segmentDays * DAY_MS, segmentBytes);

        retain(log.log.retentionScan(), retention);
        assertThat(logStart(0)).isEqualTo(logStart);

        log.reopen();
        retain(log.log.retentionScan(), retention);
        assertThat(logStart(0)).as("after a restart").isEqualTo(logStart);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1", "2, 2"})
    void logStartStaysBeforeAGapThatCompactionHasLeft(int expired, long logStart) throws IOException {
        for (int i = 0; i < expired; i++) {
            append(0, log.nowMs - 3 * DAY_MS, 10);
        }
        ByteBuffer retained = Batches.of(39, 0, new SimpleRecord(log.nowMs, null, new byte[10]));
        EntryBatch entries = new EntryBatch();
        entries.addBatch(log.row(0), 0, retained);
        log.append(entries);

        retain(log.log.retentionScan(), new Retention(DAY_MS, -1, 1000, 1 << 20));

        assertThat(logStart(0)).isEqualTo(logStart);
    }

    @ParameterizedTest
    @CsvSource({"0", "2"})
    void logStartStaysBeforeEmptyBatches(int expired) throws IOException {
        for (int i = 0; i < expired; i++) {
            append(0, log.nowMs - 3 * DAY_MS, 10);
        }
        for (long offset = 10; offset <= 20; offset += 10) {
            ByteBuffer empty = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
            DefaultRecordBatch.writeEmptyHeader(
                    empty, (byte) 2, -1, (short) -1, -1, offset, offset, 0, TimestampType.CREATE_TIME, 1, false, false);
            EntryBatch entries = new EntryBatch();
            entries.addBatch(log.row(0), 0, empty.flip());
            log.append(entries);
        }
        append(0, log.nowMs, 10);

        retain(log.log.retentionScan(), new Retention(DAY_MS, -1, 1000, 1 << 20));

        assertThat(logStart(0)).isEqualTo(expired);
    }

    @Test
    void backfillTransactionIsRetainedUntilItsMarkerExpires() throws IOException {
        appendInTransaction(log.nowMs - 3 * DAY_MS);
        RetentionScan startedWhileOpen = log.log.retentionScan();
        commit();

        retain(startedWhileOpen, ONE_DAY);
        retain(log.log.retentionScan(), ONE_DAY);
        assertThat(logStart(0)).isZero();

        log.nowMs += DAY_MS + 1;
        retain(log.log.retentionScan(), ONE_DAY);
        assertThat(logStart(0)).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"1000, -1", "-1, 0"})
    void retentionStopsAtAnOpenTransaction(long ms, long bytes) throws IOException {
        append(0, log.nowMs - DAY_MS, 10);
        appendInTransaction(log.nowMs - DAY_MS);
        append(0, log.nowMs - DAY_MS, 10);

        retain(log.log.retentionScan(), new Retention(ms, bytes));

        assertThat(logStart(0)).isEqualTo(1);
    }

    @Test
    void retentionNeverPassesKafkaAndStillDeletes() throws IOException {
        Random random = new Random(1);
        List<Retention> settings = List.of(
                new Retention(5 * HOUR_MS, -1, 8 * HOUR_MS, 1 << 20),
                new Retention(5 * HOUR_MS, -1, 7 * DAY_MS, 20_000),
                new Retention(-1, 30_000, 7 * DAY_MS, 20_000),
                new Retention(20 * HOUR_MS, 30_000, 6 * HOUR_MS, 20_000));
        for (int partition = 0; partition < settings.size(); partition++) {
            Retention retention = settings.get(partition);
            KafkaLog kafka = new KafkaLog(retention);
            for (int step = 1; step <= 300; step++) {
                log.nowMs += random.nextLong(HOUR_MS);
                long timestampMs = log.nowMs - (random.nextInt(4) == 0 ? random.nextLong(12 * HOUR_MS) : 0);
                kafka.append(timestampMs, append(partition, timestampMs, random.nextInt(4000)));
                if (step % 100 == 50) {
                    log.reopen();
                }
                kafka.retain(log.nowMs);
                retain(log.log.retentionScan(), retention);
                log.maintain();

                assertThat(logStart(partition))
                        .as("%s, step %d", retention, step)
                        .isBetween(kafka.logStart - 40, kafka.logStart);
            }
            assertThat(kafka.logStart).isGreaterThan(250);
        }
    }

    /** Models how Kafka rolls and deletes the segments of a partition. */
    private static final class KafkaLog {
        private record Segment(long firstMs, long largestMs, long bytes, int batches) {}

        private final Retention settings;
        private final List<Segment> segments = new ArrayList<>();
        private long logStart;

        KafkaLog(Retention settings) {
            this.settings = settings;
        }

        void append(long timestampMs, int bytes) {
            Segment active = segments.isEmpty() ? null : segments.get(segments.size() - 1);
            if (active == null
                    || timestampMs - active.firstMs() > settings.segmentMs()
                    || active.bytes() + bytes > settings.segmentBytes()) {
                segments.add(new Segment(timestampMs, timestampMs, bytes, 1));
            } else {
                long largestMs = Math.max(active.largestMs(), timestampMs);
                segments.set(
                        segments.size() - 1,
                        new Segment(active.firstMs(), largestMs, active.bytes() + bytes, active.batches() + 1));
            }
        }

        void retain(long nowMs) {
            while (!segments.isEmpty()) {
                Segment oldest = segments.get(0);
                long rest = segments.stream().mapToLong(Segment::bytes).sum() - oldest.bytes();
                boolean tooLarge = settings.bytes() >= 0 && rest >= settings.bytes();
                boolean tooOld = settings.ms() >= 0 && nowMs - oldest.largestMs() > settings.ms();
                if (!tooLarge && !tooOld) {
                    return;
                }
                logStart += segments.remove(0).batches();
            }
        }
    }

    private void retain(RetentionScan scan, Retention retention) throws IOException {
        EntryBatch starts = new EntryBatch();
        for (LogStartAdvance advance : LogFixture.advances(scan, topic -> retention, log.nowMs)) {
            starts.addLogStart(
                    advance.topicIdMsb(), advance.topicIdLsb(), advance.partition(), 0, advance.newLogStart());
        }
        log.append(starts);
    }

    private long logStart(int partition) {
        return log.view(partition).logStartOffset();
    }

    private int append(int partition, long timestampMs, int valueBytes) {
        return append(partition, Batches.of(0, 0, new SimpleRecord(timestampMs, null, new byte[valueBytes])));
    }

    private void appendInTransaction(long timestampMs) {
        append(0, Batches.idempotent(0, 0, PRODUCER, (short) 0, 0, true, Batches.record(timestampMs, "history")));
    }

    private void commit() {
        append(0, EndOfTransaction.of(PRODUCER, (short) 0, true, 0, log.nowMs));
    }

    private int append(int partition, ByteBuffer batch) {
        int bytes = batch.remaining();
        BatchHeader.setBaseOffset(batch, 0, log.view(partition).nextOffset());
        EntryBatch entries = new EntryBatch();
        entries.addBatch(log.row(partition), 0, batch);
        log.append(entries);
        return bytes;
    }
}
