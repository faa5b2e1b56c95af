package io.braid.broker.resource;

import static io.braid.broker.resource.MemoryPlanTest.plan;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.handler.MetadataShares;
import io.braid.broker.resource.HeapShares.Kind;
import io.braid.protocol.memory.HeapLoan;
import io.braid.protocol.memory.MemoryShare;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapSharesTest {

    @ParameterizedTest
    @CsvSource({
        // Columns: the usage of metadata and fetch sessions, then the limits of the cache and of metadata, in MB of a
        // 1,000 MB heap.
        "0, 0, 250, 450",
        "350, 0, 185, 450",
        "350, 100, 85, 374",
        "300, 180, 55, 285",
        "400, 300, 25, 151"
    })
    void cacheShrinksBeforeTheOtherBudgets(long metadata, long sessions, long forCache, long forMetadata)
            throws Exception {
        long mb = 1_000_000;
        HeapShares memory = new HeapShares(plan(1_000 * mb, Map.of()));
        memory.track(Kind.METADATA, () -> metadata * mb);
        memory.track(Kind.FETCH_SESSIONS, () -> sessions * mb);
        memory.trackCached(() -> 250 * mb);

        assertThat(memory.limit(Kind.CACHE) / mb).isEqualTo(forCache);
        assertThat(memory.limit(Kind.METADATA) / mb).isEqualTo(forMetadata);
    }

    @ParameterizedTest
    @CsvSource({"128", "256", "1024", "16384"})
    void budgetsFitIntoThePoolInWhateverOrderTheyFill(long heapMib) throws Exception {
        MemoryPlan plan = plan(heapMib << 20, Map.of());
        Random random = new Random(1);
        for (int run = 0; run < 200; run++) {
            HeapShares memory = new HeapShares(plan);
            List<Runnable> fills = new ArrayList<>();
            for (Kind kind : List.of(Kind.METADATA, Kind.COORDINATORS, Kind.FETCH_SESSIONS)) {
                fills.add(() -> memory.track(kind, constant(memory.limit(kind))));
            }
            fills.add(() -> memory.trackMessages(constant(memory.messageLimit())));
            for (MemoryShare share : MemoryShare.values()) {
                if (share.kind() == MemoryShare.Kind.LOAN) {
                    fills.add(memory.loan(share)::take);
                }
            }
            Collections.shuffle(fills, random);

            fills.forEach(Runnable::run);
            memory.trackCached(constant(memory.limit(Kind.CACHE)));

            assertThat(memory.usedBytes()).isLessThanOrEqualTo(memory.poolBytes());
        }
    }

    @Test
    void loanShrinksTheCacheUntilItIsReleased() throws Exception {
        MemoryPlan plan = plan(1 << 30, Map.of());
        HeapShares memory = new HeapShares(plan);
        memory.track(Kind.METADATA, () -> 350 << 20);
        long cacheBytes = memory.limit(Kind.CACHE);
        HeapLoan loan = memory.loan(MemoryShare.OFFSET_RESTORE);

        assertThat(loan.take()).isEqualTo(32 << 20);
        assertThat(memory.limit(Kind.CACHE)).isLessThan(cacheBytes - (28 << 20));
        loan.release();
        assertThat(memory.limit(Kind.CACHE)).isEqualTo(cacheBytes);
        memory.track(Kind.COORDINATORS, () -> 250 << 20);
        assertThat(loan.take()).isEqualTo((32 << 20) / 10);
    }

    @Test
    void eachKindOfStateReachesItsBudgetInTheDefaultHeap() throws Exception {
        MemoryPlan plan = plan(1 << 30, Map.of());

        for (Kind kind : Kind.values()) {
            assertThat(new HeapShares(plan).limit(kind)).isEqualTo(plan.bytes(kind.share));
        }
    }

    private static LongSupplier constant(long bytes) {
        return () -> bytes;
    }

    @Test
    void millionTopicsWithAFetchSessionFitInTheDefaultHeap() throws Exception {
        long heap = 1L << 30;
        HeapShares memory = new HeapShares(plan(heap, Map.of()));
        memory.track(Kind.METADATA, () -> 70_000_000);
        memory.track(Kind.COORDINATORS, () -> heap / 100 * 16);

        assertThat(memory.limit(Kind.FETCH_SESSIONS)).isGreaterThan(1_000_000L * (256 + 19));
    }

    @Test
    void explicitTotalOverridesThePool() throws Exception {
        HeapShares memory = new HeapShares(
                plan(1_000_000_000, Map.of("state.max.heap.percent", "80", "metadata.max.heap.percent", "70")));
        memory.loan(MemoryShare.CHANGE_JOURNALS).take();

        assertThat(memory.limit(Kind.METADATA)).isEqualTo(700_000_000);
    }

    @Test
    void tenMillionTopicsFitInTwoGibibytes() throws Exception {
        long heap = 2L << 30;
        long topics = 10_000_000L * 80;
        HeapShares memory = new HeapShares(plan(heap, Map.of()));
        memory.track(Kind.METADATA, () -> topics);
        memory.trackCached(() -> heap / 4);

        assertThat(memory.limit(Kind.METADATA) * MetadataShares.RESERVE_START_PERCENT / 100)
                .as("one tenant's share")
                .isGreaterThan(topics);
        assertThat(memory.limit(Kind.CACHE)).isGreaterThan(heap / 6);
    }

    @Test
    void cacheSizeInBytesReplacesThePercentage() throws Exception {
        NodeConfig config = NodeConfig.parse(Map.of("state.cache.bytes", "16384", "state.cache.heap.percent", "50"));

        assertThat(new HeapShares(new MemoryPlan(config.values(), 1 << 30, 0)).limit(Kind.CACHE))
                .isEqualTo(16384);
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("state.cache.bytes", "16383")))
                .hasMessageContaining("0 or an integer of at least 16384");
    }

    @Test
    void formerLimitsAreReportedAsHavingNoEffect() throws Exception {
        Map<String, String> former = Map.of(
                "partition.state.max.heap.percent", "10",
                "producer.state.max.heap.percent", "10",
                "producer.state.max.bytes", "2000000");

        assertThat(NodeConfig.parse(former).values().withoutEffect()).hasSameElementsAs(former.keySet());
    }
}
