package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.config.LogConfig;
import io.braid.log.config.RewriteConfig;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.damage.EntryRepair;
import io.braid.log.damage.Hole;
import io.braid.log.disk.Checksums;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.FileStep;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryHeader;
import io.braid.log.files.LogFiles;
import io.braid.log.index.BatchLocation;
import io.braid.log.read.EntryReader;
import io.braid.log.read.LsnDeletedException;
import io.braid.log.recovery.IndexRepair;
import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loses records that no replica can provide. The other records stay readable, and every log that has the gap knows of it. */
@Tag("integration")
class GivenUpRecordsTest {
    private static final LogConfig CONFIG =
            LogFixture.SMALL.withRewrite(new RewriteConfig(1, 1L << 40, 0.9, 1L << 40, 1000, 100, 1));

    @TempDir
    Path temp;

    private LogFixture log;
    private LogFixture other;

    /** Writes three segments. Segment i has offset i of the partitions 0 and 1, in that order. */
    @BeforeEach
    void write() {
        log = new LogFixture(temp.resolve("log"), CONFIG).withManualClock();
        other = new LogFixture(temp.resolve("other"), CONFIG).withManualClock();
        log.corrupted = true;
        other.corrupted = true;
        for (int i = 0; i < 3; i++) {
            log.append(0, 1, 100);
            log.append(1, 1, 100);
            log.reopen();
        }
    }

    @AfterEach
    void close() {
        log.close();
        other.close();
    }

    private static void settle(LogFixture one) {
        one.log.onCommitted(one.log.nextLsn());
        for (int i = 0; i < 5; i++) {
            one.nowMs += 120_000;
            one.maintain();
        }
    }

    private BatchLocation middle(int partition) throws IOException {
        return log.log
                .contents()
                .index()
                .of(log.log.partitions(), log.row(partition))
                .floor(1)
                .orElseThrow();
    }

    /** Destroys the middle entries of the first partitions with their headers, and the index that names them. */
    private void destroy(int partitions) throws IOException {
        Path file = log.log.segments().list().get(middle(0).segment()).file().path();
        long from = middle(0).position() - EntryHeader.SIZE;
        BatchLocation last = middle(partitions - 1);
        log.close();
        DurableFiles.overwrite(file, from, ByteBuffer.allocate((int) (last.position() + last.sizeBytes() - from)));
        Files.delete(LogFiles.index(file));
        log.open();
        settle(log);
    }

    private void giveUp() throws IOException {
        EntryRepair repair = log.log.repairs().repairEntries();
        for (Hole hole : repair.holes()) {
            assertThat(repair.discard(hole)).isTrue();
        }
        log.log.damage().acceptLoss();
        settle(log);
        assertThat(log.log.damage().describe()).isEmpty();
    }

    private static long firstFrom(LogFixture one, long offset) throws IOException {
        return BatchHeader.baseOffset(one.view(0).readCopy(offset, 1, Long.MAX_VALUE), 0);
    }

