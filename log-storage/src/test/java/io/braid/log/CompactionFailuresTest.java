package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.compact.CompactionLimits;
import io.braid.log.compact.CompactionScan;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.FileStep;
import io.braid.log.files.LogFiles;
import io.braid.log.index.CorruptIndexException;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.MissingOffsets;
import io.braid.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks interrupted compaction passes and corrupt compacted segments. */
class CompactionFailuresTest extends CompactedLog {
    private final Random random = new Random(1);

    @Test
    void crashBetweenAnyTwoFileOperationsOfAPassLosesNothing() throws IOException {
        Map<String, String> latest = new HashMap<>();
        for (int i = 0; i < 150; i++) {
            append(0, record("key" + i % 75, i + "x".repeat(2000)));
            append(1, record("key" + i % 75, i + "x".repeat(100)));
            latest.put("key" + i % 75, i + "x".repeat(2000));
        }
        log.reopen(); // avoids copying the active segment's large sparse file
        List<Path> copies = new ArrayList<>();
        log.log.manifest().fileStep(() -> {
            Path copy = root.resolve("crash-" + copies.size());
            LogFixture.copy(log.path, copy);
            copies.add(copy);
        });
        scan();
        log.log.manifest().fileStep(FileStep.NONE);
        assertThat(log.log.segments().compacted().members()).hasSizeGreaterThan(2);
        assertThat(copies).hasSizeGreaterThan(15);
        LogFixture whole = log;
        for (Path copy : copies) {
            assertThat(Problems.in(copy)).isEmpty();
            log = new LogFixture(copy, whole.config);
            assertThat(latest()).as("%s", copy.getFileName()).isEqualTo(latest);
            assertThat(log.events.corruptions).isEmpty();
            scan();
            scan();
            assertThat(latest()).isEqualTo(latest);
            assertThat(records(1)).hasSize(75);
            log.close();
            LogFixture.delete(copy);
        }
        log = whole;
    }

    /** Size-based retention depends on the partition size. */
    @Test
    void partitionSizeIsCorrectAfterInterruptedPass() throws IOException {
        for (int i = 0; i < 300; i++) {
            append(0, record(i % 2 == 0 ? "key" + i : "same", i + "x".repeat(2000)));
        }
        log.reopen();
        log.log.onCommitted(log.log.nextLsn());
        long[] left = {1_000_000};
        assertThatThrownBy(() -> log.log
                        .compactionScan()
                        .orElseThrow()
                        .run(
                                policy(),
                                CompactionLimits.DEFAULTS,
                                bytes -> {
                                    left[0] -= bytes;
                                    if (left[0] < 0) {
                                        throw new IOException("the node stops");
                                    }
                                },
                                log.nowMs))
                .hasMessage("the node stops");
        log.maintain();
        assertThat(log.log.segments().compacted().isEmpty()).isFalse();
        assertThat(records(0)).hasSizeBetween(152, 299);
        assertThat(log.log.partitions().sizeBytes(row(0))).isEqualTo(log.readAll(view(0)).length);
        compact();
        assertThat(records(0)).hasSize(151);
        assertThat(log.log.partitions().sizeBytes(row(0))).isEqualTo(log.readAll(view(0)).length);
    }

    @Test
    void stoppedPassLeavesNoFiles() {
        append(0, record("a", "1"));
        scan();
        log.log.onCommitted(log.log.nextLsn());
        CompactionScan scan = log.log.compactionScan().orElseThrow();
        assertThatThrownBy(() -> scan.run(
                        policy(),
                        CompactionLimits.DEFAULTS,
                        bytes -> {
                            throw new IOException("the node stops");
                        },
                        log.nowMs))
                .hasMessage("the node stops");
        assertThat(shard().toFile().list((dir, name) -> name.startsWith("sorted-")))
                .isEmpty();
        scan();
        assertThat(log.log.segments().compacted().members()).hasSize(1);
    }

    @Test
    void missingAndCorruptIndexesAreRebuiltAndMissingSegmentsReported() throws IOException {
        for (int i = 0; i < 200; i++) {
            append(i % 2, record("key" + i, "x".repeat(2000)));
        }
        compact();
        List<Path> files = log.log.segments().compacted().members().stream()
                .map(member -> member.segment().file().path())
                .toList();
        log.close();
        for (Path file : files) {
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length - 64 - 4096 + random.nextInt(4096)] ^= 1; // in the last page of the index
            Files.write(file, bytes);
        }
        log.corrupted = true;
        log.open();
        while (log.events.corruptions.size() < files.size()) {
            log.maintain(); // rebuilds the corrupt index that a lookup found
            for (Segment segment : log.log.segments().withCompacted()) {
                try {
                    segment.index().verify();
                } catch (CorruptIndexException e) {
                    assertThat(segment.indexHealth()).isEqualTo(Segment.IndexHealth.CORRUPT);
                }
            }
        }
        assertThat(records(0)).hasSize(100);
        assertThat(records(1)).hasSize(100);

