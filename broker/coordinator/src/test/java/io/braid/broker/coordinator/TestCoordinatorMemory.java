package io.braid.broker.coordinator;

/** Creates coordinator budgets for tests of other packages. */
public final class TestCoordinatorMemory {
    private TestCoordinatorMemory() {}

    /** Returns a budget that holds state, has rejected a request, and has a partition that did not load. */
    public static CoordinatorMemory exhausted() {
        CoordinatorMemory memory = new CoordinatorMemory(1_000, 2_000, false);
        memory.open().add("group", 1_000);
        memory.onRejected("group", "User:sample", 1, 0);
        memory.unloaded.incrementAndGet();
        memory.open().setOversized("g", true);
        return memory;
    }
}
