package io.braid.broker.coordinator;

import java.util.SortedSet;
import java.util.function.Consumer;

/**
 * The state of a core as far as it outlives a restart, in parts that can be written one by one. Owned by the core's thread.
 *
 * @param <R> the records that make it
 */
public interface CoordinatorState<R> {
    /** Names of its parts, such as ids of groups, in ascending order. */
    SortedSet<String> keys();

    /** The fewest records that make one part when applied in order; none when it is gone. */
    void snapshot(String key, Consumer<R> records);

    /** How many records all parts come to, about. */
    long size();
}
