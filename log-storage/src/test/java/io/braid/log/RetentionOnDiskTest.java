package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.entry.EntryBatch;
import io.braid.log.read.PartitionView;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.retention.Retention;
import io.braid.log.retention.RetentionPolicy;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks what size-based and time-based retention leave on disk, and when. Topic t has the id (t, 1). */
@Tag("integration")
class RetentionOnDiskTest {
    private static final long HOUR_MS = 3600_000;
    private static final long SEGMENT_BYTES = 192 << 10;

    @TempDir
    Path temp;

    private record Policy(Map<Long, Long> ms, Map<Long, Long> bytes) implements RetentionPolicy {
        @Override
        public Retention of(Uuid topic) {
            long t = topic.getMostSignificantBits();
            return new Retention(ms.getOrDefault(t, -1L), bytes.getOrDefault(t, -1L), 0, SEGMENT_BYTES);
        }
    }

    /**
     * Appends a batch without a maximum timestamp in its header. Logs may hold such batches, and they look like records
     * without timestamps.
     */
    private static void appendTimeless(LogFixture log, long topic) {
        int row = log.log.partitions().findOrAdd(topic, 1, 0);
        ByteBuffer batch =
                Batches.of(log.log.partitions().nextOffset(row), 0, new SimpleRecord(log.nowMs, null, new byte[1_000]));
        BatchHeader.set(batch, 0, BatchHeader.attributes(batch, 0), -1);
        EntryBatch entries = new EntryBatch();
        entries.addBatch(row, 0, batch);
        log.append(entries);
    }

    private static int append(LogFixture log, long topic, int valueBytes) {
        int row = log.log.partitions().findOrAdd(topic, 1, 0);
        long offset = log.log.partitions().nextOffset(row);
        ByteBuffer batch = Batches.of(offset, 0, new SimpleRecord(log.nowMs, null, new byte[valueBytes]));
        EntryBatch entries = new EntryBatch();
        entries.addBatch(row, 0, batch);
        log.append(entries);
        return batch.remaining();
    }

    private static long kept(LogFixture log, long topic) {
        PartitionView view = log.log.view(log.log.partitions().findOrAdd(topic, 1, 0));
        return view.nextOffset() - view.logStartOffset();
    }

    /** Runs one round of the node's background retention. */
    private static void retain(LogFixture log, RetentionPolicy policy) throws IOException {
        EntryBatch starts = new EntryBatch();
        for (LogStartAdvance advance : LogFixture.advances(log.log.retentionScan(), policy, log.nowMs)) {
            starts.addLogStart(
                    advance.topicIdMsb(), advance.topicIdLsb(), advance.partition(), 0, advance.newLogStart());
        }
        log.append(starts);
        log.log.onCommitted(log.log.nextLsn());
        log.log.rewriteBelow(log.log.nextLsn());
        log.maintain();
    }

    @Test
    void highVolumeTopicStaysWithinRetentionBytesAndIsNeverCopied() throws IOException {
        long keep = 4 * SEGMENT_BYTES;
        Policy policy = new Policy(Map.of(), Map.of(1L, keep));
        try (LogFixture log =
                new LogFixture(temp.resolve("log"), LogFixture.SMALL.withCheckpointMinBytes(SEGMENT_BYTES / 4))) {
            long written = 0;
            while (written < 40 * SEGMENT_BYTES) {
                for (int i = 0; i < 20; i++) {
                    written += append(log, 1, 3_000);
                }
                log.nowMs += 60_000;
                retain(log, policy);
                assertThat(log.log.sizeBytes()).isLessThan(keep + 4 * SEGMENT_BYTES);
            }
            assertThat(kept(log, 1) * 3_000).isBetween(keep * 9 / 10, keep + 2 * SEGMENT_BYTES);
            assertThat(log.events.deleted).hasSizeGreaterThan(25);
            assertThat(log.events.bytesRewritten.get()).isZero();
            assertThat(log.events.failures).isEmpty();
        }
    }

    @Test
    void highVolumeTopicMixedWithRetainedDataIsCopiedLessThanItIsWritten() throws IOException {
        long keep = 4 * SEGMENT_BYTES;
        Policy policy = new Policy(Map.of(), Map.of(1L, keep));
        try (LogFixture log =
                new LogFixture(temp.resolve("log"), LogFixture.SMALL.withCheckpointMinBytes(SEGMENT_BYTES / 4))) {
            long written = 0;
            long staying = 0;
            while (written < 40 * SEGMENT_BYTES) {
                for (int i = 0; i < 20; i++) {
                    written += append(log, 1, 3_000);
                }
                staying += append(log, 2, 1_000);
                log.nowMs += 60_000;
                retain(log, policy);
                assertThat(log.log.sizeBytes()).isLessThan(keep + 2 * staying + 6 * SEGMENT_BYTES);
            }
            assertThat(log.events.bytesRewritten.get()).isBetween(1L, written / 2);
            assertThat(log.events.failures).isEmpty();
        }
    }

