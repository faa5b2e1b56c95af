package io.braid.log.archive;

import io.braid.log.catalog.CatalogEntry;
import io.braid.log.remote.ObjectHealth;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.RemoteStorage;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Downloads a leader's objects one after another within the node's rate, to find corruption that no reader has met. */
final class Scrubs extends ArchiveJob {
    /** The number of check intervals in which each object is verified once. */
    private static final int ROUNDS = 1000;

    private final ReplicaArchive replica;
    private final RemoteStorage remote;

    /** Varies the order, so that frequent elections do not keep any object from its turn. */
    private final long salt;

    private final Map<ObjectName, Long> dueRounds = new HashMap<>();
    private final Deque<CatalogEntry> queue = new ArrayDeque<>();
    private long round;
    private long nextMs;

    Scrubs(ReplicaArchive replica) {
        super(Trait.ALLOWS_COMPACTION);
        this.replica = replica;
        this.remote = replica.remote();
        this.salt = remote.newName(0).id();
        schedule();
    }

    @Override
    boolean isDue(long nowMs) {
        return remote.monotonicMs() >= nextMs;
    }

    @Override
    Task start(long nowMs) {
        return () -> {
            if (queue.isEmpty()) {
                planRound();
            } else {
                verify(queue.element());
                queue.remove();
            }
            return this::schedule;
        };
    }

    private void schedule() {
        nextMs = queue.isEmpty()
                ? remote.monotonicMs() + remote.settings().checkIntervalMs()
                : remote.reserveCheck(queue.element().object());
    }

    private void planRound() {
        List<CatalogEntry> entries = replica.catalog().entries();
        round++;
        dueRounds.keySet().retainAll(replica.catalog().names());
        entries.forEach(entry -> dueRounds.putIfAbsent(entry.name(), round));
        entries.stream()
                .filter(entry -> dueRounds.get(entry.name()) <= round)
                .sorted(Comparator.comparingLong((CatalogEntry entry) -> dueRounds.get(entry.name()))
                        .thenComparingLong(entry -> entry.name().id() ^ salt))
                .limit(entries.size() / ROUNDS + 1)
                .forEach(queue::add);
    }

    private void verify(CatalogEntry entry) throws IOException {
        if (replica.open().has(entry)) {
            ObjectHealth health = replica.open().object(entry).health();
            health.verify();
            if (health.isDamaged()) {
                replica.context.objects().suspects().add(entry.name());
            }
            dueRounds.put(entry.name(), round + ROUNDS);
        }
    }
}
