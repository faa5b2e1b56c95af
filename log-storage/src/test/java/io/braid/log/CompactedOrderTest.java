package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.compact.Keyed;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.entry.EntryBatch;
import io.braid.log.read.EntryView;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.OffsetAndTimestamp;
import io.braid.log.read.SortedWindows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a read in log order returns exactly the records that reads of the compacted partitions return, at their original offsets. */
@Tag("integration")
class CompactedOrderTest extends CompactedLog {
    private static final int PARTITIONS = 3;
    /** A partition of a topic that is never compacted. */
    private static final int PLAIN = PARTITIONS;

    private final Map<Position, Long> logOffsets = new HashMap<>();
    private LogOrderReader reader = new LogOrderReader();

    private record Position(int partition, long offset) {}

    private record Found(long logOffset, Position position) {}

    @ParameterizedTest
    @CsvSource({"1, 2, 0", "2, 7, 10", "3, 4096, 0", "4, 4096, 30"})
    void returnsTheRemainingRecordsOnceAndInOrder(long seed, int windowBatches, int plainPercent) throws IOException {
        reader = new LogOrderReader(new SortedWindows(windowBatches, 1 << 20));
        Random random = new Random(seed);
        if (seed > 1) {
            log.countRecords();
        }
        for (int batches : new int[] {120, 30, 8, 60}) {
            for (int i = 0; i < batches; i++) {
                write(random.nextInt(100) < plainPercent ? PLAIN : random.nextInt(PARTITIONS), random);
            }
            check(random);
            compact();
            check(random);
        }
        assertThat(remaining().size()).isLessThan(logOffsets.size());
        log.reopen();
        check(random);
    }

    @Test
    void findsATimestampInACompactedSegment() throws IOException {
        long wanted = -1;
        for (int i = 0; i < 100; i++) {
            wanted = i == 40 ? end() : wanted;
            append(0, Keyed.record(1000 + i, "key" + i, "v".repeat(2000)));
        }
        compact();

        assertThat(reader.find(log.log.entries(), 1040, end(), (msb, lsb) -> true))
                .contains(new OffsetAndTimestamp(wanted, 1040, 0));
        assertThat(reader.find(log.log.entries(), 1100, end(), (msb, lsb) -> true))
                .isEmpty();
    }

    @Test
    void readOfAnOutdatedViewFailsAndCanBeRetried() throws IOException {
        append(0, record("a", "1"));
        compact();
        EntryView outdated = log.log.entries();
        long end = end();
        append(0, record("a", "2"));
        compact();

        assertThatThrownBy(() -> reader.read(outdated, 0, end, 1 << 20, (msb, lsb) -> true, batch -> true))
                .isInstanceOf(SegmentDeletedException.class);
        assertThat(read(0, 1 << 20, 10)).extracting(Found::position).containsExactly(new Position(0, 1));
    }

    private long end() {
        return log.log.entries().offsets().of(log.log.nextLsn());
    }

    private int rowOf(int partition) {
        return log.log.partitions().findOrAdd(partition == PLAIN ? COMPACTED + 1 : COMPACTED, 1, partition);
    }

    private void write(int partition, Random random) {
        long offset = log.log.partitions().nextOffset(rowOf(partition));
        SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(3)];
        for (int i = 0; i < records.length; i++) {
            records[i] = record("key" + random.nextInt(60), random.nextInt(8) == 0 ? null : "v".repeat(600));
        }
        long logOffset = end();
        EntryBatch entries = new EntryBatch();
        entries.addBatch(rowOf(partition), 0, Keyed.batch(Compression.NONE, offset, 0, records));
        log.append(entries);
        for (int i = 0; i < records.length; i++) {
            logOffsets.put(new Position(partition, offset + i), logOffset + i);
        }
    }

    private SortedMap<Long, Found> remaining() {
        SortedMap<Long, Found> all = new TreeMap<>();
        for (int partition = 0; partition <= PLAIN; partition++) {
            byte[] stored = log.readAll(log.log.view(rowOf(partition)));
            for (Record record :
                    MemoryRecords.readableRecords(ByteBuffer.wrap(stored)).records()) {
                Position position = new Position(partition, record.offset());
                all.put(logOffsets.get(position), new Found(logOffsets.get(position), position));
            }
        }
        return all;
    }

    private void check(Random random) throws IOException {
        SortedMap<Long, Found> expected = remaining();
        EntryView entries = log.log.entries();
        long start = entries.offsets().of(entries.firstLsn());
        assertThat(read(start, 1 << 20, Integer.MAX_VALUE)).containsExactlyElementsOf(expected.values());
        assertThat(read(start, 1, Integer.MAX_VALUE)).containsExactlyElementsOf(expected.values());
        List<Long> offsets = List.copyOf(expected.keySet());
        for (long from : List.of(offsets.get(random.nextInt(offsets.size())), expected.lastKey())) {
            assertThat(read(from, 5000, 1 + random.nextInt(3)))
                    .containsExactlyElementsOf(expected.tailMap(from).values());
        }
    }

    private List<Found> read(long fromOffset, int maxBytes, int maxBatches) throws IOException {
        List<Found> found = new ArrayList<>();
        for (long at = fromOffset; at < end(); ) {
            int[] room = {maxBatches};
            long next = reader.read(log.log.entries(), at, end(), maxBytes, (msb, lsb) -> true, one -> {
                if (room[0]-- == 0) {
                    return false;
                }
                RecordBatch batch = MemoryRecords.readableRecords(one.records()).firstBatch();
                for (Record record : batch) {
                    long logOffset = one.offset() + record.offset() - batch.baseOffset();
                    if (logOffset >= fromOffset) {
                        found.add(new Found(logOffset, new Position(one.partition(), record.offset())));
                    }
                }
                return true;
            });
            assertThat(next).isGreaterThan(at);
            at = next;
        }
        return found;
    }
}
