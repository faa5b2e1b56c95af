package io.braid.log.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.state.MemoryRuns;
import io.braid.log.state.StateBudget;
import io.braid.protocol.records.EndOfTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class ProducerTableTest {
    private static final int PARTITIONS = 4;

    private final MemoryRuns runs = new MemoryRuns();

    private void flush(LogTables tables) throws IOException {
        TableFlush flush = tables.flush(Integer.MAX_VALUE);
        flush.write(runs, row -> -1);
        tables.install(flush);
    }

    @Property(seed = "1", tries = 200)
    void agreesWithATreeMapWhileRowsAreEvicted(
            @ForAll @Size(max = 1000) List<@IntRange(min = 0, max = 0xFFFFFF) Integer> steps, @ForAll long seed)
            throws IOException {
        LogTables tables = new LogTables(new StateBudget(1 << 20), seed);
        List<NavigableMap<Long, ProducerState>> model = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            model.add(new TreeMap<>());
        }
        long nowMs = 0;
        for (int step : steps) {
            int partition = (step >> 5) % PARTITIONS;
            long producerId = ((step >> 7) & 255) * 1000L;
            nowMs++;
            switch (step & 31) {
                case 0 -> flush(tables);
                case 1 -> tables.eviction().evict(step >> 12);
                case 2 -> {
                    long beforeMs = nowMs - 400;
                    tables.producers.expireBefore(beforeMs);
                    model.forEach(some -> some.values().removeIf(state -> state.timestampMs() < beforeMs));
                }
                case 3, 4, 5 ->
                    assertThat(find(tables, partition, producerId))
                            .isEqualTo(model.get(partition).get(producerId));
                default -> {
                    ProducerState state = new ProducerState(
                            producerId, (short) step, step * 7, step * 1_000_000_007L, step & 63, nowMs, (int)
                                    (producerId & 3));
                    put(tables, partition, state);
                    model.get(partition).put(producerId, state);
                }
            }
        }
        try (TableReader reader = tables.snapshot().reader()) {
            tables.onTopicDeleted(9, 9);
            for (int partition = 0; partition < PARTITIONS; partition++) {
                List<ProducerState> found = new ArrayList<>();
                reader.forEachProducer(9, 9, partition, found::add);
                assertThat(found).containsExactlyElementsOf(model.get(partition).values());
                for (long producerId = 255_000; producerId >= 0; producerId -= 1000) {
                    assertThat(reader.producer(9, 9, partition, producerId))
                            .isEqualTo(Optional.ofNullable(model.get(partition).get(producerId)));
                }
            }
        }
    }

    private static void put(LogTables tables, int partition, ProducerState state) {
        int row = tables.producers.put(
                tables.partitions.findOrAdd(9, 9, partition),
                state.producerId(),
                state.epoch(),
                state.lastSequence(),
                state.lastOffset(),
                state.lastOffsetDelta(),
                state.timestampMs());
        tables.producers.setFirstSequence(row, state.firstSequence());
    }

    private static ProducerState find(LogTables tables, int partition, long producerId) {
        int row = tables.producers.find(tables.partitions.findOrAdd(9, 9, partition), producerId);
        return row < 0 ? null : tables.producers.snapshot().state(row);
    }

    @Test
    void commandKeepsItsBatchUnlessItsTransactionAborts() throws IOException {
        LogTables tables = new LogTables(new StateBudget(1 << 20), 42);
        int partition = tables.partitions.findOrAdd(9, 9, 0);
        long writtenMs = 1_800_000_000_123L;
        long committed = 0x4000_0000_0000_0001L;
        long aborted = 0x5FFF_FFFF_FFFF_FFFFL;
        for (long id : new long[] {committed, aborted}) {
            SimpleRecord record = new SimpleRecord(writtenMs, new byte[1]);
            ByteBuffer batch = MemoryRecords.withTransactionalRecords(
                            Compression.NONE, id, (short) 7, Integer.MAX_VALUE, record, record)
                    .buffer();
            tables.producers.onBatch(partition, batch, 0, writtenMs + 5_000);
            tables.producers.onBatch(
                    partition,
                    EndOfTransaction.of(id, (short) 8, id == committed, 0, writtenMs + 6_000),
                    0,
                    writtenMs + 6_000);
        }

        flush(tables);
        tables.eviction().evictAll();

        assertThat(find(tables, 0, committed))
                .isEqualTo(new ProducerState(
                        committed, (short) 7, 0, 1, 1, writtenMs + 5_000, (int) writtenMs & Integer.MAX_VALUE));
        assertThat(find(tables, 0, committed).commandTimestampMs()).isEqualTo(writtenMs);
        assertThat(find(tables, 0, aborted).lastSequence()).isEqualTo(-1);
    }

    @Test
    void idleProducersOfABusyPartitionLeaveMemoryButAreNotForgotten() throws IOException {
        LogTables tables = new LogTables(new StateBudget(1 << 20), 42);
        for (long producerId = 0; producerId < 100_000; producerId++) {
            put(tables, 0, new ProducerState(producerId, (short) 0, (int) producerId, producerId, 0, 1, 0));
        }
        flush(tables);
        put(tables, 0, new ProducerState(7, (short) 1, 0, 100_000, 0, 2, 0));

        tables.eviction().evictAll();

        assertThat(tables.producers.cachedRows()).isEqualTo(1);
        assertThat(tables.producers.heapBytes()).isLessThan(1024);
        assertThat(find(tables, 0, 99_999).lastSequence()).isEqualTo(99_999);
        assertThat(find(tables, 0, 7).epoch()).isEqualTo((short) 1);
    }
}
