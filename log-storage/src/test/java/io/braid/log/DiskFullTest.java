package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.braid.log.config.LogConfig;
import io.braid.log.disk.CachedPages;
import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.DocumentQueue;
import io.braid.log.disk.LogFullException;
import io.braid.log.entry.EntryBatch;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.retention.Retention;
import io.braid.log.retention.RetentionPolicy;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs on an 8 MiB file system. Skipped if a tmpfs cannot be mounted. */
@Timeout(30)
class DiskFullTest {
    private static final LogConfig CONFIG = LogConfig.defaults().withSegmentBytes(256 << 10, 1 << 20);

    @TempDir
    Path temp;

    private Path disk;

    @BeforeEach
    void mount() throws Exception {
        disk = Files.createDirectory(temp.resolve("disk"));
        assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", disk.toString()) == 0);
    }

    @AfterEach
    void unmount() throws Exception {
        run("umount", "-l", disk.toString());
    }

    private static int run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    @Test
    void rejectsBatchesBeforeTheDiskIsFullAndAcceptsThemOnceSpaceIsFreed() throws IOException {
        try (LogFixture log = new LogFixture(disk.resolve("log"), CONFIG.withMinFreeBytes(2 << 20))) {
            long appended = fill(log);
            assertThat(log.directory.writable()).isFalse();
            assertThat(log.view(0).nextOffset()).isEqualTo(appended);

            EntryBatch start = new EntryBatch();
            start.addLogStart(LogFixture.TOPIC, 1, 0, 0, appended);
            log.append(start);
            for (int i = 0; i < 4; i++) {
                log.maintain();
            }
            log.nowMs += CONFIG.rollMs();
            checkpointAndDelete(log);

            assertThat(log.directory.writable()).isTrue();
            log.append(0, 1, 10_000);
            assertThat(log.readAll(0)).isNotEmpty();
            assertThat(log.events.failures).isEmpty();
        }
    }

    @Test
    void deletesTopicOnCompletelyFullDisk() throws IOException {
        try (LogFixture log = new LogFixture(disk.resolve("log"), CONFIG.withMinFreeBytes(2 << 20))) {
            fill(log);
            Path other = disk.resolve("other");
            try (OutputStream out = Files.newOutputStream(other)) {
                while (true) {
                    out.write(new byte[4096]);
                }
            } catch (IOException full) {
                assertThat(Files.getFileStore(disk).getUsableSpace()).isLessThan(4096);
            }
            // The active segment may have room left, so force a new segment, which needs the reserve.
            log.nowMs += CONFIG.rollMs();
            EntryBatch deletion = new EntryBatch();
            deletion.addTopicDeleted(LogFixture.TOPIC, 1, 0);
            log.append(deletion);
            log.maintain();
            assertThat(log.events.deleted).isNotEmpty();
            // Chronicle unmaps its files, which frees their space, on a background thread.
            await().atMost(Duration.ofSeconds(10))
                    .pollInterval(Duration.ofMillis(5))
                    .pollInSameThread()
                    .until(() -> {
                        log.directory.pollSpace();
                        return log.directory.writable();
                    });
            log.append(1, 1, 10_000);
            assertThat(log.events.failures).isEmpty();
            Files.delete(other);
        }
    }

    @Test
    void losesNothingWhenThereIsNoSpaceForASegment() throws IOException {
        try (LogFixture log = new LogFixture(disk.resolve("log"), CONFIG.withMinFreeBytes(0))) {
            long appended = fill(log);
            long lsn = log.log.nextLsn();
            assertThatThrownBy(() -> appendOnce(log)).isInstanceOf(LogFullException.class);
            assertThat(log.log.nextLsn()).isEqualTo(lsn);
            assertThat(log.view(0).nextOffset()).isEqualTo(appended);
            assertThat(log.readAll(0).length).isGreaterThan(4 << 20);
            assertThat(log.events.failures).isEmpty();
        }
    }

    @Test
    void copyOnWriteDiskRejectsBatchesBetweenPolls() throws IOException {
        try (LogFixture log = new LogFixture(disk.resolve("log"), CONFIG.withMinFreeBytes(2 << 20))) {
            log.driver = new CopyOnWriteDriver();
            log.reopen();

            assertThatThrownBy(() -> {
                        while (true) {
                            appendOnce(log);
                        }
                    })
                    .isInstanceOf(LogFullException.class);

            assertThat(log.directory.writable()).isFalse();
            assertThat(log.events.failures).isEmpty();
        }
    }

    /** Like ZFS, reports success for an allocation but reserves nothing. */
    private static final class CopyOnWriteDriver implements DiskDriver {
        @Override
        public long usableSpace(Path file) throws IOException {
            return LogDirectory.SYSTEM_DRIVER.usableSpace(file);
        }

        @Override
        public boolean allocate(Path file, long from, long bytes) {
            return true;
        }

        @Override
        public boolean copiesOnWrite(FileStore store) {
            return true;
        }

        @Override
        public DocumentQueue openQueue(Path directory, int firstSegment) throws IOException {
            return LogDirectory.SYSTEM_DRIVER.openQueue(directory, firstSegment);
        }

