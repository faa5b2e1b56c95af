package io.braid.broker.http.cluster;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Client;
import io.braid.broker.operations.QuorumState;
import io.braid.protocol.json.Fields;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;

/** Describes the controller quorum as the active controller sees it. Stateless. */
final class Quorum {
    private static final int VERSION = 2;

    private Quorum() {}

    static CompletableFuture<QuorumState> describe(Client client) {
        return QuorumState.query(client, VERSION);
    }

    static Response toResponse(QuorumState quorum) {
        PartitionData partition = quorum.partition();
        Stream<Fields> voters = partition.currentVoters().stream()
                .map(voter -> fields(voter, Optional.ofNullable(quorum.nodes().find(voter.replicaId()))));
        return Response.json(Fields.of("leader", partition.leaderId())
                .with("term", partition.leaderEpoch())
                .with("commitIndex", partition.highWatermark())
                .with("voters", voters)
                .with("observers", partition.observers().stream().map(one -> fields(one, Optional.empty()))));
    }

    private static Fields fields(ReplicaState replica, Optional<Node> node) {
        Optional<Listener> at = node.flatMap(known -> known.listeners().stream().findFirst());
        return Fields.of("id", replica.replicaId())
                .with("host", at.map(Listener::host))
                .with("port", at.map(Listener::port))
                .with("logEnd", replica.logEndOffset())
                .with("heard", replica.lastFetchTimestamp());
    }
}
