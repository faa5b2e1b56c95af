package io.braid.client.consumer;

import io.braid.protocol.scan.RangeSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.agrona.collections.IntArrayList;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TransactionAbortableException;

/** Commits the offsets of scanned partitions, and records the outcomes in their {@link ProgressTable}s. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class ScanCommits {
    /** The number of offsets in one commit, which bounds its memory and its time on the event loop. */
    static final int PAGE = 2048;

    final ResumePoints points;
    final StartCommits starts;

    private final ConsumerParts parts;
    private final SharedFetcher shared;
    private final CommitOrder order;
    private final Function<Map<TopicPartition, OffsetAndMetadata>, CompletableFuture<Void>> sender;
    private final AtomicInteger running = new AtomicInteger();
    private CompletableFuture<Void> confirmed = CommitOrder.done(); // owned by the event loop
    private volatile long entriesAfterCommit;
    private volatile boolean hasCommitted;

    /** @param sender commits offsets; called on the event loop */
    ScanCommits(
            ConsumerParts parts,
            CommitOrder order,
            Function<Map<TopicPartition, OffsetAndMetadata>, CompletableFuture<Void>> sender) {
        this.parts = parts;
        this.shared = parts.shared;
        this.order = order;
        this.sender = sender;
        this.points = new ResumePoints(parts, order);
        this.starts = new StartCommits(parts, order);
    }

    // ---- memory

    /** Returns whether a commit of positions is in progress. */
    boolean isRunning() {
        return running.get() > 0;
    }

    /** Returns whether enough positions have accumulated that a commit should free their memory. */
    boolean isUrgent() {
        return newEntries() > ProgressTable.MANY_ENTRIES;
    }

    /** Returns whether scans must wait for the commit in progress. */
    boolean isBehind() {
        return isRunning() && newEntries() > ProgressTable.MANY_ENTRIES * 3 / 2;
    }

    private long newEntries() {
        return shared.get(fetcher -> fetcher.scans().progressEntries()) - entriesAfterCommit;
    }

    // ---- positions

    /**
     * Commits the positions that have changed since their last commit. Requires the fetcher's lock.
     *
     * @param among the partitions to consider, or null for all
     */
    List<CompletableFuture<Void>> commitChanged(Scans scans, PartitionSet among) {
        List<CompletableFuture<Void>> commits = new ArrayList<>();
        for (ScannedTopic topic : scans.topics()) {
            ProgressTable.Snapshot changed = topic.takeChanged(
                    among == null ? partition -> true : among.rangesOf(topic.assigned.name)::contains);
            if (changed.size() > 0) {
                commits.add(commitPages(topic, changed));
            }
        }
        if (!scans.topics().isEmpty()) {
            running.incrementAndGet();
            CompletableFuture.allOf(
                            afterCommit(isUrgent()), CompletableFuture.allOf(commits.toArray(CompletableFuture[]::new)))
                    .whenComplete((nothing, failure) -> {
                        // Entries that no commit can remove, as with a manual assignment, must not make every commit
                        // urgent.
                        long entries = shared.get(fetcher -> fetcher.scans().progressEntries());
                        entriesAfterCommit = entries > ProgressTable.MANY_ENTRIES ? entries : 0;
                        running.decrementAndGet();
                    });
        }
        return commits;
    }

    private CompletableFuture<Void> commitPages(ScannedTopic topic, ProgressTable.Snapshot changed) {
        int last = (changed.size() - 1) / PAGE;
        return order.pipelined(
                        () -> {
                            shared.change(fetcher -> topic.submit(changed));
                            CompletableFuture<Void> sent = points.removeRewound();
                            for (int page = 0; page < last; page++) {
                                int from = page * PAGE;
                                sent = sent.thenCompose(nothing -> sendPage(topic, changed, from));
                            }
                            return sent;
                        },
                        () -> sendPage(topic, changed, last * PAGE))
                .whenComplete((nothing, failure) -> {
                    if (failure != null) {
                        shared.change(
                                fetcher -> Arrays.stream(changed.partitions).forEach(topic.progress::uncommit));
                    }
                });
    }

    private CompletableFuture<Void> sendPage(ScannedTopic topic, ProgressTable.Snapshot changed, int from) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new LinkedHashMap<>();
        copy(topic, changed, from, Math.min(changed.size(), from + PAGE), offsets);
        return send(offsets, Set.of(topic));
    }

    private static void copy(
            ScannedTopic topic,
            ProgressTable.Snapshot changed,
            int from,
            int to,
            Map<TopicPartition, OffsetAndMetadata> offsets) {
        for (int i = from; i < to; i++) {
            offsets.put(topic.name(changed.partitions[i]), Commits.offset(changed.offsets[i], changed.epochs[i]));
        }
    }

    /** Adds the changed positions to the offsets of a transaction. Blocks only if one of them is lower than before. */
    void take(Map<TopicPartition, OffsetAndMetadata> offsets) {
        starts.disable();
        boolean rewound = shared.get(fetcher -> {
            for (ScannedTopic topic : fetcher.scans().topics()) {
                ProgressTable.Snapshot changed = topic.takeChanged(partition -> true);
                topic.submit(changed);
                copy(topic, changed, 0, changed.size(), offsets);
            }
            return fetcher.scans().topics().stream().anyMatch(topic -> topic.rewound);
        });
        if (rewound) {
            parts.checkMayWait();
            try {
                new Waits(parts).await(order.exclusively(points::removeRewound));
            } catch (ApiException e) {
                throw new TransactionAbortableException(
                        "the coordinator did not accept the positions after a seek; abort the transaction", e);
            }
        }
        points.onTransaction();
    }

    // ---- offsets that the application chooses

    /** Commits the given offsets, of which any number may belong to scanned partitions. */
    CompletableFuture<Void> commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        Map<ScannedTopic, IntArrayList> scanned = new HashMap<>();
        forEachScanned(offsets, (topic, partition, offset) -> scanned.computeIfAbsent(topic, key -> new IntArrayList())
                .addInt(partition));
        if (scanned.isEmpty()) {
            return order.pipelined(() -> sender.apply(offsets));
        }
        CompletableFuture<Void> result = order.pipelined(
                () -> CompletableFuture.allOf(scanned.entrySet().stream()
                                .map(entry -> pin(entry.getKey(), entry.getValue()))
                                .toArray(CompletableFuture[]::new))
                        .thenCompose(nothing -> {
                            forEachScanned(offsets, ScannedTopic::submit);
                            return points.removeRewound();
                        }),
                () -> send(offsets, scanned.keySet()));
        afterCommit(false);
        return result;
    }

    /** Gives partitions an entry, because their committed offsets may no longer equal their positions. */
    private CompletableFuture<Void> pin(ScannedTopic topic, IntArrayList partitions) {
        RangeSet missing = shared.get(fetcher ->
                RangeSet.of(partitions.intStream().filter(partition -> !topic.progress.contains(partition))));
        return missing.isEmpty()
                ? CommitOrder.done()
                : parts.member
                        .orElseThrow()
                        .committed(topic.named(missing))
                        .thenAccept(committed -> shared.change(fetcher -> topic.remember(missing, committed)));
    }

    // ---- outcomes

    private CompletableFuture<Void> send(Map<TopicPartition, OffsetAndMetadata> offsets, Set<ScannedTopic> topics) {
        if (shared.get(
                fetcher -> topics.stream().anyMatch(topic -> topic.exclusive && topic.used && topic.scans.isEmpty()))) {
            throw new CommitFailedException(
                    "the offsets were not committed, because their partitions were assigned to another member");
        }
        CompletableFuture<Void> sent = sender.apply(offsets)
                .thenRun(() -> forEachScanned(
                        offsets, (topic, partition, offset) -> topic.progress.confirm(partition, offset)));
        confirmed = CompletableFuture.allOf(confirmed, sent).exceptionally(failure -> null);
        return sent;
    }

    /** Returns a future that completes when the outcomes of all sent commits are recorded. Called on the event loop. */
    CompletableFuture<Void> confirmed() {
        return confirmed;
    }

    private interface OffsetVisitor {
        void visit(ScannedTopic topic, int partition, long offset);
    }

    private void forEachScanned(Map<TopicPartition, OffsetAndMetadata> offsets, OffsetVisitor visitor) {
        shared.change(fetcher -> offsets.forEach((name, at) -> {
            Scan scan = fetcher.scans().of(name);
            if (scan != null) {
                visitor.visit(scan.topic, name.partition(), at.offset());
            }
        }));
    }

    private CompletableFuture<Void> afterCommit(boolean urgent) {
        hasCommitted = true;
        CompletableFuture<Void> stored = points.checkpoint(urgent);
        starts.commit();
        return stored;
    }

    /** Commits the remaining start offsets, unless the application commits nothing. */
    CompletableFuture<Void> finishStarts() {
        return hasCommitted || parts.autoCommit.enabled() ? starts.commit() : CommitOrder.done();
    }

    /** Returns a future that completes when all earlier commits have been sent, and their resume points are stored. */
    CompletableFuture<Void> handOver() {
        return CompletableFuture.allOf(points.checkpoint(true), order.exclusively(CommitOrder::done));
    }
}
