package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.group.decision.GroupCore;
import io.braid.broker.group.store.OffsetStorage;
import io.braid.log.state.StateBudget;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/** The defaults with which tests create a core. */
public final class TestGroups {
    public static final GroupConfig DEFAULT_CONFIG =
            new GroupConfig(6000, 1_800_000, 3000, Integer.MAX_VALUE, 7L * 24 * 60 * 60_000, 600_000, 4096);

    private TestGroups() {}

    /** Creates a core with unlimited memory whose offsets all stay on the heap. */
    public static GroupCore newCore(GroupProtocols protocols, GroupConfig config, Supplier<Uuid> ids) {
        return new GroupCore(
                protocols, config, ids, CoordinatorMemory.unlimited().open(), heapOnly(), count -> {});
    }

    /** Creates a store that is never used, because all offsets stay on the heap. */
    public static OffsetStore heapOnly() {
        OffsetStorage.Limits never =
                new OffsetStorage.Limits(0, Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);
        return new OffsetStore(
                new OffsetStorage(MemoryOffsetFiles.ofNode(), new StateBudget(0), never), new MemoryOffsetFiles());
    }
}
