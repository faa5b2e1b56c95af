package io.braid.junit;

import java.util.Set;

/** Finds a node's threads from outside its class loader. */
final class ShardThreads {
    private ShardThreads() {}

    /** Returns a shard thread of the only node that has started since {@code others} were listed. */
    static Thread startedAfter(Set<Thread> others) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !others.contains(thread) && thread.getName().startsWith("braid-shard-"))
                .findAny()
                .orElseThrow();
    }
}
