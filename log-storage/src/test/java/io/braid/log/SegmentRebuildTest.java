package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.braid.log.config.LogConfig;
import io.braid.log.config.RewriteConfig;
import io.braid.log.disk.DurableFiles;
import io.braid.log.entry.EntryBatch;
import io.braid.log.files.LogFiles;
import io.braid.log.segment.BatchFilter;
import io.braid.log.segment.Segment;
import io.braid.log.table.FillerBatch;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rebuilds a log's segments from a replica with other segment boundaries. */
@Tag("integration")
class SegmentRebuildTest {
    private static final LogConfig CONFIG =
            LogFixture.SMALL.withRewrite(new RewriteConfig(1, 1L << 40, 0.9, 1L << 40, 1000, 100, 1));
    private static final int PARTITIONS = 5;
    private static final int ENTRIES = 24;

    @TempDir
    Path temp;

    private LogFixture log;
    private LogFixture donor;
    private LogFixture third;
    private List<byte[]> expected;

    enum Loss {
        FILE,
        FILE_AND_INDEX,
        END,
        END_AND_INDEX,
        HEADER
    }

    @BeforeEach
    void open() {
        log = fixture("log");
        donor = fixture("donor");
        third = fixture("third");
        write(log, ENTRIES, 4, 0);
        expected = contents();
    }

    @AfterEach
    void close() {
        log.close();
        donor.close();
        third.close();
    }

    private LogFixture fixture(String name) {
        LogFixture one = new LogFixture(temp.resolve(name), CONFIG).withManualClock();
        one.corrupted = true;
        return one;
    }

    /** Partition 0 is scattered, so merges sort it. The others are absent from some segments, so their links skip those. */
    private static int partitionOf(int lsn) {
        return lsn % 2 == 0 ? 0 : 1 + lsn / 2 % (PARTITIONS - 1);
    }

    /** Writes the same entries to any log. */
    private static void write(LogFixture one, int entries, int perSegment, int leaderEpoch) {
        for (int i = 0; i < entries; i++) {
            one.append(partitionOf(i), leaderEpoch, 2, 100);
            if (i % perSegment == perSegment - 1 || i == entries - 1) {
                one.reopen();
            }
        }
    }

    private List<byte[]> contents() {
        return contents(0);
    }

    private List<byte[]> contents(int firstPartition) {
        return IntStream.range(firstPartition, PARTITIONS)
                .mapToObj(log::readAll)
                .toList();
    }

    private static void settle(LogFixture one) {
        one.log.onCommitted(one.log.nextLsn());
        for (int i = 0; i < 5; i++) {
            one.nowMs += 120_000;
            one.maintain();
        }
    }

    private static void merge(LogFixture one, long belowLsn) {
        one.log.rewriteBelow(belowLsn);
        settle(one);
        assertThat(one.log.segments().all().get(0).isSorted()).isTrue();
    }

