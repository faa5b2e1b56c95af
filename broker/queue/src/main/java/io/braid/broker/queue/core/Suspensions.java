package io.braid.broker.queue.core;

import io.braid.broker.share.QueueId;
import io.braid.image.CopyKey;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The copies of partitions whose queues a move has suspended. Outlives the cores, because a reload must not end a suspension. Thread-safe. */
public final class Suspensions {

    private final Set<CopyKey> copies = ConcurrentHashMap.newKeySet();

    public void add(CopyKey copy) {
        copies.add(copy);
    }

    public void remove(CopyKey copy) {
        copies.remove(copy);
    }

    boolean contains(QueueId stored) {
        return !copies.isEmpty() && copies.contains(new CopyKey(stored.topicId(), stored.partition()));
    }
}