        log.reopen();
        assertThat(records(0)).hasSize(100);
        log.close();
        Files.delete(files.get(files.size() - 1));
        log.events.corruptions.clear();
        log.open();
        assertThat(log.events.corruptions)
                .hasSize(1)
                .allMatch(corruption -> corruption.endsWith("a compacted segment is missing"));
        assertThat(records(0)).hasSize(100);
    }

    /** Covers the first, a middle and the last segment of a partition. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void missingCompactedSegmentFailsReadsUntilItsLossIsAccepted(int missing) throws IOException {
        List<Path> files = compactIntoThreeSegments();
        log.close();
        Files.delete(files.get(missing));
        log.corrupted = true;
        for (int restart = 0; restart < 2; restart++) {
            log.open();
            log.maintain();
            assertThat(log.log.damage().describe(key -> "p" + key.partition())).contains("p0 offsets");
            assertThat(log.log.compactionScan()).isEmpty();
            MissingOffsets range = view(0).missing().get(0);
            assertThatThrownBy(() -> view(0).readCopy(range.first(), 1, Long.MAX_VALUE))
                    .hasMessageStartingWith("offsets " + range.first() + ".." + range.last());
            assertThatThrownBy(() -> log.log
                            .entries()
                            .read(
                                    new LogOrderReader(),
                                    0,
                                    log.log.entries().offsets().of(1),
                                    1 << 20,
                                    (msb, lsb) -> true,
                                    batch -> true))
                    .isInstanceOf(CorruptBatchException.class);
            append(1, record("other", "value"));
            assertThat(records(1)).hasSize(restart + 1);
            log.close();
        }

        log.open();
        log.log.damage().acceptLoss();
        log.maintain();
        log.close();
        log.open();
        log.maintain();

        assertThat(log.log.damage().describe()).isEmpty();
        assertThat(records(0)).hasSizeBetween(1, 79);
    }

    @Test
    void missingCompactedSegmentReturnsFromAnEarlierCopy() throws IOException {
        List<Path> files = compactIntoThreeSegments();
        log.close();
        LogFixture.copy(log.path, root.resolve("earlier"));
        Files.delete(files.get(1));
        log.corrupted = true;
        log.open();

        try (LogFixture earlier = new LogFixture(root.resolve("earlier"), log.config)) {
            SegmentRestore restore = log.log.repairs().restoreSegments();
            assertThat(restore.prepare(earlier.log, topic -> true)).isTrue();
            log.log.repairs().restoreAfterClose(restore);
        }
        log.close();
        log.open();
        log.maintain();

        assertThat(log.log.damage().describe()).isEmpty();
        assertThat(records(0)).hasSize(80);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void missingCompactedSegmentReturnsAfterARestart(int missing) throws IOException {
        Path file = compactIntoThreeSegments().get(missing);
        log.close();
        Files.move(file, root.resolve("aside"));
        log.corrupted = true;
        log.open();
        log.maintain();
        log.close();

        Files.move(root.resolve("aside"), file);
        log.open();
        log.maintain();

        assertThat(records(0)).hasSize(80);
        assertThat(log.log.damage().lacksRecords()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void indexThatWasRebuiltAroundACorruptBatchStaysIncomplete(boolean corruptsBatch) throws IOException {
        Path file = compactIntoThreeSegments().get(1);
        long endPosition =
                log.log.segments().compacted().members().get(1).segment().endPosition();
        log.close();
        DurableFiles.overwrite(file, Files.size(file) - 16, ByteBuffer.allocate(16));
        if (corruptsBatch) {
            DurableFiles.overwrite(file, endPosition / 2, ByteBuffer.allocate(16));
        }
        log.corrupted = true;

        for (int restarts = 0; restarts < 2; restarts++) {
            log.open();
            assertThat(LogFiles.index(file)).exists();
            assertThat(view(0).intactFrom()).isEqualTo(corruptsBatch ? Long.MAX_VALUE : 0);
            log.close();
        }
        log.open();
    }

    private List<Path> compactIntoThreeSegments() {
        for (int i = 0; i < 80; i++) {
            append(0, record("key" + i, "x".repeat(2000)));
        }
        compact();
        for (int i = 0; i < 3; i++) { // deletes the originals
            log.reopen();
            log.append(0, 1, 10);
            log.nowMs += 600_000;
            log.maintain();
        }
        List<Path> files = log.log.segments().compacted().members().stream()
                .map(member -> member.segment().file().path())
                .toList();
        assertThat(files).hasSize(3);
        return files;
    }
}