    private static void destroy(LogFixture one, Loss loss, long... lsns) throws IOException {
        List<Segment> segments = new ArrayList<>();
        for (long lsn : lsns) {
            one.log.segments().all().stream()
                    .filter(segment -> segment.firstLsn() <= lsn && lsn < segment.endLsn())
                    .forEach(segments::add);
        }
        one.close();
        for (Segment segment : segments) {
            Path file = segment.file().path();
            if (loss == Loss.FILE_AND_INDEX || loss == Loss.END_AND_INDEX) {
                Files.deleteIfExists(LogFiles.index(file));
            }
            switch (loss) {
                case FILE, FILE_AND_INDEX -> Files.delete(file);
                case HEADER -> DurableFiles.overwrite(file, 0, ByteBuffer.allocate(32));
                case END, END_AND_INDEX -> {
                    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                        channel.truncate(segment.endPosition() - 500);
                    }
                }
            }
        }
        one.open();
        checkAll(one);
    }

    private static void checkAll(LogFixture one) {
        one.log.segments().all().forEach(segment -> segment.file().suspect());
        settle(one);
        assertThat(one.log.damage().needsCopy()).isTrue();
    }

    private SegmentRebuild prepare(BatchFilter erasures) throws IOException {
        SegmentRebuild rebuild = log.log.repairs().rebuildSegments().orElseThrow();
        rebuild.prepare(
                List.of(
                        request -> SegmentDonation.read(donor.log, request).get(),
                        request -> SegmentDonation.read(third.log, request).get()),
                erasures);
        return rebuild;
    }

    private void rebuild(BatchFilter erasures) throws IOException {
        log.log.repairs().restoreAfterClose(prepare(erasures));
        log.close();
        log.open();
    }

    private void assertIntact() throws IOException {
        log.corrupted = false;
        log.reopen();
        settle(log);
        assertThat(log.log.lostEntries()).isEmpty();
        assertThat(log.log.damage().describe()).isEmpty();
        assertThat(log.log.repairs().rebuildSegments()).isEmpty();
        assertThat(contents()).containsExactlyElementsOf(expected);
        log.verify();
    }

    @ParameterizedTest
    @CsvSource({
        "FILE,0,false,false",
        "FILE,9,false,true",
        "FILE,23,false,false",
        "FILE,5,true,false",
        "FILE_AND_INDEX,0,false,true",
        "FILE_AND_INDEX,9,false,false",
        "FILE_AND_INDEX,23,false,false",
        "FILE_AND_INDEX,5,true,true",
        "END,9,false,false",
        "END,5,true,false",
        "END_AND_INDEX,9,false,false",
        "HEADER,5,true,false"
    })
    void returnsEveryRecord(Loss loss, long lsn, boolean merged, boolean donorMerged) throws IOException {
        write(donor, ENTRIES, 7, 0);
        if (merged) {
            merge(log, 12);
        }
        if (donorMerged) {
            merge(donor, 14);
        }
        destroy(log, loss, lsn);
        log.reopen(); // The checkpoint of this recovery must not make the next one distrust the tables.
        checkAll(log);

        rebuild(BatchFilter.NONE);

        assertIntact();
    }

    @Test
    void rebuildsSeveralSegmentsFromADonorThatIsBehindAndDamagedElsewhere() throws IOException {
        write(donor, 20, 2, 0);
        destroy(donor, Loss.FILE_AND_INDEX, 9);
        destroy(log, Loss.FILE_AND_INDEX, 4, 12, 16);

        rebuild(BatchFilter.NONE);

        assertIntact();
        log.log.rewriteBelow(log.log.nextLsn());
        settle(log);
        assertIntact();
    }

    @Test
    void donorNeedsNoEntryAfterTheLastBatchAndMayDivergeThere() throws IOException {
        write(donor, ENTRIES, 7, 0);
        log.append(0, 2, 100);
        donor.append(0, 2, 100);
        donor.append(0, 2, 100);
        donor.reopen();
        EntryBatch start = new EntryBatch();
        start.addEpochStart(1);
        log.append(start);
        log.reopen();
        expected = contents();
        destroy(log, Loss.FILE, ENTRIES);

        rebuild(BatchFilter.NONE);

        assertIntact();
    }

    @Test
    void lossOfTheNewestSegmentIsNamedAndPreventsCopies() throws IOException {
        destroy(log, Loss.FILE_AND_INDEX, ENTRIES - 1);

        assertThat(log.log.damage().describe()).contains("-0 offsets 20..23");
        assertThatIOException().isThrownBy(log::verify).withMessageContaining("must be repaired");
    }

    @Test
    void waitsUntilTheDonorHasSealedItsSegment() throws IOException {
        IntStream.range(0, ENTRIES).forEach(i -> donor.append(partitionOf(i), 2, 100));
        destroy(log, Loss.FILE, 9);

        assertRejected();
        settle(donor);
        rebuild(BatchFilter.NONE);

        assertIntact();
    }

    private void assertRejected() {
        assertThatIOException()
                .isThrownBy(() -> prepare(BatchFilter.NONE))
                .withMessageContaining("no other replica has more");
        assertThat(log.path.resolve("shards/0/rebuild")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"8,0", "24,1"})
    void rejectsALogThatEndsEarlierOrHasOtherEntries(int entries, int leaderEpoch) throws IOException {
        write(donor, entries, 7, leaderEpoch);
        destroy(log, Loss.FILE_AND_INDEX, 9);

        assertRejected();
    }

    @ParameterizedTest
    @EnumSource(names = {"FILE", "FILE_AND_INDEX"})
    void combinesDonorsThatEachHaveAPart(Loss loss) throws IOException {
        write(donor, ENTRIES, 4, 0);
        write(third, ENTRIES, 2, 0);
        destroy(donor, Loss.FILE, 4, 16);
        destroy(third, Loss.FILE_AND_INDEX, 10);
        destroy(log, loss, 4, 8, 16);

        rebuild(BatchFilter.NONE);

        assertIntact();
    }

    /** Destroys the entries 0 to 3 and 8 to 11, and rebuilds all but entry 10, which has the offsets 10 and 11 of partition 0. */
    private void rebuildInPart(Loss loss) throws IOException {
        write(donor, ENTRIES, 1, 0);
        destroy(donor, Loss.FILE, 10);
        destroy(log, loss, 0, 9);
        rebuild(BatchFilter.NONE);
        checkAll(log);

        assertThat(log.log.damage().describe()).contains("-0 offsets 10..11 are missing");
        assertThatIOException().isThrownBy(log::verify);
        assertThat(contents(1)).containsExactlyElementsOf(expected.subList(1, PARTITIONS));
        assertRejected();
    }

    @ParameterizedTest
    @EnumSource(names = {"FILE", "FILE_AND_INDEX"})
    void forcedElectionGivesUpOnlyTheBatchThatNoReplicaHas(Loss loss) throws IOException {
        rebuildInPart(loss);

        log.log.damage().acceptLoss();
        settle(log);

        assertThat(log.log.damage().describe()).isEmpty();
        assertThat(log.view(0).lastGivenUp()).isEqualTo(11);
        assertThat(log.readAll(0)).hasSize(expected.get(0).length / 12 * 11 + FillerBatch.MIN_READABLE_BYTES);
    }

    @ParameterizedTest
    @EnumSource(names = {"FILE", "FILE_AND_INDEX"})
    void laterDonorCompletesAnEarlierAttempt(Loss loss) throws IOException {
        rebuildInPart(loss);
        donor.close();
        donor = fixture("empty");
        write(third, 11, 1, 0);
        destroy(third, Loss.FILE, 0, 8);

        rebuild(BatchFilter.NONE);

        assertIntact();
    }

    @Test
    void keepsADamagedFileUnlessItsReplacementIsComplete() throws IOException {
        write(donor, 9, 7, 0);
        destroy(log, Loss.END, 9);

        assertRejected();
    }

    @Test
    void takesNoRecordsThatTheDonorHasGivenUp() throws IOException {
        write(donor, 11, 7, 0);
        EntryBatch filler = new EntryBatch();
        filler.addBatch(donor.row(partitionOf(11)), 0, FillerBatch.of(200, 2, 3, 0, 0));
        donor.append(filler);
        donor.reopen();
        destroy(log, Loss.FILE, 9);

        rebuild(BatchFilter.NONE);
        checkAll(log);

        assertThat(log.log.damage().describe()).contains("-2 offsets 2..3 are missing");
    }

    @Test
    void omitsErasedRecords() throws IOException {
        write(donor, ENTRIES, 7, 0);
        destroy(log, Loss.FILE, 9);

        rebuild((key, batch) -> key.partition() != 0
                ? batch
                : FillerBatch.of(
                        BatchHeader.SIZE, BatchHeader.baseOffset(batch, 0), BatchHeader.lastOffset(batch, 0), 0, 0));

        assertThat(log.readAll(0)).hasSize(expected.get(0).length / 12 * 10 + 2 * BatchHeader.SIZE);
        assertThat(log.readAll(1)).isEqualTo(expected.get(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 12})
    void segmentThatIsSealedDuringTheLossLinksToTheRebuiltOne(int lostEntries) throws IOException {
        write(donor, ENTRIES, 7, 0);
        List<byte[]> before = expected;
        long[] lost = LongStream.iterate(ENTRIES - lostEntries, lsn -> lsn < ENTRIES, lsn -> lsn + 4)
                .toArray();
        destroy(log, Loss.FILE_AND_INDEX, lost);
        write(log, 8, 8, 0);
        checkAll(log);

        rebuild(BatchFilter.NONE);

        expected = contents();
        assertIntact();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(expected.get(partition)).startsWith(before.get(partition));
        }
    }

    @Test
    void killBeforeTheInstallationKeepsTheLoss() throws IOException {
        write(donor, ENTRIES, 7, 0);
        destroy(log, Loss.FILE_AND_INDEX, 9);
        prepare(BatchFilter.NONE);

        log.kill(temp.resolve("killed"));
        checkAll(log);
        rebuild(BatchFilter.NONE);

        assertIntact();
    }

    /** The tables then lack the producers and transactions of the lost entries, although later checkpoints are beyond them. */
    @Test
    void neverTrustsTablesThatWereReplayedAcrossAGap() throws IOException {
        Path lost = log.log.segments().all().get(2).file().path();
        log.close();
        Files.delete(lost);
        new LogFiles(lost.getParent()).removeCheckpointsAbove(0);
        log.open();

        for (int restarts = 0; restarts < 3; restarts++) {
            checkAll(log);
            assertThat(log.log.damage().areTablesComplete()).isFalse();
            assertThat(log.log.repairs().rebuildSegments()).isEmpty();
            log.reopen();
        }
    }
}
