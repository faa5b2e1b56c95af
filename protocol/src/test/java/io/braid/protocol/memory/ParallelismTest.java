package io.braid.protocol.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParallelismTest {

    @ParameterizedTest
    @CsvSource({"2, 1024, 2", "8, 1024, 8", "64, 256, 4", "64, 1024, 17", "64, 4096, 64"})
    void arenasAndFullThreadCachesFitIntoTheMargin(int cores, long directMib, int threads) throws Exception {
        long margin = MemoryShare.BUFFER_MARGIN.size().of(directMib << 20);
        Parallelism parallelism = new Parallelism(cores, margin);
        Map<String, Integer> netty = parallelism.nettyProperties(threads);

        assertThat(parallelism.threads()).isEqualTo(threads);
        long chunks = (long) netty.get("io.netty.allocator.numDirectArenas")
                * PooledByteBufAllocator.DEFAULT.metric().chunkSize();
        assertThat(chunks + threads * cachedBytes(netty)).isLessThanOrEqualTo(margin);
    }

    /** Fills the cache of one thread with buffers of every size, and returns their capacity. */
    private static long cachedBytes(Map<String, Integer> netty) throws Exception {
        int small = netty.get("io.netty.allocator.smallCacheSize");
        PooledByteBufAllocator pool = new PooledByteBufAllocator(
                false,
                1,
                0,
                PooledByteBufAllocator.defaultPageSize(),
                PooledByteBufAllocator.defaultMaxOrder(),
                small,
                netty.get("io.netty.allocator.normalCacheSize"),
                false);
        FutureTask<Long> fill = new FutureTask<>(() -> {
            long cached = 0;
            for (int size = 1; size <= 64 << 10; ) {
                long before = pool.metric().heapArenas().get(0).numActiveAllocations();
                List<ByteBuf> buffers = new ArrayList<>();
                while (buffers.size() < small + 1) {
                    buffers.add(pool.heapBuffer(size));
                }
                int capacity = buffers.get(0).maxFastWritableBytes();
                buffers.forEach(ByteBuf::release);
                cached += capacity * (pool.metric().heapArenas().get(0).numActiveAllocations() - before);
                size = capacity + 1;
            }
            return cached;
        });
        new FastThreadLocalThread(fill).start();
        assertThat(fill.get()).isPositive();
        return fill.get();
    }
}
