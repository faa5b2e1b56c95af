package io.braid.simulation;

import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.peer.CopyOffsetsRequest;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.Errors;

/**
 * A consumer of the source's group that moves to a promoted partition. Like Kafka's Java consumer, it waits until its
 * metadata has reached the leader epoch of the committed offset (KIP-320), and then reads from that offset.
 */
final class ResumedGroup {
    private static final RequestInfo FROM = new RequestInfo("simulation", "/client", (short) 9);
    private static final long BACKOFF_MS = 200;

    private final SimCluster cluster;
    private final SimClient client;
    private final Partition partition;
    private final LongConsumer onOffset;
    private String waitingFor = "its committed offset";

    /** @param onOffset receives the offset at which the group continues, or -1 */
    ResumedGroup(SimCluster cluster, SimClient client, Partition partition, LongConsumer onOffset) {
        this.cluster = cluster;
        this.client = client;
        this.partition = partition;
        this.onOffset = onOffset;
    }

    /** Returns the shard of the group's coordinator. */
    static ShardImage coordinator(ClusterImage image) {
        TopicImage offsets = image.topic(OffsetWorkload.TOPIC).orElseThrow();
        return image.shardOf(offsets, CoordinatorTopic.partitionOf(SimSource.GROUP, offsets));
    }

    /** Commits an offset as a consumer without membership would, and returns whether that succeeded. */
    static CompletableFuture<Boolean> commit(
            SimBroker coordinator, String topic, CopyOffsetsRequest.Offset offset, int leaderEpoch) {
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId(SimSource.GROUP)
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                .setPartitionIndex(offset.partition())
                                .setCommittedOffset(offset.offset())
                                .setCommittedLeaderEpoch(leaderEpoch)))));
        return coordinator
                .transactions()
                .groups()
                .commit(request, FROM, name -> true)
                .thenApply(
                        response -> response.topics().get(0).partitions().get(0).errorCode() == Errors.NONE.code());
    }

    void start() {
        OffsetFetchRequestData.OffsetFetchRequestGroup request = new OffsetFetchRequestData.OffsetFetchRequestGroup()
                .setGroupId(SimSource.GROUP)
                .setTopics(List.of(new OffsetFetchRequestData.OffsetFetchRequestTopics()
                        .setName(cluster.oracle.topic(partition.topicId()).name())
                        .setPartitionIndexes(List.of(partition.index()))));
        client.<Optional<OffsetFetchResponsePartitions>>coordinate(
                OffsetWorkload.TOPIC,
                SimSource.GROUP,
                (broker, respond) -> {
                    var unused = broker.transactions()
                            .groups()
                            .fetch(request, FROM, topic -> true, true)
                            .whenComplete((response, thrown) -> respond.accept(
                                    thrown == null && isCurrent(broker)
                                            ? Optional.of(response.topics()
                                                    .get(0)
                                                    .partitions()
                                                    .get(0))
                                            : Optional.empty()));
                },
                response -> response.filter(one -> one.errorCode() == Errors.NONE.code())
                        .ifPresentOrElse(this::validate, () -> retry(this::start)),
                () -> retry(this::start));
    }

    /** A replaced coordinator may return a stale offset, but a consumer could not have joined it. */
    private boolean isCurrent(SimBroker broker) {
        ShardImage shard = coordinator(cluster.oracle.newestImage());
        return broker.shard(shard.id()) != null
                && broker.shard(shard.id()).leaderEpoch() == shard.leaderEpoch()
                && broker.session()
                        .image()
                        .topic(partition.topicId())
                        .filter(topic -> !topic.isMirrored())
                        .isPresent();
    }

    private void validate(OffsetFetchResponsePartitions committed) {
        if (committed.committedLeaderEpoch() > client.route(partition).leaderEpoch()) {
            waitingFor = "the leader epoch " + committed.committedLeaderEpoch() + " of its committed offset";
            retry(() -> validate(committed));
        } else {
            waitingFor = "";
            onOffset.accept(committed.committedOffset());
        }
    }

    private void retry(Runnable step) {
        client.refresh();
        client.after(BACKOFF_MS, step);
    }

    Optional<String> missing() {
        return waitingFor.isEmpty()
                ? Optional.empty()
                : Optional.of("a group that resumes in " + partition + "; it waits for " + waitingFor);
    }
}
