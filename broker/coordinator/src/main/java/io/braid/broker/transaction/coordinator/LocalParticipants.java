package io.braid.broker.transaction.coordinator;

import io.braid.broker.handler.Futures;
import io.braid.broker.peer.TransactionEndRequest.Recipient;
import io.braid.broker.transaction.OpenPartition;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.broker.transaction.TransactionalOffsets;
import io.braid.broker.transaction.TransactionalShards;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** The transaction participants (shards and offsets partitions) that this broker leads. Thread-safe. */
record LocalParticipants(TransactionalShards shards, TransactionalOffsets offsets) {

    /** Sends an outcome to local participants and returns their error codes in order. */
    CompletableFuture<List<Errors>> end(TransactionEnd end, List<Recipient> targets) {
        List<CompletableFuture<Errors>> responses = new ArrayList<>(targets.size());
        for (Recipient one : targets) {
            CompletableFuture<Errors> response = new CompletableFuture<>();
            Participant participant = one.participant();
            if (participant.kind() == Participant.Kind.SHARD) {
                shards.end(participant.id(), one.leaderEpoch(), end, response::complete);
            } else {
                offsets.end(participant.id(), end, response::complete);
            }
            responses.add(response);
        }
        return Futures.all(responses);
    }

    /**
     * Returns the partitions, within the given shards, in which a producer has an open transaction. Fails with a Kafka
     * error if another broker leads one of the shards.
     */
    CompletableFuture<List<OpenPartition>> open(long producerId, List<Integer> shardIds) {
        List<CompletableFuture<List<OpenPartition>>> responses = new ArrayList<>(shardIds.size());
        for (int shardId : shardIds) {
            CompletableFuture<List<OpenPartition>> response = new CompletableFuture<>();
            shards.open(shardId, producerId, (error, found) -> {
                if (error == Errors.NONE) {
                    response.complete(found);
                } else {
                    response.completeExceptionally(error.exception());
                }
            });
            responses.add(response);
        }
        return Futures.concat(responses);
    }
}
