package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.entry.EntryBatch;
import io.braid.log.read.PartitionView;
import io.braid.log.segment.MappingBudget;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedLogTest {
    @TempDir
    Path temp;

    private final Map<Integer, ByteArrayOutputStream> appended = new HashMap<>();

    private void append(LogFixture log, int partition, int records, int valueBytes) {
        ByteBuffer batch = log.append(partition, records, valueBytes);
        byte[] bytes = new byte[batch.remaining()];
        batch.duplicate().get(bytes);
        appended.computeIfAbsent(partition, p -> new ByteArrayOutputStream()).writeBytes(bytes);
    }

    private void assertAllThere(LogFixture log) {
        appended.forEach((partition, bytes) ->
                assertThat(log.readAll(partition)).as("partition %d", partition).isEqualTo(bytes.toByteArray()));
    }

    @Test
    void readsWhatWasAppended() {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            for (int i = 0; i < 200; i++) {
                append(log, i % 7, 1 + i % 3, i % 5 == 0 ? 30_000 : 100);
            }
            assertAllThere(log);
            assertThat(log.log.nextLsn()).isEqualTo(200);
            assertThat(log.log.segmentCount()).isGreaterThan(3);
        }
    }

    @Test
    void findsTheStartOffsetAtEveryLsnInSealedAndActiveSegments() throws Exception {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            long[][] ends = new long[101][3];
            for (int lsn = 0; lsn < 100; lsn++) {
                int partition = lsn < 5 ? 2 : lsn % 2;
                append(log, partition, 1 + lsn % 3, lsn % 7 == 0 ? 30_000 : 100);
                ends[lsn + 1] = ends[lsn].clone();
                ends[lsn + 1][partition] += 1 + lsn % 3;
                log.maintain();
            }
            assertThat(log.view(2).hot(0)).isFalse();

            for (int lsn = 0; lsn < ends.length; lsn++) {
                for (int partition = 0; partition < 3; partition++) {
                    assertThat(log.view(partition).startOffsetAt(lsn))
                            .as("partition %d, LSN %d", partition, lsn)
                            .isEqualTo(ends[lsn][partition]);
                }
            }
        }
    }

    @Test
    void batchesMayShareOneArray() {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            ByteBuffer first = Batches.filled(0, 0, 1, 50, 1);
            ByteBuffer second = Batches.filled(0, 0, 1, 50, 2);
            ByteBuffer both = ByteBuffer.allocate(first.remaining() + second.remaining())
                    .put(first.duplicate())
                    .put(second.duplicate());
            EntryBatch entries = new EntryBatch();
            entries.addBatch(log.row(0), 0, both.slice(0, first.remaining()));
            entries.addBatch(log.row(1), 0, both.slice(first.remaining(), second.remaining()));
            log.append(entries);
            assertThat(ByteBuffer.wrap(log.readAll(0))).isEqualTo(first);
            assertThat(ByteBuffer.wrap(log.readAll(1))).isEqualTo(second);
        }
    }

    @Test
    void createsNoFileBeforeFirstAppend() {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            assertThat(temp.resolve("a/shards/0")).doesNotExist();
            append(log, 0, 1, 10);
            assertThat(temp.resolve("a/shards/0")).exists();
        }
    }

    @Test
    void recoversAfterCleanShutdown() {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            for (int round = 0; round < 3; round++) {
                for (int i = 0; i < 60; i++) {
                    append(log, i % 5, 2, i % 9 == 0 ? 70_000 : 500);
                }
                log.reopen();
                assertThat(log.events.replayedEntries).isZero();
                assertAllThere(log);
            }
            assertThat(log.directory.cleanStart()).isTrue();
            assertThat(log.events.corruptions).isEmpty();
        }
    }

    @Test
    void segmentsBeyondTheMappingLimitAreReadWithoutAMapping() {
        MappingBudget budget = MappingBudget.PROCESS;
        int others = budget.mapped();
        int usual = budget.limitTo(others + 2);
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            for (int i = 0; i < 200; i++) {
                append(log, i % 7, 1 + i % 3, i % 5 == 0 ? 30_000 : 100);
            }
            assertAllThere(log);
            assertThat(budget.mapped()).isEqualTo(others + 2);

            log.reopen();
            budget.limitTo(0);
            assertAllThere(log);
            assertThat(budget.mapped()).isEqualTo(others);

            budget.limitTo(usual);
            assertAllThere(log);
            assertThat(budget.mapped()).isGreaterThan(others + 2);
        } finally {
            budget.limitTo(usual);
        }
        assertThat(budget.mapped()).isEqualTo(others);
    }

    @Test
    void recoversAfterKill() {
        try (LogFixture log = new LogFixture(temp.resolve("a0"), LogFixture.SMALL)) {
            for (int round = 1; round <= 4; round++) {
                for (int i = 0; i < 60; i++) {
                    append(log, i % 5, 2, i % 9 == 0 ? 70_000 : 500);
                    if (round % 2 == 0) {
                        log.maintain();
                    }
                }
                log.kill(temp.resolve("a" + round));
                assertThat(log.directory.cleanStart()).isFalse();
                assertAllThere(log);
            }
            assertThat(log.events.corruptions).isEmpty();
            assertThat(log.events.lostTails).isEmpty();
        }
    }

    @Test
    void sealsRolledSegmentsInTheBackground() throws Exception {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            for (int i = 0; i < 100; i++) {
                append(log, i % 5, 1, 9_000);
                log.maintain();
            }
            assertAllThere(log);
            try (var files = Files.list(temp.resolve("a/shards/0"))) {
                assertThat(files.filter(file -> file.toString().endsWith(".idx"))
                                .count())
                        .isEqualTo(log.log.segmentCount() - 1);
            }
            assertThat(log.view(0).hot(0)).isFalse();
            assertThat(log.view(4).hot(log.view(4).nextOffset() - 1)).isTrue();
        }
    }

    /** Appends single-record batches from the producers in turn. Batch n of producer p has offset n x producers + p. */
    private static void appendInTurn(LogFixture log, int producers, int batches) {
        int row = log.row(0);
        for (int i = 0; i < producers * batches; i++) {
            EntryBatch entries = new EntryBatch();
            entries.addBatch(
                    row,
                    0,
                    Batches.idempotent(
                            i, 0, i % producers, (short) 2, i / producers, Batches.record(1000, "value " + i)));
            log.append(entries);
        }
    }

    @Test
    void earlierBatchesOfProducerAreFoundAmongThoseOfOthers() throws Exception {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            appendInTurn(log, 12, 7);
            for (int pass = 0; pass < 2; pass++) {
                PartitionView view = log.view(0);
                long newest = 6 * 12 + 3;
                for (int sequence = 0; sequence <= 6; sequence++) {
                    assertThat(view.findBatch(3, (short) 2, sequence, sequence, 0, newest))
                            .hasValue(sequence * 12 + 3);
                }
                assertThat(view.findBatch(3, (short) 2, 0, 1, 0, newest)).isEmpty();
                assertThat(view.findBatch(3, (short) 1, 5, 5, 0, newest)).isEmpty();
                assertThat(view.findBatch(3, (short) 2, 4, 5, 0, newest)).isEmpty();
                log.reopen();
            }
        }
    }

    @Test
    void aBatchIsFoundAfterHundredsOfLaterOnes() throws Exception {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            appendInTurn(log, 2, 400);
            assertThat(log.view(0).findBatch(1, (short) 2, 3, 3, 0, 799)).hasValue(7);
            assertThat(log.view(0).findBatch(1, (short) 2, 3, 4, 0, 799)).isEmpty();
        }
    }

    /** Only a roll within one queue writes an end mark, and the flush mark can be outdated after a power failure. */
    @Test
    void flushedEntriesSurviveAfterAFileWithoutAnEndMark() throws Exception {
        Path copy = temp.resolve("copy");
        byte[] written;
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            log.append(0, 1, 10);
            log.log.rollActive();
            log.append(0, 1, 10);
            log.log.flusher().flush();
            written = log.readAll(0);
            LogFixture.copy(log.path, copy);
        }
        Files.delete(copy.resolve("shards/0/forced"));

        try (LogFixture log = new LogFixture(copy, LogFixture.SMALL)) {
            assertThat(log.readAll(0)).isEqualTo(written);
        }
    }

    @Test
    void duplicateBatchSearchIsBounded() throws Exception {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            appendInTurn(log, 60, 3);
            PartitionView view = log.view(0);
            assertThat(view.findBatch(0, (short) 2, 1, 1, 0, 2 * 60)).hasValue(60);
            assertThat(view.findBatch(0, (short) 2, 0, 0, 0, 2 * 60)).hasValue(PartitionView.GAVE_UP);
        }
    }

    @Test
    void searchForADeletedBatchDoesNotRuleOutADuplicate() throws Exception {
        try (LogFixture log = new LogFixture(temp.resolve("a"), LogFixture.SMALL)) {
            appendInTurn(log, 1, 8);
            deleteBefore(log, 3);
            assertThat(log.view(0).findBatch(0, (short) 2, 2, 2, 0, 7))
                    .as("sixth newest")
                    .hasValue(PartitionView.GAVE_UP);
            deleteBefore(log, 4);
            assertThat(log.view(0).findBatch(0, (short) 2, 3, 3, 0, 7)).hasValue(PartitionView.GAVE_UP);
            assertThat(log.view(0).findBatch(0, (short) 2, 4, 4, 0, 7)).hasValue(4);
            deleteBefore(log, 8);
            assertThat(log.view(0).findBatch(0, (short) 2, 6, 6, 0, 7)).hasValue(PartitionView.GAVE_UP);
        }
    }

    private static void deleteBefore(LogFixture log, long offset) {
        EntryBatch entries = new EntryBatch();
        entries.addLogStart(LogFixture.TOPIC, 1, 0, 0, offset);
        log.append(entries);
    }
}
