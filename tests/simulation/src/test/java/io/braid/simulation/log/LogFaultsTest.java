package io.braid.simulation.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.braid.log.LogDirectory;
import io.braid.log.SharedLog;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.config.RewriteConfig;
import io.braid.log.disk.SegmentStore;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryRun;
import io.braid.log.files.LogFiles;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.SimClock;
import io.braid.simulation.Timeline;
import io.braid.simulation.disk.SimDisk;
import io.braid.simulation.disk.SimDriver;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** Scripts the faults that only few seeds reach. */
class LogFaultsTest {
    private static final LogConfig CONFIG = LogConfig.defaults()
            .withMinFreeBytes(0)
            .withRewrite(new RewriteConfig(1, 1L << 40, 0.5, 1L << 40, 1L << 40, 2, 1));

    /** More than the changes of any operation here. */
    private static final int CHANGES = 50;

    private final SeededRandom random = new SeededRandom(1);
    private SimDisk disk;
    private LogDirectory directory;
    private SharedLog log;

    @Test
    void firstFlushOfANewLogSurvivesAPowerLoss() throws Exception {
        for (int seed = 0; seed < 20; seed++) {
            create(seed);
            append();
            log.flusher().flush();
            disk.losePower();
            open();
            assertThat(log.nextLsn()).isOne();
        }
    }

    @Test
    void diskThatFillsDuringTheFirstAppendAndFlushFailsNothing() throws Exception {
        for (int changes = 0; changes < CHANGES; changes++) {
            create(0);
            disk.strikeAfter(changes, SimDisk.Fault.FILL);
            Throwable thrown = catchThrowable(() -> {
                append();
                log.flusher().flush();
            });
            assertThat(directory.failed()).as("after %s", thrown).isFalse();
            disk.heal();
            append();
        }
    }

    @Test
    void powerLossDuringATruncationIsNotReportedAsLostEntries() throws Exception {
        for (int seed = 0; seed < 12 * CHANGES; seed++) {
            create(seed);
            append();
            append();
            reopen();
            log.onCommitted(0);
            disk.strikeAfter(seed % CHANGES, SimDisk.Fault.KILL);
            Throwable thrown = catchThrowable(() -> log.truncateTo(1, 0));
            disk.losePower();
            open();
            assertThat(log.lostEntries()).isEmpty();
            assertThat(log.nextLsn()).isBetween(1L, thrown == null ? 1L : 2L);
        }
    }

    @Test
    void corruptLastEntryOfAReplayedSegmentIsReportedAndKeepsItsOffsets() throws Exception {
        create(0);
        append();
        append();
        reopen();
        EntryBatch epoch = new EntryBatch();
        epoch.addEpochStart(1);
        log.append(epoch, 0);
        log.close();
        files().removeCheckpointsAbove(0);
        Path segment = files().sealedSegments().get(0).path();
        flip(segment, Files.size(segment) - 20);
        open();
        assertThat(log.lostEntries()).isPresent();
        assertThat(log.partitions().nextOffset(row())).isEqualTo(2);
    }

    @Test
    void mergeDoesNotReplaceASegmentWhoseIndexIsCorrupt() throws Exception {
        create(0);
        for (int i = 0; i < 4; i++) {
            append();
            reopen();
        }
        flip(LogFiles.index(files().sealedSegments().get(1).path()), 4100);
        log.rewriteBelow(log.nextLsn());
        for (long nowMs = 0; nowMs < 2_000_000; nowMs += 100_000) {
            // The merge scan runs before housekeeping has found the corruption.
            Deque<Runnable> tasks = new ArrayDeque<>();
            for (Optional<Runnable> task = log.pollMaintenance(nowMs);
                    task.isPresent();
                    task = log.pollMaintenance(nowMs)) {
                tasks.push(task.get());
            }
            tasks.forEach(Runnable::run);
        }
        reopen();
        ByteBuffer read =
                EntryRun.takeBytes(log.view(row()).read(0, 1 << 20, true, 4, UnpooledByteBufAllocator.DEFAULT));
        assertThat(MemoryRecords.readableRecords(read).records()).hasSize(4);
    }

    private void create(int seed) throws Exception {
        disk = new SimDisk(new SeededRandom(seed), change -> {});
        open();
    }

    private void open() throws Exception {
        NodeRuntime runtime =
                NodeRuntime.SYSTEM.withClock(new SimClock(new Timeline(), 0, 1)).withRandom(random);
        directory = LogDirectory.open(
                disk.mount().resolve("data"), CONFIG, LogListener.NONE, SegmentStore.LOCAL, runtime, new SimDriver());
        log = directory.open(0);
    }

    private void reopen() throws Exception {
        log.close();
        open();
    }

    private LogFiles files() {
        return new LogFiles(directory.path().resolve("shards/0"));
    }

    private int row() {
        return log.partitions().findOrAdd(1, 1, 0);
    }

    private void append() throws IOException {
        EntryBatch entries = new EntryBatch();
        entries.addBatch(
                row(),
                0,
                MemoryRecords.withRecords(
                                log.partitions().nextOffset(row()),
                                Compression.NONE,
                                0,
                                new SimpleRecord(1, null, new byte[100]))
                        .buffer());
        log.append(entries, 0);
    }

    private static void flip(Path file, long position) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[(int) position] ^= 1;
        Files.write(file, bytes);
    }
}
