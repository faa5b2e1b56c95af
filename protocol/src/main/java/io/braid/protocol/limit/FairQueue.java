package io.braid.protocol.limit;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;

/** A queue per owner, such as a user or an address. The owners are served round-robin. Not thread-safe. */
public final class FairQueue<K, T> {
    private final Map<K, ArrayDeque<T>> queues = new LinkedHashMap<>();

    public boolean isEmpty() {
        return queues.isEmpty();
    }

    public void add(K owner, T element) {
        queues.computeIfAbsent(owner, key -> new ArrayDeque<>(2)).add(element);
    }

    /** Removes the first element of the first owner, and moves that owner to the end. The queue must not be empty. */
    public T remove() {
        K owner = queues.keySet().iterator().next();
        ArrayDeque<T> elements = queues.remove(owner);
        T first = elements.remove();
        if (!elements.isEmpty()) {
            queues.put(owner, elements);
        }
        return first;
    }
}
