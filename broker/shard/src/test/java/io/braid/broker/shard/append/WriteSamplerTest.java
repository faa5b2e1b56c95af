package io.braid.broker.shard.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.balance.LoadReport;
import java.lang.management.ManagementFactory;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class WriteSamplerTest {
    private static final Uuid TOPIC = new Uuid(1, 2);

    @Test
    void findsHotPartitionsAmongAMillionWithoutAllocating() {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        WriteSampler sampler = new WriteSampler();
        sampler.add(TOPIC, 9, 1 << 30, 1);
        sampler.drain();
        long allocated = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 1_000_000; i++) {
            sampler.add(TOPIC, i % 10 < 4 ? i % 10 : i, 200 - LoadReport.RECORD_BYTES, 1);
        }
        assertThat(threads.getCurrentThreadAllocatedBytes() - allocated).isLessThan(10_000);

        WriteSampler.Sample sample = sampler.drain();
        assertThat(sample.records()).isEqualTo(1_000_000);
        assertThat(sample.hottest().subList(0, 4)).allSatisfy(count -> {
            assertThat(count.storedAs()).isLessThan(4);
            assertThat(count.weight()).isBetween(18_000_000L, 22_000_000L);
        });
        assertThat(sample.hottest().get(4).weight()).isLessThan(100_000);
    }
}
