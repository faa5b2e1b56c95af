package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.braid.log.config.LogConfig;
import io.braid.log.config.RewriteConfig;
import io.braid.log.damage.Hole;
import io.braid.log.disk.DurableFiles;
import io.braid.log.files.LogFiles;
import io.braid.log.segment.BatchFilter;
import io.braid.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Loses files that a recovery needs after a crash, and writes them again from replicas with other segment boundaries. */
@Tag("integration")
class GapRebuildTest {
    private static final int PARTITIONS = 5;
    private static final int ENTRIES = 24;
    private static final int NO_CHECKPOINT = 1000;

    @TempDir
    Path temp;

    private final List<LogFixture> logs = new ArrayList<>();
    private int valueBytes = 5000;

    enum Loss {
        FILE,
        FILE_AND_INDEX,
        END,
        END_AND_INDEX,
        START
    }

    @AfterEach
    void close() {
        logs.forEach(LogFixture::close);
    }

    /** Writes the same entries to any log. A new epoch starts at LSN 15. */
    private LogFixture write(int perSegment, int checkpointLsn) throws IOException {
        LogConfig config = LogFixture.SMALL
                .withSegmentBytes(64 << 20, 64 << 20)
                .withCheckpointMinBytes((long) checkpointLsn * valueBytes)
                .withRewrite(new RewriteConfig(1, 1L << 40, 0.9, 1L << 40, 1000, 100, 1));
        LogFixture log = new LogFixture(temp.resolve("log" + logs.size()), config).withManualClock();
        logs.add(log);
        log.corrupted = true;
        for (int lsn = 0; lsn < ENTRIES; lsn++) {
            log.append(lsn % 2 == 0 ? 0 : 1 + lsn / 2 % (PARTITIONS - 1), lsn < 15 ? 0 : 1, 1, valueBytes);
            if (lsn % perSegment == perSegment - 1 || lsn == ENTRIES - 1) {
                log.log.rollActive();
            }
            log.maintain();
        }
        log.log.flusher().flush();
        return log;
    }

    private static List<Long> contents(LogFixture log) {
        return IntStream.range(0, PARTITIONS).mapToObj(log::checksum).toList();
    }

    private static void settle(LogFixture log) {
        for (int i = 0; i < 3; i++) {
            log.nowMs += 30_000;
            log.maintain();
        }
    }

    private static void crash(LogFixture log, Loss loss, long... lsns) throws IOException {
        for (Segment segment : log.log.segments().all()) {
            Path file = segment.file().path();
            if (Arrays.stream(lsns).noneMatch(lsn -> segment.firstLsn() <= lsn && lsn < segment.endLsn())) {
                continue;
            }
            if (loss == Loss.FILE_AND_INDEX || loss == Loss.END_AND_INDEX) {
                Files.delete(LogFiles.index(file));
            }
            switch (loss) {
                case FILE, FILE_AND_INDEX -> Files.delete(file);
                case END, END_AND_INDEX -> DurableFiles.truncate(file, segment.endPosition() - 7000);
                case START -> DurableFiles.overwrite(file, 0, ByteBuffer.allocate((int) segment.endPosition() - 7000));
            }
        }
        log.kill(log.path.resolveSibling(log.path.getFileName() + "-killed"));
        settle(log);
        assertThat(log.log.lostEntries()).isPresent();
        assertThat(log.log.damage().areTablesComplete()).isFalse();
    }

    private static GapRebuild prepare(LogFixture log, LogFixture... donors) throws IOException {
        GapRebuild rebuild = log.log.repairs().rebuildGap().orElseThrow();
        rebuild.prepare(Arrays.stream(donors)
                .<GapRebuild.Donor>map(donor -> (from, to, epoch) ->
                        donor.log.repairs().entriesAt(from, to, epoch).get())
                .toList());
        return rebuild;
    }

    private static void install(LogFixture log, SegmentRepair repair) {
        log.log.repairs().restoreAfterClose(repair);
        log.reopen();
        settle(log);
    }

    private static void assertIntact(LogFixture log, List<Long> expected) throws IOException {
        assertThat(log.log.damage().describe()).isEmpty();
        log.corrupted = false;
        log.reopen();
        settle(log);
        assertThat(log.log.lostEntries()).isEmpty();
        assertThat(log.log.damage().describe()).isEmpty();
        assertThat(log.log.nextLsn()).isEqualTo(ENTRIES);
        assertThat(contents(log)).isEqualTo(expected);
        log.verify();
    }

