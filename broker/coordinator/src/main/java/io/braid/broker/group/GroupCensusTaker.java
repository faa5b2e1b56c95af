package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorPartitions;
import io.braid.broker.group.GroupCensus.Committed;
import io.braid.broker.group.GroupCensus.Counted;
import io.braid.broker.group.GroupCensus.Kind;
import io.braid.broker.group.GroupCensus.Lag;
import io.braid.broker.peer.HighWatermarksRequest.Partition;
import io.braid.broker.peer.HighWatermarksResponse;
import io.braid.broker.peer.PartitionEnd;
import io.braid.broker.replication.HighWatermarks;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Collects group metrics: reads the groups on their partitions' threads, then requests high watermarks once from each
 * leader. If a partition has no leader or its leader does not respond, the topic's lag is omitted rather than
 * underreported.
 */
final class GroupCensusTaker {
    /** The maximum number of offsets per offsets partition whose lag is measured. */
    private static final int MAX_OFFSETS = 2000;

    private final CoordinatorPartitions<GroupCore, GroupRecord, GroupRequest> partitions;

    GroupCensusTaker(CoordinatorPartitions<GroupCore, GroupRecord, GroupRequest> partitions) {
        this.partitions = partitions;
    }

    /** Completes on any thread. Fails while a partition is loading. */
    CompletableFuture<GroupCensus> take(HighWatermarks leaders) {
        return partitions
                .inspectFitting(core -> GroupCensus.count(core.state(), MAX_OFFSETS))
                .thenCompose(counted -> measure(counted, leaders));
    }

    /** Accumulates the lag of one group in one topic. */
    private static final class Sum {
        final String group;
        final String topic;
        private long records;
        private boolean whole = true;

        Sum(String group, String topic) {
            this.group = group;
            this.topic = topic;
        }

        synchronized void add(PartitionEnd end, long committed) {
            whole &= end.highWatermark() != HighWatermarksResponse.UNKNOWN;
            records += end.lag(committed);
        }

        synchronized void unknown() {
            whole = false;
        }

        synchronized Optional<Lag> lag() {
            return whole ? Optional.of(new Lag(group, topic, records)) : Optional.empty();
        }
    }

    /** A committed offset and the sum to which its lag is added. */
    private record Asked(TopicImage topic, Committed committed, Sum sum) {
        Partition partition() {
            return Partition.forLag(topic, committed.partition(), committed.offset());
        }
    }

    private CompletableFuture<GroupCensus> measure(List<Counted> counted, HighWatermarks leaders) {
        ClusterImage image = partitions.image();
        Map<Kind, Long> groups = new HashMap<>();
        List<Sum> sums = new ArrayList<>();
        Map<Integer, List<Asked>> byLeader = new HashMap<>();
        for (Counted group : counted) {
            groups.merge(group.kind(), 1L, Long::sum);
            Map<String, Sum> ofTopic = new HashMap<>();
            for (Committed committed : group.offsets()) {
                Optional<TopicImage> topic = image.topic(committed.topicId())
                        .filter(known -> committed.partition() < known.partitionCount());
                if (topic.isEmpty()
                        || (sums.size() >= GroupCensus.MAX_LAGS
                                && !ofTopic.containsKey(topic.get().name()))) {
                    continue;
                }
                Sum sum = ofTopic.computeIfAbsent(topic.get().name(), name -> {
                    Sum fresh = new Sum(group.groupId(), name);
                    sums.add(fresh);
                    return fresh;
                });
                int leader = image.shardOf(topic.get(), committed.partition()).leader();
                if (leader == ShardImage.NO_LEADER) {
                    sum.unknown();
                } else {
                    byLeader.computeIfAbsent(leader, id -> new ArrayList<>())
                            .add(new Asked(topic.get(), committed, sum));
                }
            }
        }
        List<CompletableFuture<Void>> answers = new ArrayList<>();
        byLeader.forEach((leader, queries) -> answers.add(ask(leaders, leader, queries)));
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> new GroupCensus(
                        groups,
                        sums.stream().map(Sum::lag).flatMap(Optional::stream).toList(),
                        sums.stream()
                                .filter(sum -> sum.lag().isEmpty())
                                .map(sum -> sum.group)
                                .collect(Collectors.toSet())));
    }

    private static CompletableFuture<Void> ask(HighWatermarks leaders, int leader, List<Asked> queries) {
        return leaders.ask(leader, queries.stream().map(Asked::partition).toList())
                .handle((found, failure) -> {
                    for (int i = 0; i < queries.size(); i++) {
                        Asked one = queries.get(i);
                        if (failure == null) {
                            one.sum().add(found.get(i), one.committed().offset());
                        } else {
                            one.sum().unknown();
                        }
                    }
                    return null;
                });
    }
}
