package io.braid.broker.group.service;

import io.braid.broker.coordinator.CoordinatorPartitions;
import io.braid.broker.group.GroupRequest;
import io.braid.broker.group.GroupState;
import io.braid.broker.group.OffsetReads;
import io.braid.broker.group.decision.GroupCore;
import io.braid.broker.group.page.GroupPartitionsPage.Committed;
import io.braid.broker.group.page.PartitionEnds;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.service.GroupStats.Counted;
import io.braid.broker.group.service.GroupStats.Kind;
import io.braid.broker.group.service.GroupStats.Lag;
import io.braid.broker.group.service.LagSweeper.Subject;
import io.braid.broker.handler.Futures;
import io.braid.broker.peer.PartitionEnd;
import io.braid.broker.replication.HighWatermarks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Collects group metrics: reads the groups on their partitions' threads, then requests high watermarks once from each
 * leader. Groups with many offsets get the latest results of the {@link LagSweeper} instead. If a partition has no leader
 * or its leader does not respond, the topic's lag is omitted rather than underreported.
 */
record GroupStatsCollector(
        CoordinatorPartitions<GroupCore, GroupRecord, GroupRequest> partitions, LagSweeper sweeper, Executor readers) {
    /** The number of offsets that are read immediately, per partition of the offsets topic. */
    private static final int IMMEDIATE_OFFSETS = 2000;

    /** A group's offsets in one topic, and the index of the first one among the requested ends. */
    private record Query(String group, Committed committed, int firstEnd) {
        Optional<Long> lag(PartitionEnd[] ends) {
            return committed.lag(index -> ends[firstEnd + index]);
        }
    }

    /** Completes on any thread. Fails while a partition is loading. */
    CompletableFuture<GroupStats> collect(HighWatermarks leaders) {
        return partitions
                .inspectFitting(core -> List.of(count(core.state())))
                .thenCompose(Futures::concat)
                .thenCompose(counted -> measure(counted, leaders));
    }

    /** Reads the groups of a partition. Runs on its thread, but reads from disk on another. */
    private CompletableFuture<List<Counted>> count(GroupState state) {
        OffsetReads reads = new OffsetReads(state.store());
        List<Counted> counted = GroupStats.count(state, partitions.image(), IMMEDIATE_OFFSETS, reads);
        if (reads.isComplete()) {
            return CompletableFuture.completedFuture(counted);
        }
        try {
            return CompletableFuture.runAsync(reads.detach(), readers).thenApply(done -> counted);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e); // the node is stopping
        }
    }

    CompletableFuture<GroupStats> measure(List<Counted> counted, HighWatermarks leaders) {
        Map<Kind, Long> groups = new HashMap<>();
        PartitionEnds wanted = new PartitionEnds(partitions.image());
        List<Query> queries = new ArrayList<>();
        Set<String> unmeasured = new HashSet<>();
        for (Counted group : counted) {
            groups.merge(group.kind(), 1L, Long::sum);
            for (Committed committed : group.offsets()) {
                if (queries.size() < GroupStats.MAX_LAGS) {
                    queries.add(new Query(group.groupId(), committed, wanted.addAll(committed)));
                } else {
                    unmeasured.add(group.groupId());
                }
            }
        }
        Set<Subject> swept = new LinkedHashSet<>();
        for (Counted group : counted) {
            if (!group.skipped()
                    && queries.size() + swept.size() + group.swept().size() <= GroupStats.MAX_LAGS) {
                group.swept().forEach(topicId -> swept.add(new Subject(group.groupId(), topicId)));
            } else {
                unmeasured.add(group.groupId());
            }
        }
        sweeper.measure(swept);
        return wanted.fetch(leaders).thenApply(ends -> stats(groups, queries, ends, swept, unmeasured));
    }

    private GroupStats stats(
            Map<Kind, Long> groups,
            List<Query> queries,
            PartitionEnd[] ends,
            Set<Subject> swept,
            Set<String> unmeasured) {
        List<Lag> lags = new ArrayList<>();
        for (Query query : queries) {
            query.lag(ends)
                    .map(lag -> new Lag(query.group(), query.committed().topic().name(), lag))
                    .ifPresentOrElse(lags::add, () -> unmeasured.add(query.group()));
        }
        for (Subject subject : swept) {
            partitions
                    .image()
                    .topic(subject.topicId())
                    .ifPresent(topic -> sweeper.lag(subject.group(), topic.id())
                            .map(lag -> new Lag(subject.group(), topic.name(), lag))
                            .ifPresentOrElse(lags::add, () -> unmeasured.add(subject.group())));
        }
        return new GroupStats(groups, lags, unmeasured);
    }
}
