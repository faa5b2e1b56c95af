package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.compact.CompactionLimits;
import io.braid.log.compact.CompactionResult;
import io.braid.log.compact.Keyed;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.entry.EntryBatch;
import io.braid.log.read.PartitionView;
import io.braid.log.segment.Segment;
import io.braid.protocol.records.FetchedRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the size, number and deletion of compacted segments. */
@Tag("integration")
class CompactedSegmentsTest extends CompactedLog {
    @Test
    void highVolumeTopicInTheSameLogIsNotCopied() {
        long firehose = 0;
        long table = 0;
        long compacted = 0;
        for (int round = 0; round < 30; round++) {
            append(0, record("key" + round % 5, "v" + round));
            table += 90;
            for (int i = 0; i < 4; i++) {
                firehose += log.append(i, 2, 20_000).capacity();
            }
            log.nowMs += 60_000;
            log.log.onCommitted(log.log.nextLsn());
            log.log.rewriteBelow(log.log.nextLsn());
            compacted += scan().bytesWritten() + scan().bytesWritten();
        }
        assertThat(records(0)).hasSize(5);
        assertThat(firehose).isGreaterThan(1000 * table);
        assertThat(compacted).isBetween(1L, firehose / 100);
        assertThat(log.log.segments().all()).noneMatch(Segment::isSorted);
        byte[] all = log.readAll(0);
        assertThat(all.length).isEqualTo((int) (firehose / 4));
    }

    @Test
    void segmentsWithOnlyCompactedTopicsAreReclaimed() {
        for (int i = 0; i < 400; i++) {
            append(i % 4, record("key" + i % 7, "x".repeat(2000)));
        }
        long before = log.log.sizeBytes();
        compact();
        log.maintain();
        assertThat(before).isGreaterThan(800_000);
        assertThat(log.log.sizeBytes()).isLessThan(before / 8);
        assertThat(log.log.partitions().sizeBytes(row(0))).isLessThan(40_000);
        for (int partition = 0; partition < 4; partition++) {
            assertThat(records(partition)).hasSize(7);
        }
        log.reopen();
        for (int partition = 0; partition < 4; partition++) {
            assertThat(records(partition)).hasSize(7);
            assertThat(view(partition).nextOffset()).isEqualTo(100);
        }
    }

    @Test
    void partitionMaySpanSeveralFiles() {
        for (int i = 0; i < 200; i++) {
            append(i % 2, record("key" + i, "x".repeat(2000)));
        }
        compact();
        assertThat(log.log.segments().compacted().members()).hasSizeGreaterThan(3);
        for (int i = 0; i < 2; i++) {
            assertThat(records(0)).hasSize(100);
            assertThat(records(1)).hasSize(100);
            log.reopen();
        }
        append(1, record("key1", "2"));
        compact();
        assertThat(records(1)).hasSize(100).contains("100:key1=2");
    }

    /** Completed segments take effect during a pass, and the segments that they replace are deleted. */
    @Test
    void largePartitionNeedsNoSpaceForASecondCopy() throws IOException {
        Map<String, String> latest = new HashMap<>();
        for (int i = 0; i < 600; i++) {
            String value = i + "x".repeat(2000);
            append(0, record("key" + i % 300, value));
            latest.put("key" + i % 300, value);
        }
        log.reopen(); // seals the active segment
        log.log.onCommitted(log.log.nextLsn());
        long before = log.log.sizeBytes();
        long[] most = {0};
        int[] steps = {0};
        CompactionResult result = log.log
                .compactionScan()
                .orElseThrow()
                .run(
                        policy(),
                        CompactionLimits.DEFAULTS,
                        bytes -> {
                            log.maintain();
                            most[0] = Math.max(most[0], log.log.sizeBytes());
                            if (++steps[0] % 100 == 0) {
                                assertThat(latest()).isEqualTo(latest);
                            }
                        },
                        log.nowMs);
        log.log.onCompacted(result);
        log.maintain();
        assertThat(log.log.segments().compacted().members()).hasSizeGreaterThan(8);
        assertThat(log.log.sizeBytes()).isLessThan(before / 2);
        assertThat(most[0]).isLessThan(before + 3 * (64 << 10));
        assertThat(log.log.partitions().sizeBytes(row(0))).isEqualTo(log.readAll(view(0)).length);
        assertThat(latest()).isEqualTo(latest);
        log.reopen();
        assertThat(latest()).isEqualTo(latest);
    }

    @Test
    void runsAreMergedSoThatTheyStayFew() {
        for (int i = 0; i < 60; i++) {
            append(i, record("a", "1"), record("a", "2"));
            compact();
        }
        scan(); // obsolete runs are removed from the set first, then from disk
        scan();
        assertThat(log.log.segments().compacted().members()).hasSizeLessThan(8);
        for (int i = 0; i < 60; i++) {
            assertThat(records(i)).containsExactly("1:a=2");
        }
        assertThat(shard().toFile().list((dir, name) -> name.startsWith("sorted-")))
                .hasSize(log.log.segments().compacted().members().size());
    }

    @Test
    void compactedSegmentsOfDeletedTopicAreDeleted() {
        append(0, record("a", "1"));
        compact();
        EntryBatch entries = new EntryBatch();
        entries.addTopicDeleted(COMPACTED, 1, 0);
        log.append(entries);
        scan();
        scan();
        assertThat(shard().toFile().list((dir, name) -> name.startsWith("sorted-")))
                .isEmpty();
        assertThat(log.log.segments().compacted().isEmpty()).isTrue();
    }

    @Test
    void viewFromBeforeThePassMissesNoRecords() throws IOException {
        for (int i = 0; i < 100; i++) {
            append(0, record("key" + i, "x".repeat(2000)));
        }
        scan();
        PartitionView before = view(0);
        compact();
        log.maintain();
        FetchedRecords read = before.read(0, 10_000, true, Long.MAX_VALUE, LogFixture.ALLOC);
        assertThat(Keyed.texts(ByteBuffer.wrap(LogFixture.bytes(read))).get(0)).startsWith("0:key0=");
    }

    @Test
    void snapshotIncludesCompactedSegments() throws Exception {
        for (int i = 0; i < 100; i++) {
            append(0, record("key" + i % 10, "x".repeat(2000)));
        }
        compact();
        log.maintain();
        append(0, record("key1", "2"));
        List<String> expected = records(0);
        try (LogFixture follower = new LogFixture(root.resolve("follower"), log.config)) {
            follower.log.close();
            try (LogSnapshot snapshot = log.log.snapshot();
                    SnapshotInstall install = follower.directory.install(0, snapshot.manifest())) {
                SnapshotCopy.all(snapshot, install);
                install.finish();
            }
            follower.log = follower.directory.open(0);
            LogFixture leader = log;
            log = follower;
            assertThat(records(0)).isEqualTo(expected);
            log = leader;
        }
    }
}
