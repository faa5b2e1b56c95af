package io.braid.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests records without an explicit partition. */
class StickyPartitionTest {
    private static final int BATCH_BYTES = 16 << 10;
    private static final int PARTITIONS = 8;

    @Test
    void stickyPartitionChangesAfterFullBatch() {
        BufferPool pool = new BufferPool(new UnpooledByteBufAllocator(false, true), 1 << 20, 4096);
        Accumulator accumulator = new Accumulator(
                new AccumulatorSettings(
                        BATCH_BYTES, 1 << 20, 0, false, 1_000_000_000, 5, Integer.MAX_VALUE, 10, 100, true),
                pool,
                bound -> 0);
        int[] leaders = new int[PARTITIONS];
        accumulator.reroute(Tables.of("t", 0, leaders));
        TopicState topic =
                accumulator.newTopic(Tables.of("t", 0, leaders).topic("t").orElseThrow());
        accumulator.identity(new ProducerIdentity(42, (short) 3));

        for (int i = 0; i < 45; i++) {
            accumulator.append(topic, Partitioner.STICKY, 1, null, new byte[1000], List.of(), null, () -> 1);
        }

        List<Batch> batches = accumulator.drain(accumulator.lanes().get(0), 10);
        // Here the random choice is always 0, which becomes 1 if the current partition is 0.
        assertThat(batches).extracting(batch -> batch.partition.partition).containsExactly(0, 1);
        assertThat(batches).extracting(batch -> batch.count).containsExactly(16, 16);
        assertThat(batches).allMatch(batch -> BATCH_BYTES - batch.bytes < 1000);
        accumulator.abandonAll(Outcomes.closed(), 10);
        batches.forEach(batch -> accumulator.succeeded(batch, 0, -1, 10));
        accumulator.close();
        assertThat(pool.usedBytes()).isZero();
    }
}
