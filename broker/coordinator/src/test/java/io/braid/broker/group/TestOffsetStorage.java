package io.braid.broker.group;

import io.braid.broker.group.store.OffsetStorage;
import io.braid.log.state.StateBudget;

/** Creates offset storage for the tests of other modules. */
public final class TestOffsetStorage {
    private TestOffsetStorage() {}

    /** Returns storage that reports some used disk space. */
    public static OffsetStorage inUse() {
        OffsetStorage storage = new OffsetStorage(
                MemoryOffsetFiles.ofNode(), new StateBudget(0), new OffsetStorage.Limits(100, 0, 0, 1));
        storage.addDiskBytes(7);
        return storage;
    }
}