    /** The segments have four entries each. The checkpoint at LSN 14 is within a segment. */
    @ParameterizedTest
    @CsvSource({
        "FILE,0,0,1000,0",
        "FILE,5,23,1000,0",
        "FILE,12,12,14,0",
        "FILE,1,17,14,14",
        "FILE_AND_INDEX,0,0,1000,0",
        "FILE_AND_INDEX,0,4,1000,0",
        "FILE_AND_INDEX,9,17,1000,0",
        "FILE_AND_INDEX,12,12,14,0",
        "FILE_AND_INDEX,8,12,14,0",
        "FILE_AND_INDEX,0,16,14,14",
        "END,9,9,1000,0",
        "END,12,23,14,0",
        "END_AND_INDEX,0,0,1000,0",
        "END_AND_INDEX,12,12,14,14",
        "START,12,12,14,0"
    })
    void returnsEveryRecord(Loss loss, long lsn, long otherLsn, int checkpointLsn, long donorMergedLsn)
            throws IOException {
        LogFixture log = write(4, checkpointLsn);
        LogFixture donor = write(7, 1);
        List<Long> expected = contents(log);
        donor.log.onCommitted(ENTRIES);
        donor.log.rewriteBelow(donorMergedLsn);
        settle(donor);
        assertThat(donor.log.startLsn()).isEqualTo(donorMergedLsn);
        crash(log, loss, lsn, otherLsn);
        log.reopen(); // A checkpoint now follows the gap.
        settle(log);

        install(log, prepare(log, donor));
        assertThat(log.log.damage().areTablesComplete()).isTrue();
        Optional<SegmentRebuild> rest = log.log.repairs().rebuildSegments();
        if (rest.isPresent()) {
            rest.get()
                    .prepare(
                            List.of(request ->
                                    SegmentDonation.read(donor.log, request).get()),
                            BatchFilter.NONE);
            install(log, rest.get());
        }
        assertIntact(log, expected);
    }

    @Test
    void fileThatExceedsOneResponseComesFromSeveralDamagedReplicas() throws IOException {
        valueBytes = Hole.MAX_BYTES / 18;
        LogFixture log = write(20, NO_CHECKPOINT);
        LogFixture one = write(3, NO_CHECKPOINT);
        LogFixture other = write(5, NO_CHECKPOINT);
        List<Long> expected = contents(log);
        crash(log, Loss.FILE_AND_INDEX, 0);
        crash(one, Loss.FILE, 18);
        crash(other, Loss.FILE_AND_INDEX, 5);

        assertThatIOException().isThrownBy(() -> prepare(log, one)).withMessageContaining("the entry at LSN 18");
        install(log, prepare(log, one, other));
        assertIntact(log, expected);
    }

    @Test
    void logThatHasContinuedKeepsItsGap() throws IOException {
        LogFixture log = write(4, NO_CHECKPOINT);
        LogFixture donor = write(7, NO_CHECKPOINT);
        crash(log, Loss.FILE_AND_INDEX, 16);
        GapRebuild prepared = prepare(log, donor);
        ByteBuffer reused = log.append(2, 2, 1, 30);
        assertThat(log.log.repairs().rebuildGap()).isEmpty();

        install(log, prepared);
        assertThat(log.view(2).readCopy(2, 1, Long.MAX_VALUE)).isEqualTo(reused);
    }

    @Test
    void errorNamesAllOffsetsThatAFileHasLost() throws IOException {
        LogFixture missing = write(8, NO_CHECKPOINT);
        LogFixture truncated = write(8, NO_CHECKPOINT);
        crash(missing, Loss.FILE, 8);
        DurableFiles.truncate(truncated.log.segments().all().get(1).file().path(), 0);
        truncated.reopen();

        for (LogFixture log : List.of(missing, truncated)) {
            assertThatIOException()
                    .isThrownBy(() -> log.view(0).readCopy(5, 1 << 20, Long.MAX_VALUE))
                    .withMessageStartingWith("offsets 5..7 are corrupt");
        }
    }
}
