package io.braid.client.consumer;

import io.braid.client.consumer.group.GroupMember;
import io.braid.protocol.scan.Matches;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.PartitionOffset;
import io.braid.protocol.scan.RangeSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits the offsets at which {@link OffsetReset#latest} started partitions, once per group, and only if the application
 * commits anything. Without them, a later member would start an idle partition at a later end, and skip records. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class StartCommits {
    private static final Logger log = LoggerFactory.getLogger(StartCommits.class);

    private final ConsumerParts parts;
    private final SharedFetcher shared;
    private final CommitOrder order;
    private CompletableFuture<Void> running = CommitOrder.done(); // guarded by the fetcher's lock
    private volatile boolean enabled;
    private volatile boolean transactional;

    StartCommits(ConsumerParts parts, CommitOrder order) {
        this.parts = parts;
        this.shared = parts.shared;
        this.order = order;
    }

    /** Notes that the application commits offsets. */
    void enable() {
        enabled = true;
    }

    private boolean isEnabled() {
        return enabled || parts.autoCommit.enabled();
    }

    /**
     * Like {@link #commit}, but the caller must wait before it passes offsets to a transaction. Ends the commits in the
     * background, because a start could overwrite such an offset.
     */
    CompletableFuture<Void> commitBeforeTransaction() {
        enabled = true;
        transactional = true;
        return commitAll();
    }

    /** Returns a future that completes when all known starts are committed, or fails with the first error. */
    CompletableFuture<Void> commit() {
        return isEnabled() && !transactional ? commitAll() : CommitOrder.done();
    }

    private CompletableFuture<Void> commitAll() {
        return shared.get(fetcher -> {
            if (running.isDone()) {
                running = new CompletableFuture<>();
                next(running);
            }
            return running;
        });
    }

    /**
     * Stores the starts that the survey of a pattern has found. They wait in the progress table for the application's first
     * commit, unless commits are automatic or the table is large.
     */
    CompletableFuture<Void> store(Scan scan, ScannedPattern pattern, Matches listed, List<PartitionOffset> ends) {
        return order.exclusively(() -> {
            Map<TopicPartition, OffsetAndMetadata> offsets = new LinkedHashMap<>();
            shared.change(fetcher -> {
                boolean now = isEnabled() || pattern.entries() > ProgressTable.MANY_ENTRIES / 2;
                for (PartitionOffset end : scan.stage == Scan.Stage.RUNNING ? ends : List.<PartitionOffset>of()) {
                    NamedPartition name = listed.partitions().get(end.partition());
                    if (now && pattern.keys.find(name.topic(), name.partition()) == PatternKeys.NONE) {
                        offsets.put(
                                new TopicPartition(name.topic(), name.partition()),
                                new OffsetAndMetadata(end.offset()));
                    } else {
                        pattern.startAt(pattern.keyOf(listed, end.partition()), end.offset());
                    }
                }
            });
            return parts.member.orElseThrow().commit(offsets, listed);
        });
    }

    private Optional<Scan> pending(Fetcher fetcher) {
        return fetcher.scans.topics().stream()
                .flatMap(topic -> topic.scans.stream())
                .filter(scan ->
                        scan.starts != null && scan.isLocated() && (scan.holds & AssignedPartition.HELD_BY_GROUP) == 0)
                .findFirst();
    }

    private void next(CompletableFuture<Void> done) {
        if (shared.get(fetcher -> held(fetcher).isEmpty() && pending(fetcher).isEmpty())) {
            done.complete(null);
            return;
        }
        order.exclusively(() -> shared.get(this::pending).map(this::commitPage).orElseGet(this::commitHeld))
                .whenComplete((nothing, failure) -> {
                    if (failure == null) {
                        next(done);
                    } else {
                        log.warn(
                                "start offsets were not committed, retrying with the next commit cause={}",
                                failure.toString());
                        done.completeExceptionally(failure);
                    }
                });
    }

    /** Returns the starts of a pattern or, after those, of fetched partitions, which an automatic commit would include anyway. */
    private Map<NamedPartition, Long> held(Fetcher fetcher) {
        ScannedPattern pattern = fetcher.scans.pattern();
        if (parts.autoCommit.enabled() || !fetcher.scans.isSubscribed()) {
            fetcher.positions.heldStarts.clear();
        }
        return pattern == null || pattern.heldStarts.isEmpty() ? fetcher.positions.heldStarts : pattern.heldStarts;
    }

    private CompletableFuture<Void> commitHeld() {
        GroupMember member = parts.member.orElseThrow();
        Map<NamedPartition, Long> held = shared.get(this::held);
        List<NamedPartition> page = shared.get(
                fetcher -> held.keySet().stream().limit(ScanCommits.PAGE).toList());
        Map<TopicPartition, OffsetAndMetadata> offsets = new LinkedHashMap<>();
        return member.committed(PartitionSet.ofNamed(page))
                .thenCompose(committed -> {
                    Matches ids = shared.get(fetcher -> {
                        for (NamedPartition named : page) {
                            TopicPartition name = new TopicPartition(named.topic(), named.partition());
                            if (held.containsKey(named)
                                    && !committed.containsKey(name)
                                    && isAssigned(fetcher, name, named.topicId())) {
                                offsets.put(name, new OffsetAndMetadata(held.get(named)));
                            }
                        }
                        return fetcher.ids.forCommit(fetcher.ids.of(offsets.keySet()));
                    });
                    return member.commit(offsets, ids);
                })
                .thenRun(() -> shared.change(fetcher -> {
                    page.forEach(held::remove);
                    if (fetcher.scans.pattern() != null) {
                        offsets.forEach((name, at) -> fetcher.scans.pattern().onStartCommitted(name, at.offset()));
                    }
                }));
    }

    private static boolean isAssigned(Fetcher fetcher, TopicPartition name, Uuid topicId) {
        return fetcher.ids.of(name.topic()).equals(topicId)
                && (fetcher.scans.of(name) != null
                        || !fetcher.find(PartitionSet.of(name)).isEmpty());
    }

    private CompletableFuture<Void> commitPage(Scan scan) {
        GroupMember member = parts.member.orElseThrow();
        RangeSet left = shared.get(fetcher -> scan.uncommittedStarts);
        RangeSet page = left.intersect(RangeSet.range(left.first(), left.first() + ScanCommits.PAGE));
        return member.committed(scan.topic.named(page))
                .thenCompose(committed -> member.commit(shared.get(fetcher -> starts(scan, page, committed))))
                .thenRun(() -> shared.change(fetcher -> scan.onStartsCommitted(page)));
    }

    private static Map<TopicPartition, OffsetAndMetadata> starts(
            Scan scan, RangeSet page, Map<TopicPartition, OffsetAndMetadata> committed) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new LinkedHashMap<>();
        ScannedTopic topic = scan.topic;
        page.stream().forEach(partition -> {
            if (scan.stage != Scan.Stage.ENDED && !committed.containsKey(topic.name(partition))) {
                long start = topic.startOf(partition);
                if (start >= 0) {
                    offsets.put(topic.name(partition), new OffsetAndMetadata(start));
                }
            }
        });
        return offsets;
    }
}
