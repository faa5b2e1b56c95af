package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.config.LogConfig;
import io.braid.log.config.RewriteConfig;
import io.braid.log.damage.DamagedBatch;
import io.braid.log.damage.EntryRepair;
import io.braid.log.damage.Hole;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.DurableFiles;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryRun;
import io.braid.log.files.LogFiles;
import io.braid.log.index.BatchLocation;
import io.braid.log.read.EntryReader;
import io.braid.log.read.LogOrderReader;
import io.braid.log.segment.Segment;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Corrupts the files of open logs. Every read returns the right bytes or fails, and the scrub finds every cause of a failure. */
@Tag("integration")
class DamageTest {
    private static final int PARTITIONS = 3;
    private static final int BATCHES = 90;
    private static final LogConfig CONFIG = LogFixture.SMALL
            .withCheckpointMinBytes(64 << 10)
            .withRewrite(new RewriteConfig(1, 1L << 40, 0.9, 1L << 40, 1000, 100, 1));

    @TempDir
    Path temp;

    /** The batches in log order. Each has one record, and batch i belongs to the partition i % PARTITIONS. */
    private final List<ByteBuffer> written = new ArrayList<>();

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("braid.seeds", 64));
    }

    /** Writes the same batches to each log: sorted segments, then unsorted ones, then an active one. */
    private LogFixture write(String name) throws IOException {
        LogFixture log = new LogFixture(temp.resolve(name), CONFIG).withManualClock();
        log.corrupted = true;
        log.countRecords();
        written.clear();
        for (int i = 0; i < BATCHES; i++) {
            written.add(log.append(i % PARTITIONS, 1, i % 29 == 7 ? 70_000 : i % 4 == 0 ? 5000 : 20));
            if (i == 30 || i == 55 || i == 80) {
                log.log.rollActive();
                log.log.rewriteBelow(31);
                settle(log);
            }
        }
        log.log.flusher().flush();
        settle(log);
        return log;
    }

    private static void settle(LogFixture log) {
        for (int i = 0; i < 3; i++) {
            log.nowMs += 30_000;
            log.maintain();
        }
    }

    private static void scrub(LogFixture log) throws IOException {
        log.nowMs += 3_600_000;
        while (log.log.scrub().step(CompactionBudget.UNLIMITED, 3_600_000)) {}
        settle(log);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anyFlipOrTruncationYieldsTheRightBytesOrAnError(long seed) throws IOException {
        Random random = new Random(seed * 7919);
        try (LogFixture peer = write("peer");
                LogFixture log = write("log")) {
            assertThat(log.log.segments().all()).anyMatch(Segment::isSorted);
            assertThat(failedReads(log)).isZero();
            corrupt(log, random);
            boolean scrubFirst = random.nextBoolean();
            if (scrubFirst) {
                scrub(log);
            } else {
                failedReads(log);
                settle(log);
            }
            boolean known = log.log.damage().isDamaged();
            if (failedReads(log) > 0) {
                assertThat(known).as("the damage is known").isTrue();
                assertThatIOException().isThrownBy(log::verify);
            }
            patch(log, peer);
            fill(log, peer);
            if (!log.log.damage().needsCopy()) {
                assertThat(failedReads(log)).isZero();
            }
            assertThat(log.directory.failed()).isFalse();
            boolean wasActive = !log.log.segments().all().stream().allMatch(Segment::isSealed);
            log.reopen();
            settle(log);
            if (log.log.nextLsn() == BATCHES || !wasActive) {
                failedReads(log);
            }
        }
    }

    private void corrupt(LogFixture log, Random random) throws IOException {
        Path file;
        long position;
        if (random.nextBoolean()) { // The headers are a small part of the files.
            int i = random.nextInt(BATCHES);
            BatchLocation at = locate(log, i);
            file = fileOf(log, at);
            position = Math.max(0, at.position() + random.nextInt(-70, 30));
        } else {
            List<Path> files = DurableFiles.list(log.path.resolve("shards/0")).stream()
                    .filter(path -> path.toFile().isFile() && path.toFile().length() > 0)
                    .sorted()
                    .toList();
            file = files.get(random.nextInt(files.size()));
            position = random.nextLong(Files.size(file));
            if (random.nextInt(3) == 0) {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    channel.truncate(position);
                }
                log.nowMs += 1000;
                return;
            }
        }
        FileCorruption.flip(file, position, random.nextInt(8));
    }

    private static BatchLocation locate(LogFixture log, int i) throws IOException {
        return log.log
                .contents()
                .index()
                .of(log.log.partitions(), log.row(i % PARTITIONS))
                .floor(i / PARTITIONS)
                .orElseThrow();
    }

    private static Path fileOf(LogFixture log, BatchLocation at) {
        return log.log.segments().list().get(at.segment()).file().path();
    }

    private static void flipBatch(LogFixture log, int i, int at) throws IOException {
        FileCorruption.flip(fileOf(log, locate(log, i)), locate(log, i).position() + at, 0);
    }

    private static void patch(LogFixture log, LogFixture peer) throws IOException {
        for (DamagedBatch batch : log.log.damage().batches(10)) {
            ByteBuffer copy = peer.log
                    .repairs()
                    .batchAt(batch.partition(), batch.at().baseOffset())
                    .get()
                    .orElseThrow();
            assertThat(log.log.damage().patch(batch, copy)).isTrue();
        }
    }

    /** Fills the holes from one peer, and reopens the log if it has a gap. */
    private static void fill(LogFixture log, LogFixture peer) throws IOException {
        EntryRepair repair = log.log.repairs().repairEntries();
        for (Hole hole : repair.holes()) {
            if (!repair.correct(hole)) {
                repair.patch(
                        hole,
                        List.of(peer.log
                                .repairs()
                                .entriesAt(hole.fromLsn(), hole.toLsn(), repair.epochOf(hole))
                                .get()));
            }
        }
        if (repair.needsReplay() && log.log.repairs().replayAfterClose(repair)) {
            Path keyIndex =
                    new LogFiles(log.log.segments().all().get(0).file().path().getParent()).keyManifest();
            Files.writeString(keyIndex, "built during the gap");
            log.close();
            assertThat(keyIndex).doesNotExist();
            log.open();
            settle(log);
        }
    }

    /** Overwrites the bytes from a batch's header, including its frame, to the header of a later batch. */
    private static void erase(LogFixture log, int first, int last) throws IOException {
        long from = locate(log, first).position() - EntryHeader.SIZE - 4;
        byte[] garbage = new byte[(int) (locate(log, last).position() - from)];
        new Random(first).nextBytes(garbage);
        DurableFiles.overwrite(fileOf(log, locate(log, first)), from, ByteBuffer.wrap(garbage));
    }

    private void assertRepaired(LogFixture log) throws IOException {
        assertThat(log.log.damage().describe()).isEmpty();
        assertThat(failedReads(log)).isZero();
        log.verify();
        log.corrupted = false;
        log.reopen();
        assertThat(log.log.lostEntries()).isEmpty();
        assertThat(failedReads(log)).isZero();
    }

    /** Covers the first and last entries of segments, and the active segment. */
    @Test
    void replicasWithCorruptHeadersInDifferentPlacesRepairEachOther() throws IOException {
        try (LogFixture one = write("one");
                LogFixture other = write("other")) {
            erase(one, 31, 33);
            erase(one, 55, 55);
            erase(one, 85, 86);
            erase(other, 34, 34);
            erase(other, 56, 60);
            scrub(one);
            scrub(other);
            assertThat(one.log.damage().describe()).contains("-1 offsets 10..10", "-1 offsets 18..18");

            fill(one, other);
            fill(other, one);

            assertRepaired(one);
            assertRepaired(other);
        }
    }

    @Test
    void holeIsCombinedFromSeveralReplicasThatHaveItsEpoch() throws IOException {
        try (LogFixture log = write("log");
                LogFixture one = write("one");
                LogFixture other = write("other")) {
            erase(log, 41, 43);
            erase(one, 41, 41);
            erase(other, 43, 43);
            scrub(log);
            EntryRepair repair = log.log.repairs().repairEntries();
            Hole hole = repair.holes().get(0);
            ByteBuffer first = one.log.repairs().entriesAt(41, 44, 0).get();

            assertThat(one.log.repairs().entriesAt(41, 44, 1).get().hasRemaining())
                    .isFalse();
            assertThat(repair.patch(hole, List.of(first))).isFalse();
            assertThat(repair.patch(
                            hole,
                            List.of(
                                    first,
                                    other.log.repairs().entriesAt(41, 44, 0).get())))
                    .isTrue();
            assertRepaired(log);
        }
    }

    /** Covers the frame, and each field of the header. */
    @ParameterizedTest
    @ValueSource(ints = {-68, -65, -64, -60, -59, -57, -49, -45, -41, -30, -18, -9, -1})
    void flippedBitInAHeaderNeedsNoOtherReplica(int at) throws IOException {
        try (LogFixture log = write("log")) {
            flipBatch(log, 42, at);
            scrub(log);
            EntryRepair repair = log.log.repairs().repairEntries();

            assertThat(repair.correct(repair.holes().get(0))).isTrue();
            assertRepaired(log);
        }
    }

    @Test
    void gapsThatRecoveryFindsAfterACrashAreNamedAndReplayed() throws IOException {
        try (LogFixture one = write("one");
                LogFixture other = write("other")) {
            flipBatch(one, 83, 62);
            erase(other, 85, 87);
            for (LogFixture log : List.of(one, other)) {
                log.kill(log.path.resolveSibling(log.path.getFileName() + "-killed"));
                settle(log);
                assertThat(log.log.lostEntries()).isPresent();
            }
            other.reopen(); // Its checkpoint now hides the gap.
            settle(other);
            assertThat(one.log.damage().describe()).contains("-2 offsets 27..27");

            fill(other, one);
            fill(one, other);

            assertRepaired(one);
            assertRepaired(other);
        }
    }

    @Test
    void logThatHasContinuedAfterAGapRejectsItsBatches() throws IOException {
        try (LogFixture log = write("log");
                LogFixture peer = write("peer")) {
            flipBatch(log, 87, 62);
            log.kill(temp.resolve("killed"));
            ByteBuffer reused = log.append(0, 1, 30);
            settle(log);

            fill(log, peer);

            assertThat(log.log.damage().isDamaged()).isTrue();
            assertThat(log.view(0).readCopy(29, 1, Long.MAX_VALUE)).isEqualTo(reused);
        }
    }

    /** Reads by partition, in log order and as a follower, and asserts that no read changes or omits a batch. */
    private int failedReads(LogFixture log) {
        int failed = 0;
        for (int i = 0; i < BATCHES; i++) {
            try {
                ByteBuffer bytes = ByteBuffer.wrap(LogFixture.bytes(log.view(i % PARTITIONS)
                        .read(i / PARTITIONS, 1 << 17, true, Long.MAX_VALUE, LogFixture.ALLOC)));
                assertThat(bytes.hasRemaining()).isTrue();
                for (int at = 0, next = i;
                        at < bytes.limit();
                        at += BatchHeader.sizeInBytes(bytes, at), next += PARTITIONS) {
                    assertThat(bytes.slice(at, BatchHeader.sizeInBytes(bytes, at)))
                            .isEqualTo(written.get(next));
                }
            } catch (IOException e) {
                failed++;
            }
        }
        try {
            int[] next = {0};
            log.log.entries().read(new LogOrderReader(), 0, BATCHES, Integer.MAX_VALUE, (msb, lsb) -> true, batch -> {
                assertThat(batch.offset()).isEqualTo(next[0]);
                assertThat(batch.records()).isEqualTo(written.get(next[0]++));
                return true;
            });
            assertThat(next[0]).isEqualTo(BATCHES);
        } catch (IOException e) {
            failed++;
        }
        try {
            for (long lsn = log.log.startLsn(); lsn < BATCHES; ) {
                EntryRun run = new EntryReader().read(log.log.entries(), lsn, 1 << 16, LogFixture.ALLOC);
                lsn = run.endLsn();
                run.release();
            }
        } catch (IOException e) {
            failed++;
        }
        return failed;
    }

    /** Covers a sorted, an unsorted and the active segment, and each field that a batch's CRC omits. */
    @ParameterizedTest
    @ValueSource(ints = {0, 9, 13, 16, 18, 62})
    void replicasThatAreCorruptInDifferentPlacesRepairEachOther(int at) throws IOException {
        try (LogFixture one = write("one");
                LogFixture other = write("other")) {
            for (int i : new int[] {7, 40, 85}) {
                flipBatch(one, i, at);
                flipBatch(other, i + 1, at);
            }
            scrub(one);
            scrub(other);
            assertThat(one.log.damage().needsCopy()).isFalse();
            assertThat(one.log.damage().describe())
                    .contains("-1 offsets 2..2", "-1 offsets 13..13", "-1 offsets 28..28");
            DamagedBatch first = one.log.damage().batches(1).get(0);
            assertThat(one.log.damage().patch(first, written.get(0))).isFalse();
            patch(one, other);
            patch(other, one);
            for (LogFixture log : List.of(one, other)) {
                assertThat(log.log.damage().isDamaged()).isFalse();
                log.verify();
                log.corrupted = false;
                log.reopen();
                assertThat(failedReads(log)).isZero();
            }
        }
    }

    @Test
    void followerThatIsBeyondACorruptEntryCatchesUp() throws IOException {
        try (LogFixture log = write("log")) {
            flipBatch(log, 42, -8);
            EntryRun run = new EntryReader().read(log.log.entries(), 43, 1 << 20, LogFixture.ALLOC);
            run.release();
            assertThat(run.endLsn()).isEqualTo(56);
        }
    }

    @Test
    void readEndsBeforeACorruptBatchAndTheNextReadNamesIt() throws IOException {
        try (LogFixture log = write("log")) {
            log.readAll(0);
            flipBatch(log, 42, 62);
            assertThat(log.view(0).readCopy(13, 1 << 20, Long.MAX_VALUE)).isEqualTo(written.get(39));
            assertThatIOException()
                    .isThrownBy(() -> log.view(0).readCopy(14, 1 << 20, Long.MAX_VALUE))
                    .isInstanceOf(CorruptBatchException.class)
                    .withMessageStartingWith("offsets 14..14 are corrupt");
            assertThat(log.view(0).readCopy(15, 1, Long.MAX_VALUE)).isEqualTo(written.get(45));
        }
    }

    @Test
    void scrubReplacesCorruptIndexesAndCheckpoints() throws IOException {
        try (LogFixture log = write("log")) {
            log.reopen();
            for (Path file : DurableFiles.list(log.path.resolve("shards/0"))) {
                if (file.getFileName().toString().matches(".*\\.idx|checkpoint-.*")) {
                    FileCorruption.flip(file, Files.size(file) - 100, 0);
                }
            }
            assertThat(Problems.in(log.path)).isNotEmpty();
            scrub(log);
            assertThat(log.log.damage().isDamaged()).isFalse();
            assertThat(Problems.in(log.path)).isEmpty();
        }
    }
}