    private static void assertMarkedGap(LogFixture one) throws IOException {
        assertThat(one.view(0).lastGivenUp()).isEqualTo(1);
        assertThat(firstFrom(one, 0)).isZero();
        assertThat(firstFrom(one, 1)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void indexWithoutItsCorruptBatchesHidesNoEarlierRecord(int partitions) throws IOException {
        destroy(partitions);
        for (int restarts = 0; restarts < 2; restarts++) {
            assertThat(log.log.damage().isDamaged()).isTrue();
            assertThat(firstFrom(log, 0)).isZero();
            assertThatIOException().isThrownBy(() -> firstFrom(log, 1)).withMessageStartingWith("offsets 1..1 ");
            log.reopen();
            settle(log);
        }

        giveUp();
        assertMarkedGap(log);
        log.log.rewriteBelow(log.log.nextLsn());
        settle(log);
        log.reopen();

        assertThat(log.log.segments().all()).noneMatch(one -> one.firstLsn() == 2 && !one.isSorted());
        assertMarkedGap(log);
    }

    @Test
    void givenUpEntryLeavesNoBytesThatAnErasureWouldMiss() throws IOException {
        BatchLocation batch = middle(0);
        Path file = log.log.segments().list().get(batch.segment()).file().path();
        log.close();
        int from = (int) batch.position() + BatchHeader.SIZE;
        byte[] value = Arrays.copyOfRange(Files.readAllBytes(file), from + 10, from + 30);
        DurableFiles.overwrite(file, batch.position() - EntryHeader.SIZE, ByteBuffer.allocate(EntryHeader.SIZE));
        Files.delete(LogFiles.index(file));
        log.open();
        settle(log);
        assertThat(Files.readAllBytes(file)).containsSequence(value);

        giveUp();

        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                .doesNotContain(new String(value, StandardCharsets.ISO_8859_1));
    }

    @Test
    void followerGetsGivenUpEntriesOnlyWithACopyOfTheLog() throws IOException {
        destroy(1);
        giveUp();

        for (int restarts = 0; restarts < 2; restarts++) {
            new EntryReader()
                    .read(log.log.entries(), 0, 1 << 20, LogFixture.ALLOC)
                    .release();
            assertThatThrownBy(() -> new EntryReader().read(log.log.entries(), 2, 1 << 20, LogFixture.ALLOC))
                    .isInstanceOf(LsnDeletedException.class);
            assertThat(log.log.repairs().entriesAt(2, 3, 0).get().hasRemaining())
                    .isFalse();
            log.reopen();
        }
        other.log.close();
        try (LogSnapshot snapshot = log.log.snapshot();
                SnapshotInstall install = other.directory.install(0, snapshot.manifest(), FileStep.NONE)) {
            snapshot.verify();
            SnapshotCopy.all(snapshot, install);
            install.finish();
        }
        other.log = other.directory.open(0);

        assertMarkedGap(other);
        assertThat(other.view(1).lastGivenUp()).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "stop", "checkpoint"})
    void copyOfAPartitionGetsTheMarkFromAFiller(String end) throws IOException {
        destroy(1);
        giveUp();

        for (long offset = 0; offset < 3; ) {
            ByteBuffer batch =
                    ByteBuffer.wrap(LogFixture.bytes(log.view(0).read(offset, 1, true, 3, LogFixture.ALLOC)));
            EntryBatch entries = new EntryBatch();
            entries.addBatch(other.row(0), 0, batch);
            other.append(entries);
            offset = BatchHeader.lastOffset(batch, 0) + 1;
        }
        assertThat(other.view(0).lastGivenUp()).isEqualTo(1);
        if (end.equals("checkpoint")) {
            settle(other);
            assertThat(new LogFiles(other.path.resolve("shards/0")).manifest())
                    .content()
                    .contains("givenup=");
        }
        if (end.equals("stop")) {
            other.reopen();
        } else {
            other.kill(temp.resolve("killed"));
        }

        assertThat(other.view(0).lastGivenUp()).isEqualTo(1);
    }

    /** The deleted segment has the last record of partition 1. Without a checkpoint, only its index shows that. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void segmentWithOnlyItsIndexIsGivenUp(boolean keepsCheckpoints) throws IOException {
        log.append(0, 1, 100);
        log.reopen();
        Path file = log.log.segments().all().get(2).file().path();
        log.close();
        Files.delete(file);
        for (Path checkpoint : keepsCheckpoints ? List.<Path>of() : new LogFiles(file.getParent()).checkpoints()) {
            Files.delete(checkpoint);
        }
        log.open();
        settle(log);
        assertThat(log.log.damage().isDamaged()).isTrue();

        assertThat(log.log.repairs().dropMissingFilesAfterClose()).isTrue();
        for (int restarts = 0; restarts < 2; restarts++) {
            log.reopen();
            settle(log);
            assertThat(log.log.lostEntries()).isEmpty();
            assertThat(log.log.damage().describe()).isEmpty();
            assertThat(firstFrom(log, 1)).isEqualTo(1);
            assertThat(firstFrom(log, 2)).isEqualTo(3);
            assertThat(log.view(0).lastGivenUp()).isEqualTo(2);
            assertThat(log.view(1).lastGivenUp()).isEqualTo(2);
            assertThat(log.log.partitions().nextOffset(log.row(1))).isEqualTo(3);
        }
    }

    @Test
    void fileThatReturnsIsNotGivenUp() throws IOException {
        Path file = log.log.segments().all().get(1).file().path();
        log.close();
        Files.move(file, temp.resolve("aside"));
        log.open();
        assertThat(log.log.repairs().dropMissingFilesAfterClose()).isTrue();

        Files.move(temp.resolve("aside"), file);
        log.reopen();

        assertThat(firstFrom(log, 1)).isEqualTo(1);
        assertThat(log.view(0).lastGivenUp()).isEqualTo(-1);
    }

    /** Extends partition 0 to six offsets, and returns the sorted segment with its first ones. */
    private Segment merge() {
        EntryBatch deletion = new EntryBatch();
        deletion.addLogStart(LogFixture.TOPIC, 1, 1, 0, 3);
        log.append(deletion);
        for (int i = 0; i < 3; i++) {
            log.append(0, 1, 100);
            log.reopen();
        }
        log.log.rewriteBelow(log.log.nextLsn());
        settle(log);
        Segment sorted = log.log.segments().all().get(0);
        assertThat(sorted.isSorted()).isTrue();
        return sorted;
    }

    /** Moves a sorted segment aside while the log recovers, and returns its original path. */
    private Path loseSortedSegment() throws IOException {
        Segment sorted = merge();
        log.close();
        Files.move(sorted.file().path(), temp.resolve("aside"));
        log.open();
        settle(log);
        assertThat(log.log.damage().describe()).contains("offsets 0..");
        return sorted.file().path();
    }

    @Test
    void sortedSegmentReturnsAfterARestart() throws IOException {
        Path file = loseSortedSegment();
        log.close();
        Files.move(temp.resolve("aside"), file);

        for (int restarts = 0; restarts < 2; restarts++) {
            log.open();
            settle(log);
            assertThat(file).exists();
            for (long offset = 0; offset < 6; offset++) {
                assertThat(firstFrom(log, offset)).isEqualTo(offset);
            }
            assertThat(log.log.damage().lacksRecords()).isFalse();
            log.close();
        }
        log.open();
        settle(log);
        giveUp();
        assertThat(log.view(0).lastGivenUp()).isEqualTo(-1);
    }

    /** Other replicas and copies have continued without its records. */
    @Test
    void sortedSegmentThatWasGivenUpDoesNotReturn() throws IOException {
        Path file = loseSortedSegment();
        giveUp();
        log.close();
        Files.move(temp.resolve("aside"), file);
        log.open();

        assertThat(firstFrom(log, 0)).isPositive();
    }

    @Test
    void gapIsNotReportedOnceItIsGivenUp() throws IOException {
        loseSortedSegment();
        assertThat(log.log.lostEntries()).isPresent();

        giveUp();

        assertThat(log.log.lostEntries()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void marksSurviveTheLossOfTheManifest(boolean deleted) throws IOException {
        destroy(1);
        giveUp();
        Path manifest = new LogFiles(log.path.resolve("shards/0")).manifest();

        for (String lost : List.of("manifest", "manifest.marks", "manifest")) {
            log.close();
            if (deleted) {
                Files.deleteIfExists(manifest.resolveSibling(lost));
            } else {
                Files.write(manifest.resolveSibling(lost), new byte[100]);
            }
            log.open();
            assertMarkedGap(log);
            assertThat(log.log.segments().list().hasAcceptedLoss()).isTrue();
        }
    }

    @Test
    void storedMarksReplaceAMissingManifest() throws IOException {
        log.close();
        Files.writeString(
                log.path.resolve("shards/0/manifest.marks"),
                Checksums.withCrcLine("version=1\nnext=1\ngone=0\ngivenup=AAAAAAAAAAcAAAAAAAAAAQ 1 2\n"));
        log.open();

        assertThat(log.view(1).lastGivenUp()).isEqualTo(2);
    }

    @Test
    void sortedIndexThatAnOpenLogHasRebuiltAroundACorruptBatchStaysIncomplete() throws IOException {
        Segment sorted = merge();
        DurableFiles.overwrite(sorted.file().path(), middle(0).position() + BatchHeader.SIZE, ByteBuffer.allocate(16));
        IndexRepair.rebuild(sorted, log.log.segments(), log.log.contents().logTag());

        log.reopen();

        assertThat(log.log.segments().all().get(0).isIncomplete()).isTrue();
    }

    @Test
    void gapThatAMoveHasCopiedIsNoLoss() throws IOException {
        for (long offset : new long[] {0, 5}) {
            EntryBatch entries = new EntryBatch();
            entries.addBatch(other.row(PartitionKey.FIRST_MOVED), 0, Batches.filled(offset, 0, 1, 10, offset));
            other.append(entries);
        }

        ByteBuffer next = other.view(PartitionKey.FIRST_MOVED).readCopy(1, 1, Long.MAX_VALUE);

        assertThat(BatchHeader.baseOffset(next, 0)).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void logWithoutCheckpointsDistinguishesDeletedRecordsFromLostOnes(boolean lost) throws IOException {
        Path middle = log.log.segments().list().get(middle(0).segment()).file().path();
        EntryBatch deletions = new EntryBatch();
        deletions.addLogStart(LogFixture.TOPIC, 1, 0, 0, 1);
        deletions.addLogStart(LogFixture.TOPIC, 1, 1, 0, 1);
        log.append(deletions);
        for (int i = 0; i < 3; i++) {
            log.reopen();
            log.append(1, 1, 100);
            settle(log);
        }
        assertThat(log.log.segments().all()).noneMatch(one -> one.firstLsn() == 0 || one.firstLsn() == 6);
        log.close();
        for (Path checkpoint : new LogFiles(log.path.resolve("shards/0")).checkpoints()) {
            Files.delete(checkpoint);
        }
        if (lost) {
            Files.delete(middle);
            Files.delete(LogFiles.index(middle));
        }
        log.open();
        settle(log);

        // A deleted segment may have held the end offset of a partition, so the replica must not lead.
        assertThat(log.log.lostEntries()).isPresent();
        if (lost) {
            assertThatIOException().isThrownBy(() -> firstFrom(log, log.view(0).logStartOffset()));
        } else {
            assertThat(log.log.lostEntries().get().reason()).startsWith("all checkpoints");
            assertThat(log.view(0).logStartOffset()).isEqualTo(1);
            assertThat(firstFrom(log, 1)).isEqualTo(1);
        }
    }
}
