package io.braid.client.consumer;

import io.braid.client.IdentifiedOffsets;
import io.braid.client.MemberOffsets;
import io.braid.client.consumer.group.GroupMember;
import io.braid.client.consumer.group.MemberIdentity;
import io.braid.client.network.Failures;
import io.braid.protocol.scan.Matches;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Commits positions and fetches committed offsets through the group member. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class Commits {
    private static final Logger log = LoggerFactory.getLogger(Commits.class);

    final ScanCommits scanned;

    private final CommitOrder order;
    private final SharedFetcher shared;
    private final ConsumerMetrics metrics;
    private final Consumer<Map<TopicPartition, OffsetAndMetadata>> onCommitted;
    private final Runnable wake;
    private CompletableFuture<Void> pending = CompletableFuture.completedFuture(null); // guarded by this
    private GroupMember member; // set once, before any other call

    /** @param onCommitted notified of committed offsets, on the event loop */
    Commits(ConsumerParts parts, Consumer<Map<TopicPartition, OffsetAndMetadata>> onCommitted) {
        this.order = new CommitOrder(parts.cluster.eventLoop());
        this.shared = parts.shared;
        this.metrics = parts.metrics;
        this.onCommitted = onCommitted;
        this.wake = parts::wakeLoop;
        this.scanned = new ScanCommits(parts, order, this::send);
    }

    void member(GroupMember of) {
        member = of;
    }

    /** Commits the given offsets; see {@link GroupMember#commit}. */
    CompletableFuture<Void> commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        return scanned.commit(offsets);
    }

    private CompletableFuture<Void> send(Map<TopicPartition, OffsetAndMetadata> offsets, Matches ids) {
        return member.commit(offsets, ids).whenComplete((done, failure) -> {
            metrics.onCommit(failure == null);
            if (failure == null) {
                onCommitted.accept(offsets);
            }
        });
    }

    /**
     * Commits the positions that have changed since their last commit. The future also waits for earlier position
     * commits that are still in flight, and fails if any of them fails. The next call then commits those positions
     * again.
     *
     * @param among the partitions to consider, or null for all
     */
    CompletableFuture<Void> commitRead(PartitionSet among) {
        return commitRead(among, false);
    }

    /** Like {@link #commitRead(PartitionSet)} for all partitions, but takes its time so that it does not delay records. */
    CompletableFuture<Void> commitInBackground() {
        return commitRead(null, true);
    }

    private CompletableFuture<Void> commitRead(PartitionSet among, boolean paced) {
        return shared.get(fetcher -> {
            List<CompletableFuture<Void>> started = new ArrayList<>();
            List<AssignedPartition> taken =
                    fetcher.positions.takeUncommitted(among == null ? null : fetcher.find(among));
            Map<TopicPartition, OffsetAndMetadata> offsets = positions(taken);
            if (!offsets.isEmpty()) {
                Matches ids = fetcher.ids.forCommit(fetcher.ids.of(offsets.keySet()));
                started.add(order.pipelined(() -> send(offsets, ids)).whenComplete((done, failure) -> {
                    if (failure != null) {
                        log.debug("commit failed partitions={} cause={}", offsets.size(), failure.toString());
                        shared.change(locked -> locked.positions.uncommit(taken));
                    }
                }));
            }
            started.addAll(scanned.commitChanged(fetcher.scans, among, paced));
            return started.isEmpty()
                    ? pending()
                    : join(CompletableFuture.allOf(started.toArray(CompletableFuture[]::new)));
        });
    }

    /**
     * Returns the positions that have changed since they were last committed or taken, for a transactional producer to
     * commit.
     *
     * @param as the member's identity when it consumed the records
     * @throws TransactionAbortableException if a partition with an uncommitted position was removed, because
     *     another member will read those records again
     */
    MemberOffsets take(MemberIdentity as) {
        scanned.beforeTake();
        MemberOffsets taken = shared.get(fetcher -> {
            Map<TopicPartition, OffsetAndMetadata> offsets = positions(fetcher.positions.takeUncommitted(null));
            scanned.take(fetcher.scans, offsets);
            return member.signed(
                    as, new IdentifiedOffsets(offsets, fetcher.ids.of(offsets.keySet()), fetcher.ids.version()));
        });
        scanned.afterTake();
        if (shared.get(fetcher -> fetcher.positions.takeLost())) {
            throw new TransactionAbortableException(
                    "partitions were reassigned after records were consumed from them; abort the transaction,"
                            + " because their new owner will read those records again");
        }
        return taken;
    }

    /** Returns the number of uncommitted positions in the topics whose scans are catching up. */
    long changedWhileBehind() {
        return shared.get(fetcher -> fetcher.scans.topics().stream()
                .filter(topic -> topic.scans.stream().anyMatch(Scan::isCatchingUp))
                .mapToLong(topic -> topic.progress.changed())
                .sum());
    }

    /** Rewinds all partitions to their committed offsets. */
    void seekToCommitted() {
        long nowNs = System.nanoTime();
        shared.change(fetcher -> {
            fetcher.restart(nowNs);
            fetcher.positions.takeLost();
        });
        shared.signal();
        wake.run();
    }

    private synchronized CompletableFuture<Void> pending() {
        return pending.isDone() ? CompletableFuture.completedFuture(null) : pending;
    }

    /** Returns a future that also waits for all earlier commits. */
    private synchronized CompletableFuture<Void> join(CompletableFuture<Void> next) {
        pending = pending.isDone() ? next : CompletableFuture.allOf(pending, next);
        return pending;
    }

    private static Map<TopicPartition, OffsetAndMetadata> positions(List<AssignedPartition> partitions) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        partitions.stream()
                .filter(partition -> partition.position >= 0)
                .forEach(partition -> offsets.put(partition.name, offset(partition.position, partition.positionEpoch)));
        return offsets;
    }

    static OffsetAndMetadata offset(long position, int epoch) {
        return new OffsetAndMetadata(
                position, epoch == AssignedPartition.NO_EPOCH ? Optional.empty() : Optional.of(epoch), "");
    }

    /** See {@link GroupMember#committed}. */
    CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> committed(PartitionSet partitions) {
        return order.pipelined(() -> member.committed(partitions));
    }

    /** Looks up committed offsets, passes the results to the fetcher, and wakes the loop. Called on the event loop. */
    void fetchCommitted(List<AssignedPartition> partitions) {
        Map<AssignedPartition, Integer> lookups = new HashMap<>();
        PartitionSet.Builder set = PartitionSet.builder();
        for (AssignedPartition partition : partitions) {
            lookups.put(partition, partition.lookups);
            set.add(partition.topic.name, partition.topic.id, partition.partition);
        }
        committed(set.build()).whenComplete((offsets, failure) -> {
            long nowNs = System.nanoTime();
            shared.change(fetcher -> lookups.forEach((partition, lookup) -> {
                if (failure != null) {
                    fetcher.lookups.onLookupFailed(partition, lookup, Failures.ofRequest(failure), nowNs);
                    return;
                }
                OffsetAndMetadata at = offsets.get(partition.name);
                long offset = at == null ? AssignedPartition.NO_OFFSET : at.offset();
                int epoch = at == null
                        ? AssignedPartition.NO_EPOCH
                        : at.leaderEpoch().orElse(-1);
                fetcher.lookups.onCommitted(partition, lookup, offset, epoch, nowNs);
            }));
            shared.signal();
            wake.run();
        });
    }
}
