package io.braid.broker.http.group;

import io.braid.broker.http.api.Client;
import io.braid.broker.reader.PartitionId;
import io.braid.protocol.Principal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Polls the committed offsets that requests wait for. All requests of a user for one group share a poll, and the polls slow
 * down as their number grows, so that a node sends at most 1,000 per second. Thread-safe.
 */
final class OffsetWatches {
    private static final int MIN_PAUSE_MS = 10;

    /** This many watched partitions cost a coordinator about as much as another poll. */
    private static final int PARTITIONS_PER_POLL = 50;

    /** Queries a group's offsets, and omits those that are temporarily unavailable. */
    @FunctionalInterface
    interface Offsets {
        CompletableFuture<Map<PartitionId, Long>> committed(Client client, String group, Set<PartitionId> partitions);
    }

    private record Reader(Principal user, String group) {}

    private record Waiter(long offset, long number, Client client, CompletableFuture<Void> signal) {}

    private record Poll(Reader reader, Client sender, Set<PartitionId> partitions) {}

    private static final Comparator<Waiter> ORDER =
            Comparator.comparingLong(Waiter::offset).thenComparingLong(Waiter::number);

    private final Offsets offsets;
    private final AtomicLong numbers = new AtomicLong();

    /** Has an entry for each running poll. */
    private final Map<Reader, Map<PartitionId, TreeSet<Waiter>>> watches = new HashMap<>(); // guarded by this

    private int watchedPartitions; // guarded by this

    OffsetWatches(Offsets offsets) {
        this.offsets = offsets;
    }

    /**
     * Returns a future that completes once the group has committed beyond an offset, or a poll has failed. The poll may use
     * another request's address, so the caller must confirm either outcome itself. Completing the future ends the wait.
     */
    CompletableFuture<Void> signalBeyond(Client client, String group, PartitionId partition, long offset) {
        Reader reader = new Reader(client.caller().principal(), group);
        Waiter waiter = new Waiter(offset, numbers.incrementAndGet(), client, new CompletableFuture<>());
        if (add(reader, partition, waiter)) {
            schedule(reader, client);
        }
        var unused = waiter.signal().whenComplete((done, failure) -> remove(reader, partition, waiter));
        return waiter.signal();
    }

    /** Returns whether the reader has no poll yet. */
    private synchronized boolean add(Reader reader, PartitionId partition, Waiter waiter) {
        boolean first = !watches.containsKey(reader);
        TreeSet<Waiter> waiters = watches.computeIfAbsent(reader, any -> new LinkedHashMap<>())
                .computeIfAbsent(partition, any -> new TreeSet<>(ORDER));
        watchedPartitions += waiters.isEmpty() ? 1 : 0;
        waiters.add(waiter);
        return first;
    }

    private synchronized void remove(Reader reader, PartitionId partition, Waiter waiter) {
        Map<PartitionId, TreeSet<Waiter>> watch = watches.get(reader);
        watch.get(partition).remove(waiter);
        if (watch.get(partition).isEmpty()) {
            watch.remove(partition);
            watchedPartitions--;
        }
    }

    private void schedule(Reader reader, Client client) {
        var unused = client.pause(pauseMs()).thenRun(() -> watchedOrEnd(reader).ifPresent(this::poll));
    }

    private synchronized long pauseMs() {
        return Math.max(MIN_PAUSE_MS, watches.size() + watchedPartitions / PARTITIONS_PER_POLL);
    }

    private void poll(Poll poll) {
        Reader reader = poll.reader();
        Client client = poll.sender().fork(); // the sender's request may end first
        var unused = offsets.committed(client, reader.group(), poll.partitions())
                .whenComplete((committed, failure) -> {
                    client.close();
                    for (PartitionId partition : poll.partitions()) {
                        long offset = failure == null ? committed.getOrDefault(partition, -1L) : Long.MAX_VALUE;
                        below(reader, partition, offset)
                                .forEach(waiter -> waiter.signal().complete(null));
                    }
                    schedule(reader, client);
                });
    }

    private synchronized Optional<Poll> watchedOrEnd(Reader reader) {
        Map<PartitionId, TreeSet<Waiter>> watch = watches.get(reader);
        if (watch.isEmpty()) {
            watches.remove(reader);
            return Optional.empty();
        }
        Client sender = watch.values().iterator().next().first().client();
        return Optional.of(new Poll(reader, sender, new LinkedHashSet<>(watch.keySet())));
    }

    private synchronized List<Waiter> below(Reader reader, PartitionId partition, long offset) {
        TreeSet<Waiter> waiters = watches.get(reader).get(partition);
        return waiters == null ? List.of() : new ArrayList<>(waiters.headSet(new Waiter(offset, 0, null, null)));
    }
}