        @Override
        public CachedPages openCached(Path file) {
            return CachedPages.NONE;
        }
    }

    private static final long OTHER_TOPIC = 8;

    /** Interleaves batches of two topics, so that each segment holds both, until the log rejects an append. */
    private static void fillWithTwo(LogFixture log) throws IOException {
        int[] rows = {log.row(0), log.log.partitions().findOrAdd(OTHER_TOPIC, 1, 0)};
        try {
            for (int i = 0; ; i++) {
                // Every third batch belongs to the other topic.
                int row = rows[i % 3 == 0 ? 1 : 0];
                long offset = log.log.partitions().nextOffset(row);
                EntryBatch entries = new EntryBatch();
                entries.addBatch(row, 0, Batches.filled(offset, 0, 1, 20_000, offset + i % 3));
                log.log.append(entries, log.nowMs);
                log.directory.pollSpace();
                log.maintain();
            }
        } catch (LogFullException e) {
            assertThat(log.directory.writable()).isFalse();
        }
    }

    /** Runs maintenance until the directory is writable. */
    private static void maintainUntilWritable(LogFixture log) {
        for (int minute = 0; minute < 60 && !log.directory.writable(); minute++) {
            log.nowMs += 60_000;
            log.log.onCommitted(log.log.nextLsn());
            log.log.rewriteBelow(log.log.nextLsn());
            log.maintain();
            log.directory.pollSpace();
        }
        assertThat(log.directory.writable()).isTrue();
    }

    private static byte[] readOther(LogFixture log) {
        return log.readAll(log.log.view(log.log.partitions().findOrAdd(OTHER_TOPIC, 1, 0)));
    }

    @Test
    void shorterRetentionFreesSpaceAlthoughEverySegmentHasLiveData() throws IOException {
        try (LogFixture log = new LogFixture(disk.resolve("log"), CONFIG.withMinFreeBytes(2 << 20))) {
            fillWithTwo(log);
            byte[] other = readOther(log);
            EntryBatch starts = new EntryBatch();
            for (LogStartAdvance advance : LogFixture.advances(log.log.retentionScan(), keeping(100_000), log.nowMs)) {
                starts.addLogStart(
                        advance.topicIdMsb(), advance.topicIdLsb(), advance.partition(), 0, advance.newLogStart());
            }
            log.append(starts);
            maintainUntilWritable(log);
            assertThat(log.events.rewritten).isNotEmpty();
            assertThat(readOther(log)).isEqualTo(other);
            assertThat(log.readAll(0).length).isBetween(100_000, 400_000);
            log.append(0, 1, 10_000);
            log.reopen();
            assertThat(readOther(log)).isEqualTo(other);
            assertThat(log.events.failures).isEmpty();
        }
    }

    /** Limits the first topic to the given size and retains all others forever. */
    private static RetentionPolicy keeping(long bytes) {
        return topic -> new Retention(-1, topic.getMostSignificantBits() == LogFixture.TOPIC ? bytes : -1);
    }

    @Test
    void rewritingUsesTheReserveOnCompletelyFullDisk() throws IOException {
        try (LogFixture log = new LogFixture(disk.resolve("log"), CONFIG.withMinFreeBytes(3 << 20))) {
            fillWithTwo(log);
            byte[] other = readOther(log);
            EntryBatch deletion = new EntryBatch();
            deletion.addTopicDeleted(LogFixture.TOPIC, 1, 0);
            log.append(deletion);
            Path filler = disk.resolve("other");
            try (OutputStream out = Files.newOutputStream(filler)) {
                while (true) {
                    out.write(new byte[4096]);
                }
            } catch (IOException full) {
                assertThat(Files.getFileStore(disk).getUsableSpace()).isLessThan(4096);
            }
            maintainUntilWritable(log);
            assertThat(log.events.rewritten).isNotEmpty();
            assertThat(readOther(log)).isEqualTo(other);
            log.append(1, 1, 10_000);
            log.reopen();
            assertThat(readOther(log)).isEqualTo(other);
            assertThat(log.events.failures).isEmpty();
        }
    }

    /** Appends until the log rejects a batch, and returns the number of accepted records. */
    private static long fill(LogFixture log) throws IOException {
        for (long count = 0; ; count++) {
            try {
                appendOnce(log);
            } catch (LogFullException e) {
                return count;
            }
            log.directory.pollSpace();
            log.maintain();
        }
    }

    private static void appendOnce(LogFixture log) throws IOException {
        int row = log.row(0);
        long offset = log.log.partitions().nextOffset(row);
        ByteBuffer batch = Batches.filled(offset, 0, 1, 20_000, offset);
        EntryBatch entries = new EntryBatch();
        entries.addBatch(row, 0, batch);
        log.log.append(entries, log.nowMs);
    }

    /** A clean shutdown writes the checkpoint that allows dead segments to be deleted. */
    private static void checkpointAndDelete(LogFixture log) {
        log.reopen();
        log.maintain();
        log.directory.pollSpace();
    }
}