    @Test
    void eachOfManyTopicsUsesItsOwnRetentionTime() throws IOException {
        Map<Long, Long> ms = new HashMap<>();
        LongStream.range(0, 200).forEach(topic -> ms.put(topic, topic % 3 == 0 ? HOUR_MS : 3 * HOUR_MS));
        try (LogFixture log = new LogFixture(temp.resolve("log"), LogFixture.SMALL)) {
            ms.keySet().forEach(topic -> append(log, topic, 10));
            log.nowMs += 2 * HOUR_MS;

            retain(log, new Policy(ms, Map.of()));

            ms.forEach((topic, time) ->
                    assertThat(kept(log, topic)).as("topic %s", topic).isEqualTo(time == HOUR_MS ? 0 : 1));
        }
    }

    @Test
    void shortestRetentionInASegmentDeterminesWhenItRolls() throws IOException {
        Policy policy = new Policy(Map.of(1L, HOUR_MS), Map.of());
        try (LogFixture log = new LogFixture(temp.resolve("log"), LogFixture.SMALL.withCheckpointMinBytes(1))) {
            append(log, 1, 1_000);
            append(log, 2, 1_000);
            retain(log, policy);
            log.nowMs += HOUR_MS / 2;
            retain(log, policy);
            assertThat(log.log.tail().active()).as("half an hour old").isNotNull();
            log.nowMs += HOUR_MS / 2 + 1;
            retain(log, policy);
            assertThat(kept(log, 1)).isZero();
            retain(log, policy);
            assertThat(log.log.tail().active() == null
                            || log.log.tail().active().firstLsn() > 1)
                    .as("the segment has rolled")
                    .isTrue();
            assertThat(kept(log, 2)).isEqualTo(1);
            assertThat(log.events.failures).isEmpty();
        }
    }

    @Test
    void recordsWithoutTimestampAreAsOldAsTheirSegment() throws IOException {
        Policy policy = new Policy(Map.of(1L, HOUR_MS), Map.of());
        try (LogFixture log = new LogFixture(temp.resolve("log"), LogFixture.SMALL.withCheckpointMinBytes(1))) {
            appendTimeless(log, 1);
            retain(log, policy);
            assertThat(kept(log, 1)).as("just appended").isEqualTo(1);
            log.nowMs += HOUR_MS + 1;
            retain(log, policy);
            retain(log, policy);
            assertThat(log.log.tail().active() == null
                            || log.log.tail().active().firstLsn() > 0)
                    .as("the segment has rolled")
                    .isTrue();
            assertThat(kept(log, 1)).as("its segment was just sealed").isEqualTo(1);
            log.nowMs += HOUR_MS + 1;
            retain(log, policy);
            assertThat(kept(log, 1)).isZero();
            assertThat(log.events.failures).isEmpty();
        }
    }

    @Test
    void segmentStaysActiveForDaysWithoutShortRetention() throws IOException {
        Policy policy = new Policy(Map.of(), Map.of());
        try (LogFixture log = new LogFixture(temp.resolve("log"), LogFixture.SMALL.withCheckpointMinBytes(1))) {
            append(log, 1, 1_000);
            for (int hour = 0; hour < 48; hour++) {
                log.nowMs += HOUR_MS;
                retain(log, policy);
            }
            assertThat(log.log.tail().active()).isNotNull();
            assertThat(log.log.segmentCount()).isEqualTo(1);
        }
    }

    private static void append(LogFixture log, long topic, long timestampMs) {
        int row = log.log.partitions().findOrAdd(topic, 1, 0);
        EntryBatch entries = new EntryBatch();
        entries.addBatch(
                row,
                0,
                Batches.of(log.log.partitions().nextOffset(row), 0, new SimpleRecord(timestampMs, null, new byte[10])));
        log.append(entries);
    }

    @Test
    void olderRecordsAfterNewerOnesAreDeletedOnceTheyAreFirst() throws IOException {
        Policy policy = new Policy(Map.of(1L, HOUR_MS), Map.of());
        try (LogFixture log = new LogFixture(temp.resolve("log"), LogFixture.SMALL)) {
            log.nowMs = 1000 * HOUR_MS;
            append(log, 1, log.nowMs);
            append(log, 1, log.nowMs - 2 * HOUR_MS);
            retain(log, policy);
            assertThat(kept(log, 1)).isEqualTo(2);
            EntryBatch start = new EntryBatch();
            start.addLogStart(1, 1, 0, 0, 1);
            log.append(start);
            retain(log, policy);
            assertThat(kept(log, 1)).isZero();
        }
    }

    @Test
    void recordsThatReplaceTruncatedOnesAreDeletedOnTime() throws IOException {
        Policy policy = new Policy(Map.of(1L, HOUR_MS), Map.of());
        try (LogFixture log = new LogFixture(temp.resolve("log"), LogFixture.SMALL)) {
            log.nowMs = 1000 * HOUR_MS;
            append(log, 2, log.nowMs);
            log.log.onCommitted(log.log.nextLsn());
            append(log, 1, log.nowMs);
            assertThat(LogFixture.advances(log.log.retentionScan(), policy, log.nowMs))
                    .isEmpty();
            log.log.truncateTo(log.log.nextLsn() - 1, log.nowMs);
            append(log, 1, log.nowMs - 2 * HOUR_MS);
            retain(log, policy);
            assertThat(kept(log, 1)).isZero();
        }
    }
}
