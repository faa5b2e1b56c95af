package io.braid.broker.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.log.store.MemoryStore;
import io.braid.log.store.MemoryStore.Fault;
import io.braid.log.store.MeteredStore;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException.Kind;
import io.braid.log.store.StoreOperation;
import io.braid.protocol.runtime.NodeClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests the in-memory store through a {@link MeteredStore}. */
class MemoryStoreTest extends StoreContract {
    private final MemoryStore memory = new MemoryStore();
    private final AtomicLong clock = new AtomicLong(1);
    private final MeteredStore metered = new MeteredStore(
            new NodeClock() {
                @Override
                public long nowNs() {
                    return System.nanoTime();
                }

                @Override
                public long wallMs() {
                    return clock.get();
                }
            },
            memory);

    @Override
    ObjectStore openEmpty() {
        return metered;
    }

    @Test
    void failedWritesTakeEffectNeverImmediatelyOrLater() {
        for (Fault fault : List.of(Fault.DOWN, Fault.LOST_RESPONSE, Fault.LATE)) {
            memory.inject(fault);
            failure(Kind.UNAVAILABLE, () -> store.put(fault.name(), SMALL));
        }
        assertThat(memory.keys()).containsExactly("LOST_RESPONSE");

        memory.applyLateRequests();
        assertThat(memory.keys()).containsExactly("LATE", "LOST_RESPONSE");
    }

    @Test
    void blockedReadGetsTheNextFault() throws Exception {
        store.put("a", SMALL);
        memory.inject(Fault.BLOCKED);
        FutureTask<byte[]> read = new FutureTask<>(() -> store.get("a", 3));
        new Thread(read).start();
        await().until(() -> memory.blockedRequests() == 1);

        memory.inject(Fault.FLIPPED);

        assertThat(read.get()).containsExactly(1, ~2, 3);
    }

    @Test
    void missingObjectCountsAsARequestButNotAsAnError() throws IOException {
        store.put("a", SMALL);
        store.read("a", 1, ByteBuffer.allocate(2));
        failure(Kind.MISSING, () -> store.get("b", 3));

        memory.inject(Fault.DENIED);
        failure(Kind.MISCONFIGURED, () -> store.get("a", 3));

        assertThat(metered.totals(StoreOperation.GET))
                .extracting("requests", "bytes", "errors")
                .containsExactly(3L, 2L, 1L);
    }
}
