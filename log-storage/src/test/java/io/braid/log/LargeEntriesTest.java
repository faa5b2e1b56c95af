package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.config.RewriteConfig;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.disk.FileStep;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryRun;
import io.braid.log.files.ChronicleFiles;
import io.braid.log.read.EntryReader;
import io.braid.protocol.records.BatchHeader;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks entries that are larger than Chronicle's mapped chunks, the read buffers and most segments. */
@Tag("integration")
class LargeEntriesTest {
    private static final int LARGE = 9 << 20;

    @TempDir
    Path temp;

    private LogFixture open(String name) {
        return new LogFixture(temp.resolve(name), LogFixture.SMALL);
    }

    @Test
    void largestBatchSurvivesAKill() {
        try (LogFixture log = open("log")) {
            log.append(0, 1, 100);
            int value = EntryBatch.MAX_BATCH_BYTES - BatchHeader.SIZE - 20;
            assertThat(log.append(0, 1, value).remaining())
                    .isBetween(EntryBatch.MAX_BATCH_BYTES - 20, EntryBatch.MAX_BATCH_BYTES);
            log.append(1, 1, 100);
            log.append(0, 1, 100);
            long before = log.checksum(0);

            log.kill(temp.resolve("killed"));

            assertThat(log.checksum(0)).isEqualTo(before);
            assertThat(log.events.corruptions).isEmpty();
            assertThat(log.events.lostTails).isEmpty();
            log.append(0, 1, 100);
            assertThat(log.log.nextLsn()).isEqualTo(5);
        }
    }

    /** Appends large entries alone in a document, at its end, and before other entries. */
    private static void appendSome(LogFixture log) {
        log.append(0, 1, 100);
        log.append(0, 1, LARGE);
        EntryBatch together = new EntryBatch();
        for (int partition = 0; partition < 3; partition++) {
            int bytes = partition == 1 ? LARGE : 2_000;
            together.addBatch(log.row(partition), 0, Batches.filled(partition == 0 ? 2 : 0, 0, 1, bytes, partition));
        }
        log.append(together);
        log.append(2, 1, 100);
    }

    @Test
    void followersReplicateLargeEntriesWithoutLargeBuffers() throws IOException {
        try (LogFixture leader = open("leader");
                LogFixture follower = open("follower")) {
            appendSome(leader);
            UnpooledByteBufAllocator alloc = new UnpooledByteBufAllocator(true);
            EntryReader reader = new EntryReader();
            while (follower.log.nextLsn() < leader.log.nextLsn()) {
                EntryRun run = reader.read(leader.log.entries(), follower.log.nextLsn(), 64 << 10, alloc);
                assertThat(alloc.metric().usedDirectMemory()).isLessThan(1 << 20);
                follower.log.appendReplicated(run.takeBytes(), follower.nowMs);
            }
            for (int partition = 0; partition < 3; partition++) {
                assertThat(Arrays.equals(follower.readAll(partition), leader.readAll(partition)))
                        .isTrue();
            }
        }
    }

    @Test
    void largeEntriesAreRewrittenAndCopied() throws IOException {
        RewriteConfig atOnce = new RewriteConfig(1, 1L << 40, 0.4, 1L << 40, 1L << 40, 100, 1);
        try (LogFixture log = new LogFixture(temp.resolve("log"), LogFixture.SMALL.withRewrite(atOnce));
                LogFixture follower = open("follower")) {
            log.append(0, 1, LARGE);
            log.append(1, 1, LARGE / 2);
            log.append(0, 1, LARGE);
            EntryBatch start = new EntryBatch();
            start.addLogStart(LogFixture.TOPIC, 1, 0, 0, 1);
            log.append(start);
            byte[] before = log.readAll(0);
            byte[] other = log.readAll(1);
            log.reopen();
            log.log.rewriteBelow(log.log.nextLsn());
            for (int i = 0; i < 40; i++) {
                log.nowMs += 120_000;
                log.maintain();
            }
            assertThat(log.log.sizeBytes()).isLessThan(2 * LARGE);
            assertThat(Arrays.equals(log.readAll(0), before)).isTrue();
            assertThat(Arrays.equals(log.readAll(1), other)).isTrue();

            follower.log.close();
            try (LogSnapshot snapshot = log.log.snapshot();
                    SnapshotInstall install = follower.directory.install(0, snapshot.manifest(), FileStep.NONE)) {
                SnapshotCopy.all(snapshot, install);
                install.finish();
            }
            follower.log = follower.directory.open(0);
            assertThat(Arrays.equals(follower.readAll(0), before)).isTrue();
            assertThat(Arrays.equals(follower.readAll(1), other)).isTrue();
        }
    }

    @Test
    void recordInLargeBatchIsFoundByTimestamp() throws IOException {
        try (LogFixture log = open("log")) {
            appendSome(log);
            log.reopen();
            assertThat(log.view(0)
                            .offsetForTimestamp(1001, Long.MAX_VALUE)
                            .orElseThrow()
                            .offset())
                    .isEqualTo(1);
        }
    }

    @Test
    void tornLargeEntryEndsTheLog() throws IOException {
        try (LogFixture log = open("log")) {
            log.append(0, 1, 100);
            log.append(0, 1, LARGE);
            Path file = fileWithThem(log.path);
            long size = Files.size(file);
            assertThat(size).isGreaterThan(LARGE);
            try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                open.seek(5 << 20); // a page that never reached the disk
                open.write(new byte[4096]);
            }
            log.corrupted = true;
            log.kill(temp.resolve("killed"));
            assertThat(log.log.nextLsn()).isEqualTo(1);
            assertThat(log.events.lostTails).hasSize(1);
            log.append(0, 1, LARGE);
            log.reopen();
            assertThat(log.readAll(0).length).isGreaterThan(LARGE);
        }
    }

    private static Path fileWithThem(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> cycles = files.filter(f -> f.toString().endsWith(ChronicleFiles.FILE_SUFFIX))
                    .sorted()
                    .toList();
            return cycles.get(cycles.size() - 1);
        }
    }
}
