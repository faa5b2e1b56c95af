package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.compact.CompactionLimits;
import io.braid.log.compact.CompactionPolicy;
import io.braid.log.compact.CompactionResult;
import io.braid.log.compact.Keyed;
import io.braid.log.compact.TopicCompaction;
import io.braid.log.entry.EntryBatch;
import io.braid.log.read.EpochEnd;
import io.braid.log.read.OffsetAndTimestamp;
import io.braid.log.read.PartitionView;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import io.braid.protocol.records.FetchedRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which records of a compacted topic survive and that they can be read. */
class CompactionTest extends CompactedLog {
    @Test
    void scanThatSealsRequestsAnotherScanThatCompacts() {
        append(0, new SimpleRecord(1, new byte[] {1}, new byte[] {1}));
        append(0, new SimpleRecord(2, new byte[] {1}, new byte[] {2}));

        CompactionResult first = scan();
        assertThat(first.partitions()).isZero();
        assertThat(first.again()).isTrue();
        CompactionResult second = scan();
        assertThat(second.partitions()).isEqualTo(1);
        assertThat(second.again()).isFalse();
        assertThat(scan().again()).isFalse();
    }

    @Test
    void batchAboveADecompressionLimitStopsOnlyItsPartitionAndLosesNothing() throws IOException {
        append(0, record("b", "1"));
        append(0, record("b", "2"));
        append(0, Keyed.unreadable(2));
        append(0, record("b", "3"));
        append(1, record("c", "1"));
        append(1, record("c", "2"));

        assertThat(compact().skipped()).singleElement().asString().contains("offset 2", "empty members");
        append(0, record("b", "4"));
        assertThat(compact().skipped()).hasSize(1);

        assertThat(records(0)).containsExactly("1:b=2", "2:a=old", "3:b=3", "4:b=4");
        assertThat(records(1)).containsExactly("1:c=2");
    }

    @Test
    void newestSegmentDeletedWithACompactedOneIsNotReportedAsLost() {
        log.config = LogFixture.SMALL; // only the shutdown writes a checkpoint
        log.reopen();
        log.append(0, 1, 10);
        log.log.rollActive();
        append(0, record("a", "1"), record("a", "2"));
        compact();
        EntryBatch entries = new EntryBatch();
        entries.addTopicDeleted(COMPACTED, 1, 0);
        log.append(entries);
        log.reopen();
        log.log.onCommitted(log.log.nextLsn());
        log.maintain();
        assertThat(log.events.deleted).hasSize(3);

        log.reopen();

        assertThat(log.log.lostEntries()).isEmpty();
    }

