package io.braid.broker.group.service;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Wakes the requests that wait for a group's commits on this broker. Thread-safe. */
public final class CommitSignals {
    /** Further requests get their response immediately, so their clients poll. */
    public static final int MAX_WAITERS = 20_000;

    private record Key(String groupId, String topic, int partition) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::groupId).thenComparing(Key::topic).thenComparingInt(Key::partition);

        /** Lets hash maps search colliding keys in logarithmic time. */
        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    private record Waiter(long offset, long number, CompletableFuture<Void> signal) {}

    private static final Comparator<Waiter> ORDER =
            Comparator.comparingLong(Waiter::offset).thenComparingLong(Waiter::number);

    private final Map<Key, TreeSet<Waiter>> waiters = new HashMap<>(); // guarded by this
    private long numbers; // guarded by this

    /** Written under the lock. Commits read it without, because they rarely have a waiter. */
    private volatile int count;

    /**
     * Returns a future that completes on the coordinator's thread when it decides on a commit beyond an offset. That commit
     * may yet fail. The caller must eventually complete the future itself, which ends the wait.
     */
    public synchronized CompletableFuture<Void> beyond(String groupId, String topic, int partition, long offset) {
        if (count >= MAX_WAITERS) {
            return CompletableFuture.completedFuture(null);
        }
        Key key = new Key(groupId, topic, partition);
        Waiter waiter = new Waiter(offset, ++numbers, new CompletableFuture<>());
        waiters.computeIfAbsent(key, any -> new TreeSet<>(ORDER)).add(waiter);
        count++;
        var unused = waiter.signal().whenComplete((done, failure) -> remove(key, waiter));
        return waiter.signal();
    }

    private synchronized void remove(Key key, Waiter waiter) {
        TreeSet<Waiter> ofKey = waiters.get(key);
        ofKey.remove(waiter);
        if (ofKey.isEmpty()) {
            waiters.remove(key);
        }
        count--;
    }

    void onCommit(String groupId, String topic, int partition, long offset) {
        if (count > 0) {
            below(new Key(groupId, topic, partition), offset)
                    .forEach(waiter -> waiter.signal().complete(null));
        }
    }

    private synchronized List<Waiter> below(Key key, long offset) {
        TreeSet<Waiter> ofKey = waiters.get(key);
        return ofKey == null ? List.of() : new ArrayList<>(ofKey.headSet(new Waiter(offset, 0, null)));
    }
}
