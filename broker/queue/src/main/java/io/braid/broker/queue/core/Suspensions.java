package io.braid.broker.queue.core;

import io.braid.broker.share.QueueId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;

/** The copies of partitions whose queues a move has suspended. Outlives the cores, because a reload must not end a suspension. Thread-safe. */
public final class Suspensions {
    private record Copy(Uuid topicId, int storedAs) {}

    private final Set<Copy> copies = ConcurrentHashMap.newKeySet();

    public void add(Uuid topicId, int storedAs) {
        copies.add(new Copy(topicId, storedAs));
    }

    public void remove(Uuid topicId, int storedAs) {
        copies.remove(new Copy(topicId, storedAs));
    }

    boolean contains(QueueId stored) {
        return !copies.isEmpty() && copies.contains(new Copy(stored.topicId(), stored.partition()));
    }
}
