package io.braid.broker.queue.session;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The partitions of a session that may have records. Shards take turns, as do the partitions of a shard. Owned by the session. */
final class ReadyPartitions {
    /** Bounds the time for which one fetch occupies a shard thread. */
    private static final int MAX_PER_TURN = 64;

    /** Keeps urgent queues from starving the others. */
    private static final int MAX_URGENT_IN_A_ROW = 8;

    private final Map<Integer, ArrayDeque<SessionPartition>> byShard = new LinkedHashMap<>();
    private int urgentInARow;

    boolean isEmpty() {
        return byShard.isEmpty();
    }

    int size() {
        return byShard.values().stream().mapToInt(ArrayDeque::size).sum();
    }

    void addLast(SessionPartition partition) {
        if (mark(partition)) {
            shardOf(partition).addLast(partition);
        }
    }

    /** Puts back a partition that did not get its turn. */
    void addFirst(SessionPartition partition) {
        if (mark(partition)) {
            shardOf(partition).addFirst(partition);
        }
    }

    /** Removes and returns the first partitions of the next shard. */
    List<SessionPartition> take() {
        Integer shardId = nextShard();
        ArrayDeque<SessionPartition> waiting = byShard.remove(shardId);
        List<SessionPartition> taken = new ArrayList<>();
        while (!waiting.isEmpty() && taken.size() < MAX_PER_TURN) {
            SessionPartition next = waiting.remove();
            next.ready = false;
            taken.add(next);
        }
        if (!waiting.isEmpty()) {
            byShard.put(shardId, waiting);
        }
        return taken;
    }

    private Integer nextShard() {
        if (urgentInARow++ < MAX_URGENT_IN_A_ROW) {
            for (Map.Entry<Integer, ArrayDeque<SessionPartition>> shard : byShard.entrySet()) {
                if (shard.getValue().element().isUrgent()) {
                    return shard.getKey();
                }
            }
        }
        urgentInARow = 0;
        return byShard.keySet().iterator().next();
    }

    void removeForgotten() {
        byShard.values().forEach(waiting -> waiting.removeIf(partition -> partition.forgotten));
        byShard.values().removeIf(ArrayDeque::isEmpty);
    }

    private static boolean mark(SessionPartition partition) {
        boolean added = !partition.ready && !partition.forgotten;
        partition.ready = true;
        return added;
    }

    private ArrayDeque<SessionPartition> shardOf(SessionPartition partition) {
        return byShard.computeIfAbsent(partition.shardId, id -> new ArrayDeque<>(2));
    }
}
