package io.braid.broker.coordinator;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/**
 * Lets a core decide a large request in slices, between which its thread does other work. Later requests for the same key
 * wait, so they never overtake it or see a part of its effect. They stay charged to the request memory of their
 * connections. Owned by the partition's thread.
 */
final class SlicedRequests<Q extends CoordinatorRequest> {
    private final ObjLongConsumer<Q> decide;
    private final Predicate<LongConsumer> runLater;

    /** Each queue starts with the request in progress. */
    private final Map<String, ArrayDeque<Q>> byKey = new LinkedHashMap<>();

    private int generation;

    /**
     * @param decide decides one slice at a given time; after a failure, it rejects the request and calls {@link #rejectAll}
     * @param runLater schedules a task, or returns false
     */
    SlicedRequests(ObjLongConsumer<Q> decide, Predicate<LongConsumer> runLater) {
        this.decide = decide;
        this.runLater = runLater;
    }

    void submit(Q request, long nowMs) {
        ArrayDeque<Q> queue = byKey.get(request.key());
        if (queue != null) {
            queue.add(request);
        } else if (needsAnotherSlice(request, nowMs)) {
            queue = new ArrayDeque<>(List.of(request));
            byKey.put(request.key(), queue);
            resumeLater(request.key(), queue, nowMs);
        }
    }

    /** Rejects the unfinished and the waiting requests, because the core is being discarded. */
    void rejectAll(Errors error) {
        generation++;
        List<Q> waiting = byKey.values().stream().flatMap(ArrayDeque::stream).toList();
        byKey.values().forEach(ArrayDeque::clear);
        byKey.clear();
        waiting.forEach(request -> request.reject(error));
    }

    private boolean needsAnotherSlice(Q request, long nowMs) {
        int before = generation;
        decide.accept(request, nowMs);
        return before == generation && request.isUnfinished();
    }

    private void resumeLater(String key, ArrayDeque<Q> queue, long nowMs) {
        LongConsumer resume = laterMs -> {
            advance(queue, laterMs);
            resumeLater(key, queue, laterMs);
        };
        while (!queue.isEmpty() && !runLater.test(resume)) {
            advance(queue, nowMs);
        }
        if (queue.isEmpty()) {
            byKey.remove(key, queue);
        }
    }

    /** Decides requests until one is unfinished. */
    private void advance(ArrayDeque<Q> queue, long nowMs) {
        for (Q request = queue.poll(); request != null; request = queue.poll()) {
            if (needsAnotherSlice(request, nowMs)) {
                queue.addFirst(request);
                return;
            }
        }
    }
}
