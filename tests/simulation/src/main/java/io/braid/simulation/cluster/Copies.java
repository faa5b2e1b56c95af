package io.braid.simulation.cluster;

import io.braid.log.inspect.InspectedEntry;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Learns what each fault has done to the replicas on a disk. A fault must report itself before it waits for anything. */
public interface Copies {
    /** The machine has lost a part of its unflushed writes. */
    default void onCacheLost(Machine machine) {}

    /** A replica may have lost any entries. Its next recovery shows which. */
    default void onDamaged(Machine machine, int shard) {}

    /** A replica's files are deleted, although a running node may still use them. */
    default void onDeleted(Machine machine, int shard) {}

    /** A replica cannot read some entries while {@code lasts} is true. */
    default void onCorrupted(Machine machine, int shard, List<InspectedEntry> entries, BooleanSupplier lasts) {}

    /** A replica's files are hidden. Returns the action that reports their return, which replaces any newer files. */
    default Runnable onUnmounted(Machine machine, int shard) {
        return () -> {};
    }
}
