package io.braid.broker.http.cluster;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.HttpError;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;

/** Describes the controller quorum as the active controller sees it. Stateless. */
final class Quorum {
    private static final int VERSION = 2;

    private Quorum() {}

    static CompletableFuture<DescribeQuorumResponseData> describe(Client client) {
        DescribeQuorumRequestData request = new DescribeQuorumRequestData()
                .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                        .setTopicName(Topic.CLUSTER_METADATA_TOPIC_NAME)
                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData().setPartitionIndex(0)))));
        return client.request(request, VERSION, DescribeQuorumResponseData.class)
                .thenApply(response -> {
                    HttpError.check(response.errorCode(), response.errorMessage());
                    return response;
                });
    }

    static PartitionData partition(DescribeQuorumResponseData response) {
        return response.topics().get(0).partitions().get(0);
    }

    static Response toResponse(DescribeQuorumResponseData quorum) {
        PartitionData partition = partition(quorum);
        return Response.json(out -> {
            out.writeStartObject();
            out.writeNumberField("leader", partition.leaderId());
            out.writeNumberField("term", partition.leaderEpoch());
            out.writeNumberField("commitIndex", partition.highWatermark());
            out.writeArrayFieldStart("voters");
            for (ReplicaState voter : partition.currentVoters()) {
                out.writeStartObject();
                out.writeNumberField("id", voter.replicaId());
                Node node = quorum.nodes().find(voter.replicaId());
                if (node != null && !node.listeners().isEmpty()) {
                    Listener at = node.listeners().iterator().next();
                    out.writeStringField("host", at.host());
                    out.writeNumberField("port", at.port());
                }
                out.writeNumberField("logEnd", voter.logEndOffset());
                out.writeNumberField("heard", voter.lastFetchTimestamp());
                out.writeEndObject();
            }
            out.writeEndArray();
            out.writeArrayFieldStart("observers");
            for (ReplicaState observer : partition.observers()) {
                out.writeStartObject();
                out.writeNumberField("id", observer.replicaId());
                out.writeNumberField("logEnd", observer.logEndOffset());
                out.writeNumberField("heard", observer.lastFetchTimestamp());
                out.writeEndObject();
            }
            out.writeEndArray();
            out.writeEndObject();
        });
    }
}
