package io.braid.broker.operations;

import io.braid.broker.operator.DescribeHealthResponse;
import io.braid.broker.operator.HealthIssue;
import io.braid.broker.operator.HealthIssues;
import io.braid.image.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

/** The controller quorum as the active controller sees it. */
public record QuorumState(PartitionData partition, DescribeQuorumResponseData.NodeCollection nodes) {
    /** Requests the state. From version 1 it has the time of each voter's last response, and from version 2 the nodes. */
    public static CompletableFuture<QuorumState> query(RequestSender sender, int version) {
        ApiMessage request = DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION);
        return sender.request(request, version, DescribeQuorumResponseData.class)
                .thenApply(response -> {
                    RequestSender.check(response.errorCode(), response.errorMessage());
                    return new QuorumState(response.topics().get(0).partitions().get(0), response.nodes());
                });
    }

    /** Returns the state of a quorum in which no controller has responded. */
    public static QuorumState unknown() {
        return new QuorumState(new PartitionData().setLeaderId(-1), new DescribeQuorumResponseData.NodeCollection());
    }

    /** Returns the id of the active controller, or -1. */
    public int leader() {
        return partition.leaderId();
    }

    /** Returns the time of the latest response of any node, for a caller whose clock may differ from the cluster's. */
    public long latestResponseMs() {
        return Stream.concat(partition.currentVoters().stream(), partition.observers().stream())
                .mapToLong(ReplicaState::lastFetchTimestamp)
                .max()
                .orElse(0);
    }

    /** Returns the issues of a cluster with this quorum and these reports of its brokers. */
    public List<HealthIssue> issues(ClusterImage image, Map<Integer, DescribeHealthResponse> reports, long nowMs) {
        List<Integer> silent = partition.currentVoters().stream()
                .filter(voter -> nowMs - voter.lastFetchTimestamp() > HealthIssues.MAX_CONTROLLER_SILENCE_MS)
                .map(ReplicaState::replicaId)
                .toList();
        return HealthIssues.of(image, leader(), silent, reports);
    }
}
