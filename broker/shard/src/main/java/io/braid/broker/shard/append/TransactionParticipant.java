package io.braid.broker.shard.append;

import io.braid.broker.shard.component.ShardComponent;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.transaction.Join;
import io.braid.broker.transaction.OpenPartition;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.log.config.Durability;
import io.braid.log.table.PartitionTable;
import io.braid.log.table.RowPrefetch;
import io.braid.log.table.TransactionTable;
import io.braid.protocol.records.EndOfTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.collections.IntArrayList;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * A shard's side of the transaction protocol. The coordinator tracks shards (its <em>participants</em>) rather than
 * partitions. The leader joins a transaction before it accepts the transaction's first batch, and writes the markers to
 * all affected partitions together.
 *
 * <p>Owned by the shard thread; the coordinator responds on other threads.
 */
public final class TransactionParticipant extends ShardComponent<AppendHost>
        implements AppendStage, ProducerJoins.Outcome {
    /** Stands for the unknown topics of a marker that an earlier leader may have appended. */
    public static final Uuid ANY_TOPIC = Uuid.ZERO_UUID;

    private final ProducerJoins joins;
    /** By producer id, the topics with transaction markers that are not yet known to be on enough replicas. */
    private final Map<Long, Set<Uuid>> unsafeEnds = new HashMap<>();

    public TransactionParticipant(AppendHost host) {
        super(host);
        this.joins = new ProducerJoins(host.shardId(), this::sendJoin, this);
    }

    @Override
    public boolean holds(AppendTask task, long nowMs) {
        if (task.writer().isEmpty() || host.leaderEpoch() < 0) {
            return false;
        }
        add(task);
        return true;
    }

    /** Stages a task with transactional batches as soon as the shard has joined their transaction. */
    public void add(AppendTask task) {
        joins.add(task);
    }

    private void sendJoin(Join join) {
        var unused = context.transactions()
                .join(join)
                .thenAccept(response -> host.submit(nowMs -> joins.onJoined(join, response)));
    }

    @Override
    public void stage(AppendTask task) {
        host.appends().take(task);
    }

    @Override
    public void reject(AppendTask task, Errors error) {
        for (PartitionAppend append : task.appends()) {
            if (error.exception() instanceof RetriableException) {
                replica.reject(append, error, null);
            } else {
                append.fail(error, null);
            }
        }
        task.onDone().run();
    }

    @Override
    public void rejectAll(Errors error) {
        joins.onLeadLost(error);
        unsafeEnds.clear();
    }

    public Optional<ProducerJoins.Membership> membership(long producerId) {
        return joins.membership(producerId);
    }

    List<ProducerJoins.Membership> joined() {
        return joins.joined();
    }

    /** See {@link ProducerJoins#restore}. */
    void restore(List<ProducerJoins.Membership> joined) {
        joins.restore(joined);
    }

    /** Requests the rows that {@link #end} will use. The partitions are cached, but their producers may not be. */
    public void addRows(RowPrefetch rows, long producerId) {
        PartitionTable partitions = log.partitions();
        log.transactions()
                .forEachOf(
                        producerId,
                        row -> rows.add(
                                partitions.topicIdMsb(row),
                                partitions.topicIdLsb(row),
                                partitions.partition(row),
                                producerId));
    }

    @Override
    public void tick(long nowMs) {
        joins.tick(nowMs);
    }

    /** Implements {@link io.braid.broker.transaction.TransactionalShards#end}. */
    public void end(
            int leaderEpoch,
            TransactionEnd end,
            Function<Uuid, Durability> durability,
            long nowMs,
            Consumer<Errors> response) {
        int epoch = host.leaderEpoch();
        boolean joined = joins.membership(end.producerId()).isPresent();
        if (epoch < 0) {
            response.accept(Errors.NOT_LEADER_OR_FOLLOWER);
        } else if (leaderEpoch != epoch) {
            response.accept(leaderEpoch < epoch ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH);
        } else if (host.moves().isUndecided(end.producerId())) {
            host.moves()
                    .deferEnd(
                            end.producerId(),
                            laterMs -> end(leaderEpoch, end, durability, laterMs, response),
                            response,
                            nowMs);
        } else if (!joins.onEnd(end)) {
            response.accept(Errors.NONE);
        } else {
            host.appendPending(nowMs);
            TransactionTable transactions = log.transactions();
            IntArrayList rows = new IntArrayList();
            transactions.forEachOf(end.producerId(), row -> {
                if (!isCopied(row, end.producerId())
                        && transactions.epoch(row, end.producerId()) <= end.producerEpoch()) {
                    rows.addInt(row);
                }
            });
            if (rows.isEmpty() && !joined) {
                unsafeEnds.putIfAbsent(end.producerId(), Set.of(ANY_TOPIC));
            }
            append(rows, end, durability, nowMs, response);
        }
    }

    /** Returns whether an open transaction belongs to a producer of another cluster, which may have any id. */
    private boolean isCopied(int row, long producerId) {
        return log.transactions().firstOffset(row, producerId)
                < log.partitions().copiedEnd(row);
    }

    /** Implements {@link io.braid.broker.transaction.TransactionalShards#endIn}. */
    public void endIn(
            List<OpenPartition> partitions,
            TransactionEnd end,
            Function<Uuid, Durability> durability,
            long nowMs,
            Consumer<Errors> response) {
        if (host.leaderEpoch() < 0
                || !partitions.stream().allMatch(one -> replica.isWritable(one.topicId(), one.partition()))) {
            response.accept(Errors.NOT_LEADER_OR_FOLLOWER);
            return;
        }
        host.appendPending(nowMs);
        IntArrayList rows = new IntArrayList();
        for (OpenPartition partition : partitions) {
            int row = replica.find(partition.topicId(), partition.partition());
            int producer = row < 0 ? -1 : log.producers().find(row, end.producerId());
            if (producer >= 0 && log.producers().epoch(producer) > end.producerEpoch()) {
                response.accept(Errors.INVALID_PRODUCER_EPOCH);
                return;
            }
            if (row >= 0 && log.transactions().firstOffset(row, end.producerId()) >= 0) {
                rows.addInt(row);
            }
        }
        append(rows, end, durability, nowMs, response);
    }

    /**
     * Appends the markers and responds once they and all earlier entries are committed, because an earlier marker may
     * still be uncommitted. A marker must be as durable as the transaction's records, so it needs the in-sync
     * replicas and the fsync that their topics require for acks=all. Otherwise the sender receives an error and retries.
     */
    private void append(
            IntArrayList partitionRows,
            TransactionEnd end,
            Function<Uuid, Durability> durability,
            long nowMs,
            Consumer<Errors> response) {
        if (host.offline()) {
            response.accept(Errors.KAFKA_STORAGE_ERROR);
            return;
        }
        int[] rows = partitionRows.toIntArray();
        Arrays.sort(rows);
        Set<Uuid> topics = topicsOf(rows);
        topics.addAll(unsafeEnds.getOrDefault(end.producerId(), Set.of()));
        Durability required = strictest(topics, durability);
        if (!replica.hasEnoughInSync(required)) {
            response.accept(Errors.NOT_ENOUGH_REPLICAS);
            return;
        }
        if (rows.length > 0
                && host.appendControl(() -> appendMarkers(rows, end, required.flushes(), nowMs))
                        .isPresent()) {
            response.accept(Errors.KAFKA_STORAGE_ERROR);
            return;
        }
        unsafeEnds.put(end.producerId(), topics);
        host.whenCommitted(
                log.nextLsn(), error -> response.accept(outcome(error, end.producerId(), topics, durability)));
    }

    private void appendMarkers(int[] rows, TransactionEnd end, boolean flushed, long nowMs) throws IOException {
        ByteBuffer marker =
                EndOfTransaction.of(end.producerId(), end.producerEpoch(), end.commit(), end.coordinatorEpoch(), nowMs);
        replica.appendToEach(host.moves().prepareMarkers(rows, nowMs), marker, flushed, nowMs);
    }

    private Set<Uuid> topicsOf(int[] rows) {
        Set<Uuid> topics = new HashSet<>();
        Uuid last = Uuid.ZERO_UUID;
        for (int row : rows) { // The partitions of a topic are usually adjacent.
            long msb = log.partitions().topicIdMsb(row);
            long lsb = log.partitions().topicIdLsb(row);
            if (last.getMostSignificantBits() != msb || last.getLeastSignificantBits() != lsb) {
                last = new Uuid(msb, lsb);
                topics.add(last);
            }
        }
        return topics;
    }

    /**
     * Uses the current settings, so that lowering {@code min.insync.replicas} or deleting a topic unblocks a waiting
     * transaction.
     */
    private static Durability strictest(Set<Uuid> topics, Function<Uuid, Durability> durability) {
        Durability required = Durability.NONE;
        for (Uuid topic : topics) {
            required = required.and(durability.apply(topic));
        }
        return required;
    }

    private Errors outcome(Errors error, long producerId, Set<Uuid> topics, Function<Uuid, Durability> durability) {
        if (error != Errors.NONE) {
            return error;
        }
        if (!replica.hasEnoughInSync(strictest(topics, durability))) {
            return Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
        }
        unsafeEnds.remove(producerId);
        return Errors.NONE;
    }

    /** Returns the partitions in which a producer has an open transaction, or empty unless this broker leads. */
    public Optional<List<OpenPartition>> open(long producerId) {
        if (host.leaderEpoch() < 0) {
            return Optional.empty();
        }
        List<OpenPartition> open = new ArrayList<>();
        log.transactions().forEachOf(producerId, row -> {
            if (!isCopied(row, producerId)) {
                open.add(new OpenPartition(topicIdOf(row), log.partitions().partition(row)));
            }
        });
        return Optional.of(open);
    }
}
