package io.braid.broker.shard;

import io.braid.protocol.runtime.NodeClock;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.function.LongSupplier;

/** Runtimes whose time a test controls. */
final class TestClocks {
    private TestClocks() {}

    private record Fake(LongSupplier ns, LongSupplier ms) implements NodeClock {
        @Override
        public long nowNs() {
            return ns.getAsLong();
        }

        @Override
        public long wallMs() {
            return ms.getAsLong();
        }
    }

    /** Returns a runtime whose steady clock advances only with the given time. */
    static NodeRuntime steady(LongSupplier ms) {
        return NodeRuntime.SYSTEM.withClock(new Fake(() -> 0, ms));
    }

    /** Returns a runtime whose wall clock is ahead of the real one. */
    static NodeRuntime ahead(LongSupplier ms) {
        return NodeRuntime.SYSTEM.withClock(
                new Fake(System::nanoTime, () -> System.currentTimeMillis() + ms.getAsLong()));
    }
}
