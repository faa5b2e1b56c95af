package io.braid.broker.shard;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Collects the tasks that inline writes pass to other threads. Each executor is woken once, after all writes, so the entries
 * of all shards share a replication response and the woken thread finds the shards unlocked. Owned by the writing thread.
 */
final class Handoffs {
    private Map<Executor, List<Runnable>> tasks = Map.of();

    void add(Executor executor, Runnable task) {
        if (tasks.isEmpty()) {
            tasks = new LinkedHashMap<>();
        }
        tasks.computeIfAbsent(executor, any -> new ArrayList<>()).add(task);
    }

    /** Submits the collected tasks. Must be called once. */
    void submit() {
        if (!tasks.isEmpty()) {
            tasks.forEach((executor, all) -> executor.execute(() -> all.forEach(Runnable::run)));
        }
    }
}