    /** An erasure waits until the absorbed segments are gone. */
    @ParameterizedTest
    @CsvSource({"mapping", "rewriting"})
    void absorbedRunIsReplacedAlthoughALimitStopsOneOfItsPartitions(String phase) throws IOException {
        append(0, record("b", "1"));
        append(0, record("d", "1"));
        append(0, Keyed.unreadableAtEnd(2, record("a", "old"), record("x", "1")));
        append(0, record("y", "1"));
        append(1, record("c", "1"));
        assertThat(compact().skipped()).isEmpty();
        Path absorbed = shard().resolve("sorted-0000000001.log");
        assertThat(absorbed).exists();
        if (phase.equals("mapping")) {
            append(0, Keyed.unreadable(5));
        } else {
            append(0, record("a", "new"), record("d", "2"));
        }
        append(1, record("c", "x".repeat(1000)));
        List<String> before = records(0);

        assertThat(compact().skipped()).hasSize(1);

        log.reopen();
        assertThat(records(0)).isEqualTo(before);
        assertThat(absorbed).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void deletedKeyStaysDeletedWhenALimitOnTheRewriteStopsApplying(boolean firstBatch, boolean compactedBefore)
            throws IOException {
        settings = new TopicCompaction(0, 0, NEVER, 0, 0);
        long offset = firstBatch ? 0 : append(0, record("b", "1"), record("b", "2")) + 2;
        append(0, Keyed.unreadableAtEnd(offset, record("a", "old"), record("x", "1")));
        append(0, record("y", "1"));
        if (compactedBefore) {
            assertThat(compact().skipped()).isEmpty();
        }
        append(0, record("a", null));
        append(1, record("c", "1"));
        append(1, record("c", "2"));
        Map<String, String> before = latest();

        CompactionResult limited = compact();
        assertThat(limited.skipped()).singleElement().asString().contains("offset " + offset, "empty members");
        assertThat(limited.again()).isFalse();
        log.reopen();
        assertThat(latest()).isEqualTo(before);
        assertThat(records(1)).containsExactly("1:c=2");

        append(0, record("x", "2")); // the rewrite no longer copies the last record
        assertThat(compact().skipped()).isEmpty();
        append(0, record("y", "2"));
        compact();
        assertThat(latest()).doesNotContainKey("a").containsEntry("x", "2").containsEntry("y", "2");
    }

    @Test
    void looksUpSettingsOfManyTopicsOnlyIfOneMayBeCompacted() throws IOException {
        for (int topic = 20; topic < 30; topic++) {
            EntryBatch entries = new EntryBatch();
            entries.addBatch(log.log.partitions().findOrAdd(topic, 1, 0), 0, Batches.of(0, 0, record("a", "1")));
            log.append(entries);
        }
        assertThat(requestedTopics()).isEqualTo(10);
        assertThat(requestedTopics()).isZero();

        append(0, record("a", "1"));
        append(0, record("a", "2"));
        compact();
        assertThat(records(0)).containsExactly("1:a=2");
    }

    private int requestedTopics() throws IOException {
        AtomicInteger requested = new AtomicInteger();
        CompactionPolicy topics = policy();
        CompactionPolicy counted = new CompactionPolicy() {
            @Override
            public Optional<TopicCompaction> of(Uuid topic) {
                requested.incrementAndGet();
                return topics.of(topic);
            }

            @Override
            public long version() {
                return topics.version();
            }
        };
        log.log.onCommitted(log.log.nextLsn());
        log.maintain();
        log.log
                .compactionScan()
                .orElseThrow()
                .run(counted, CompactionLimits.DEFAULTS, CompactionBudget.UNLIMITED, log.nowMs);
        return requested.get();
    }

    @Test
    void keepsLastRecordOfEachKeyAtItsOffset() {
        append(0, record("a", "1"), record("b", "1"));
        append(0, record("a", "2"));
        append(0, record("c", "1"));
        append(0, record("b", "2"));
        CompactionResult result = compact();
        assertThat(records(0)).containsExactly("2:a=2", "3:c=1", "4:b=2");
        assertThat(result.partitions()).isEqualTo(1);
        assertThat(result.recordsRead()).isEqualTo(5);
        assertThat(result.recordsKept()).isEqualTo(3);
        assertThat(view(0).logStartOffset()).isZero();
        assertThat(view(0).nextOffset()).isEqualTo(5);
    }

    @Test
    void compactsBatchesThatAreLargerThanItsBuffers() {
        String large = "x".repeat(5 << 20);
        append(0, record("a", large + 1));
        append(0, record("b", large + 1));
        append(0, record("a", large + 2));
        append(0, record("c", "1"));
        compact();
        assertThat(records(0).equals(List.of("1:b=" + large + 1, "2:a=" + large + 2, "3:c=1")))
                .isTrue();
        log.reopen();
        assertThat(records(0)).hasSize(3);
    }

    @Test
    void readContinuesAfterCompactedRange() throws IOException {
        append(0, record("a", "1"));
        append(0, record("a", "2"));
        append(0, record("b", "1"));
        compact();
        append(0, record("a", "3"));
        assertThat(records(0)).containsExactly("1:a=2", "2:b=1", "3:a=3");
        assertThat(Keyed.texts(ByteBuffer.wrap(
                        LogFixture.bytes(view(0).read(3, 1000, true, Long.MAX_VALUE, LogFixture.ALLOC)))))
                .containsExactly("3:a=3@1000");
        compact();
        assertThat(records(0)).containsExactly("2:b=1", "3:a=3");
    }

    @Test
    void fetchFromAGapReturnsTheNextBatch() throws IOException {
        for (int i = 0; i < 20; i++) {
            append(0, record("a", "" + i));
        }
        append(0, record("b", "1"));
        compact();
        FetchedRecords found = view(0).read(7, 1 << 16, true, Long.MAX_VALUE, LogFixture.ALLOC);
        ByteBuffer bytes = ByteBuffer.wrap(LogFixture.bytes(found));
        assertThat(Keyed.texts(bytes)).containsExactly("19:a=19@1000");
    }

    @Test
    void maxTimestampIgnoresTheDeletedPartOfABatch() throws IOException {
        append(
                0,
                Keyed.batch(
                        Compression.NONE,
                        0,
                        3,
                        Keyed.record(900, "a", "1"),
                        Keyed.record(100, "b", "1"),
                        Keyed.record(200, "c", "1")));
        append(0, Keyed.batch(Compression.NONE, 3, 3, Keyed.record(200, "d", "1")));
        append(0, Keyed.batch(Compression.NONE, 4, 3, Keyed.record(300, "e", "1")));
        EntryBatch entries = new EntryBatch();
        entries.addLogStart(COMPACTED, 1, 0, 3, 1);
        log.append(entries);

        assertThat(view(0).maxTimestamp(4)).contains(new OffsetAndTimestamp(2, 200, 3));
        assertThat(view(0).maxTimestamp(5)).contains(new OffsetAndTimestamp(4, 300, 3));
    }

    @Test
    void timestampsAndEpochsAreFoundInCompactedSegments() throws IOException {
        append(0, Keyed.batch(Compression.NONE, 0, 3, Keyed.record(100, "a", "1")));
        append(0, Keyed.batch(Compression.NONE, 1, 3, Keyed.record(200, "b", "1")));
        append(0, Keyed.batch(Compression.NONE, 2, 4, Keyed.record(300, "a", "2")));
        append(0, Keyed.batch(Compression.NONE, 3, 4, Keyed.record(250, "a", "3")));
        append(0, Keyed.batch(Compression.NONE, 4, 6, Keyed.record(400, "b", "2")));
        append(0, Keyed.batch(Compression.NONE, 5, 6, Keyed.record(150, "c", "2")));
        compact();
        assertThat(records(0)).containsExactly("3:a=3", "4:b=2", "5:c=2");
        assertThat(view(0).offsetForTimestamp(0, 100)).contains(new OffsetAndTimestamp(3, 250, 4));
        assertThat(view(0).offsetForTimestamp(251, 100)).contains(new OffsetAndTimestamp(4, 400, 6));
        assertThat(view(0).offsetForTimestamp(401, 100)).isEmpty();
        assertThat(view(0).maxTimestamp(100)).contains(new OffsetAndTimestamp(4, 400, 6));
        assertThat(view(0).endOfEpoch(3)).isEqualTo(new EpochEnd(3, 2));
        assertThat(view(0).endOfEpoch(4)).isEqualTo(new EpochEnd(4, 4));
        assertThat(view(0).endOfEpoch(5)).isEqualTo(new EpochEnd(4, 4));
        assertThat(view(0).endOfEpoch(6)).isEqualTo(new EpochEnd(6, 6));
    }

    @Test
    void searchForARemovedBatchDoesNotRuleOutADuplicate() throws IOException {
        for (int i = 0; i < 3; i++) {
            append(0, Keyed.idempotent(i, 5, (short) 1, i, record("a", "v" + i)));
        }
        compact();
        assertThat(view(0).findBatch(5, (short) 1, 1, 1, 0, 2)).hasValue(PartitionView.GAVE_UP);
    }

    @Test
    void producersContinueAfterTheirRecordsAreRemoved() throws IOException {
        append(0, Keyed.idempotent(0, 5, (short) 1, 0, record("a", "1"), record("b", "1")));
        append(0, Keyed.idempotent(2, 6, (short) 0, 0, record("a", "2"), record("b", "2")));
        compact();
        log.reopen();
        assertThat(records(0)).containsExactly("2:a=2", "3:b=2");
        int producer = log.log.producers().find(row(0), 5);
        assertThat(log.log.producers().lastSequence(producer)).isEqualTo(1);
        assertThat(view(0).findBatch(5, (short) 1, 0, 1, 0, 1)).hasValue(0);
        removeCheckpoints();
        producer = log.log.producers().find(row(0), 5);
        assertThat(log.log.producers().lastSequence(producer)).isEqualTo(1);
        assertThat(log.log.producers().epoch(producer)).isEqualTo((short) 1);
        assertThat(view(0).nextOffset()).isEqualTo(4);
        assertThat(records(0)).containsExactly("2:a=2", "3:b=2");
    }

    private void appendInTransaction(long producer, int sequence, SimpleRecord... records) {
        long offset = log.log.partitions().nextOffset(row(0));
        append(0, Batches.idempotent(offset, 0, producer, (short) 0, sequence, true, records));
    }

    private void end(long producer, boolean commit) {
        ByteBuffer batch = EndOfTransaction.of(producer, (short) 0, commit, 0, 1000);
        BatchHeader.setBaseOffset(batch, 0, log.log.partitions().nextOffset(row(0)));
        append(0, batch);
    }

    /** Returns the records that are not aborted and precede the first open transaction. */
    private List<String> committed() {
        int row = row(0);
        long end = log.log
                .transactions()
                .lastStableOffset(row, log.log.partitions().nextOffset(row));
        List<String> texts = new ArrayList<>();
        for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(log.readAll(view(0))))
                .batches()) {
            boolean aborted = batch.isTransactional()
                    && log.log.transactions().aborted(row).contains(batch.producerId(), batch.baseOffset());
            if (batch.lastOffset() < end && !batch.isControlBatch() && !aborted) {
                batch.forEach(record ->
                        texts.add(record.offset() + ":" + Keyed.text(record.key()) + "=" + Keyed.text(record.value())));
            }
        }
        return texts;
    }

    @Test
    void abortedRecordsSupersedeNothingAndOpenTransactionsWait() throws IOException {
        append(0, record("a", "1"), record("b", "1"), record("c", "1")); // 0 to 2
        appendInTransaction(5, 0, record("a", "aborted")); // 3
        appendInTransaction(6, 0, record("b", "2")); // 4
        end(5, false);
        end(6, true);
        appendInTransaction(7, 0, record("c", "open")); // 7
        append(0, record("b", "3")); // 8

        compact();

        List<String> expected = List.of("0:a=1", "2:c=1", "4:b=2");
        assertThat(committed()).isEqualTo(expected);
        log.reopen();
        assertThat(committed()).isEqualTo(expected);
        removeCheckpoints();
        assertThat(committed()).isEqualTo(expected);

        end(7, true);
        append(0, record("a", "4")); // 10
        compact();
        compact();
        assertThat(committed()).containsExactly("7:c=open", "8:b=3", "10:a=4");
        assertThat(log.log.transactions().openCount()).isZero();
    }

    @Test
    void tombstoneOutlivesItsFirstPassByTheDeleteRetention() {
        settings = new TopicCompaction(0, 0, NEVER, 500, 0);
        append(0, record("a", "1"), record("a", null), record("b", "1"));
        compact();
        assertThat(records(0)).containsExactly("1:a=null", "2:b=1");
        log.nowMs += 499;
        append(0, record("b", "2"));
        compact();
        assertThat(records(0)).containsExactly("1:a=null", "3:b=2");
        log.nowMs += 1;
        append(0, record("b", "3"));
        compact();
        assertThat(records(0)).containsExactly("4:b=3");
    }

    @Test
    void recordsYoungerThanMinLagAreCompactedLater() {
        settings = new TopicCompaction(0, 100, NEVER, NEVER, 0);
        log.nowMs = 1050;
        append(0, Keyed.record(900, "a", "1"), Keyed.record(900, "a", "2"));
        append(0, Keyed.record(1000, "a", "3"), Keyed.record(1000, "a", "4"));
        compact();
        assertThat(records(0)).containsExactly("1:a=2", "2:a=3", "3:a=4");
        log.nowMs = 1100;
        scan();
        assertThat(records(0)).containsExactly("3:a=4");
    }

    @Test
    void waitsForTheDirtyRatioUnlessARecordIsTooOld() {
        settings = new TopicCompaction(0.5, 0, 5000, NEVER, 0);
        log.nowMs = 2000;
        append(0, record("a", "1".repeat(1000)), record("b", "1".repeat(1000)));
        compact();
        append(0, record("a", "2".repeat(1000)));
        CompactionResult result = compact();
        assertThat(result.maxDirtyRatio()).isBetween(0.3, 0.4);
        assertThat(result.partitions()).isZero();
        assertThat(records(0)).hasSize(3);
        log.nowMs = 6000;
        scan();
        assertThat(records(0)).hasSize(2);
    }

    @Test
    void scansOnlyCommittedEntries() {
        append(0, record("a", "1"));
        append(0, record("a", "2"));
        assertThat(log.log.compactionScan()).isEmpty();
        log.log.onCommitted(1);
        assertThat(log.log.compactionScan()).isEmpty();
        log.log.onCommitted(2);
        assertThat(log.log.compactionScan()).isPresent();
    }
}
