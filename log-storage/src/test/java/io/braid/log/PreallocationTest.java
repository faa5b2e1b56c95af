package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.braid.log.config.LogConfig;
import io.braid.log.rows.ScratchDirectory;
import io.braid.log.segment.Segment;
import io.braid.log.write.NativeDriver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that the space allocated ahead of a log follows its write rate. */
class PreallocationTest {
    private static final long MIB = 1 << 20;
    private static final LogConfig LARGE =
            LogConfig.defaults().withSegmentBytes(32 * MIB, 128 * MIB).withMinFreeBytes(0);

    private final ScratchDirectory directory = new ScratchDirectory();

    @AfterEach
    void removeFiles() {
        directory.close();
    }

    /** Appends 300 KB per second. */
    private static void writeSlowly(LogFixture log, int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            log.append(0, 1, 30_000);
            log.nowMs += 100;
            log.maintain();
        }
    }

    /** Returns the allocated bytes beyond the entries in Chronicle's directory. Java cannot count a file's blocks. */
    private static long spareBytes(LogFixture log) throws IOException, InterruptedException {
        Path queue = active(log).file().path().getParent();
        assumeFalse(new NativeDriver().copiesOnWrite(Files.getFileStore(queue)), "du does not show allocated ranges");
        Process du = new ProcessBuilder("du", "-sk", queue.toString()).start();
        String output = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(du.waitFor()).isZero();
        return 1024 * Long.parseLong(output.split("\\s", -1)[0]) - active(log).endPosition();
    }

    private static Segment active(LogFixture log) {
        return log.log.segments().all().get(log.log.segments().all().size() - 1);
    }

    @Test
    void slowLogAllocatesOnlyAFewMibAhead() throws Exception {
        try (LogFixture log = new LogFixture(directory.path(), LARGE)) {
            for (int i = 0; i < 5; i++) {
                writeSlowly(log, 7);
                assertThat(spareBytes(log)).isBetween(MIB, 4 * MIB);
            }
            assertThat(log.log.segments().all()).hasSize(1);
        }
    }

    @Test
    void fastLogAllocatesFarAhead() throws Exception {
        try (LogFixture log = new LogFixture(directory.path(), LARGE)) {
            for (int i = 0; i < 100; i++) {
                log.append(0, 1, 100_000);
                log.maintain();
            }
            assertThat(spareBytes(log)).isGreaterThan(5 * MIB);
        }
    }

    @Test
    void appendsAllocateSpaceThemselvesIfMaintenanceIsLate() throws Exception {
        try (LogFixture log = new LogFixture(directory.path().resolve("first"), LARGE)) {
            for (int i = 0; i < 50; i++) {
                log.append(0, 1, 100_000);
            }
            assertThat(log.log.segments().all()).hasSize(1);
            assertThat(spareBytes(log)).isPositive();

            long checksum = log.checksum(0);
            log.kill(directory.path().resolve("second"));
            assertThat(log.checksum(0)).isEqualTo(checksum);
        }
    }

    @Test
    void segmentsThatFillUpDouble() {
        try (LogFixture log = new LogFixture(directory.path(), LARGE.withSegmentBytes(MIB, 128 * MIB))) {
            writeSlowly(log, 25);

            assertThat(log.log.segments().all().subList(0, 3))
                    .map(segment -> segment.endPosition() / MIB + 1)
                    .containsExactly(1L, 2L, 4L);
        }
    }

    @Test
    void busyLogRollsIntoThePreallocatedFileWithoutGrowingItsSegments() throws IOException {
        LogConfig config = LARGE.withSegmentBytes(4 * MIB, 128 * MIB).withRollMs(5000);
        try (LogFixture log = new LogFixture(directory.path(), config)) {
            Set<Path> queues = new HashSet<>();
            for (int i = 0; i < 30; i++) {
                writeSlowly(log, 1);
                queues.add(active(log).file().path().getParent());
            }
            assertThat(queues).hasSize(1);
            assertThat(log.log.segments().all()).hasSize(6);
            assertThat(Files.size(active(log).file().path())).isLessThan(16 * MIB);

            log.nowMs += 1000;
            log.maintain();
            assertThat(log.log.segments().all()).allMatch(Segment::isSealed);
            assertThat(queues.iterator().next()).doesNotExist();
        }
    }
}
