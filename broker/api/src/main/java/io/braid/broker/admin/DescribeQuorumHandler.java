package io.braid.broker.admin;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.quorum.message.QuorumInfo;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ListenerCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

/**
 * Handles DescribeQuorum (KIP-595). As in Kafka, the metadata quorum appears as partition 0 of
 * {@code __cluster_metadata}. The high watermark is the Raft commit index, and the leader epoch is the term. Brokers
 * that do not vote are listed as observers; the HTTP API gets all brokers. The data comes from the active controller,
 * because only it knows the progress of the other nodes.
 *
 * @param quorum queries the active controller for the state of the quorum
 * @param nowMs wall-clock time in milliseconds
 */
public record DescribeQuorumHandler(Supplier<CompletableFuture<QuorumInfo>> quorum, LongSupplier nowMs)
        implements RespondingHandler<DescribeQuorumRequestData, DescribeQuorumResponseData> {
    private static final String RAFT_LISTENER = "RAFT";
    private static final short FIRST_VERSION_WITH_NODES = 2;

    @Override
    public CompletableFuture<DescribeQuorumResponseData> respond(
            Caller caller, short version, DescribeQuorumRequestData request) {
        if (!isForMetadataPartition(request)) {
            return CompletableFuture.completedFuture(
                    DescribeQuorumRequest.getPartitionLevelErrorResponse(request, Errors.UNKNOWN_TOPIC_OR_PARTITION));
        }
        return quorum.get().thenApply(info -> describe(version, info, caller.isHttp()));
    }

    @Override
    public DescribeQuorumResponseData failure(short version, DescribeQuorumRequestData request, Errors error) {
        return new DescribeQuorumResponseData().setErrorCode(error.code()).setErrorMessage(error.message());
    }

    private static boolean isForMetadataPartition(DescribeQuorumRequestData request) {
        return request.topics().size() == 1
                && request.topics().get(0).topicName().equals(Topic.CLUSTER_METADATA_TOPIC_NAME)
                && request.topics().get(0).partitions().size() == 1
                && request.topics().get(0).partitions().get(0).partitionIndex() == 0;
    }

    private DescribeQuorumResponseData describe(short version, QuorumInfo quorum, boolean allBrokers) {
        PartitionData partition = new PartitionData()
                .setPartitionIndex(0)
                .setErrorMessage(null)
                .setLeaderId(quorum.leaderId())
                .setLeaderEpoch(quorum.leaderEpoch())
                .setHighWatermark(quorum.commitIndex());
        DescribeQuorumResponseData response = new DescribeQuorumResponseData()
                .setErrorMessage(null)
                .setTopics(List.of(new TopicData()
                        .setTopicName(Topic.CLUSTER_METADATA_TOPIC_NAME)
                        .setPartitions(List.of(partition))));
        for (QuorumInfo.ObserverInfo broker : quorum.observers()) {
            if (allBrokers || quorum.voters().stream().noneMatch(voter -> voter.nodeId() == broker.nodeId())) {
                partition.observers().add(replica(broker.nodeId(), broker.logEndIndex(), broker.silentMs()));
            }
        }
        for (QuorumInfo.VoterInfo voter : quorum.voters()) {
            partition.currentVoters().add(replica(voter.nodeId(), voter.logEndIndex(), voter.silentMs()));
            if (version >= FIRST_VERSION_WITH_NODES) {
                response.nodes().add(node(voter));
            }
        }
        return response;
    }

    /** Reports the leader's last contact as both timestamps, because the last caught-up time is not tracked. */
    private ReplicaState replica(int nodeId, long logEndIndex, long silentMs) {
        long lastContactMs = silentMs < 0 ? -1 : nowMs.getAsLong() - silentMs;
        return new ReplicaState()
                .setReplicaId(nodeId)
                .setLogEndOffset(logEndIndex)
                .setLastFetchTimestamp(lastContactMs)
                .setLastCaughtUpTimestamp(lastContactMs);
    }

    private static Node node(QuorumInfo.VoterInfo voter) {
        ListenerCollection listeners = new ListenerCollection();
        listeners.add(
                new Listener().setName(RAFT_LISTENER).setHost(voter.host()).setPort(voter.port()));
        return new Node().setNodeId(voter.nodeId()).setListeners(listeners);
    }
}
