package io.braid.broker.shard;

import io.braid.broker.shard.append.TransactionParticipant;
import io.braid.broker.transaction.OpenPartition;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.broker.transaction.TransactionalShards;
import io.braid.log.config.Durability;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Gives the transaction coordinator access to the shards that this broker leads. Thread-safe. */
public final class ShardTransactions implements TransactionalShards {
    private final OpenShards open;
    private final Function<Uuid, Durability> durability;

    /**
     * Creates the adapter.
     *
     * @param durability returns a topic's current conditions for acks=all; must be cheap
     * @param strictest returns the conditions that satisfy all topics
     */
    public ShardTransactions(Shards shards, Function<Uuid, Durability> durability, Supplier<Durability> strictest) {
        this.open = shards.open();
        this.durability =
                topic -> topic.equals(TransactionParticipant.ANY_TOPIC) ? strictest.get() : durability.apply(topic);
    }

    @Override
    public void end(int shardId, int leaderEpoch, TransactionEnd end, Consumer<Errors> response) {
        open.call(
                shardId,
                Errors.NOT_LEADER_OR_FOLLOWER,
                response,
                (host, respond, nowMs) -> host.afterLoading(
                        rows -> host.transactions().addRows(rows, end.producerId()),
                        laterMs -> host.transactions().end(leaderEpoch, end, durability, laterMs, respond),
                        nowMs));
    }

    @Override
    public void endIn(int shardId, List<OpenPartition> partitions, TransactionEnd end, Consumer<Errors> response) {
        open.call(
                shardId,
                Errors.NOT_LEADER_OR_FOLLOWER,
                response,
                (host, respond, nowMs) -> host.afterLoading(
                        rows -> partitions.forEach(one -> rows.add(
                                one.topicId().getMostSignificantBits(),
                                one.topicId().getLeastSignificantBits(),
                                one.partition(),
                                end.producerId())),
                        laterMs -> host.transactions().endIn(partitions, end, durability, laterMs, respond),
                        nowMs));
    }

    @Override
    public void open(int shardId, long producerId, BiConsumer<Errors, List<OpenPartition>> response) {
        Consumer<Optional<List<OpenPartition>>> report = found -> response.accept(
                found.isPresent() ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER, found.orElse(List.of()));
        open.call(
                shardId,
                Optional.empty(),
                report,
                (host, respond, nowMs) -> respond.accept(host.transactions().open(producerId)));
    }
}
