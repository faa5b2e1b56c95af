package io.braid.broker.shard;

import io.braid.broker.shard.component.ShardComponent;
import io.braid.broker.shard.replica.AppendRule;
import io.braid.broker.shard.replica.CopyPosition;
import io.braid.broker.shard.replica.CopyStaging;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.log.table.PartitionTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The partitions that links, moves and restores copy into a shard, and the leader's responses to the queries of
 * {@link MirrorShardAccess}. Each response waits until the log that it describes is committed. Owned by the shard thread.
 */
final class CopiedPartitions extends ShardComponent<ShardHost> implements AppendRule {

    /** Null until the first copy. */
    private CopyStaging staging;

    CopiedPartitions(ShardHost host) {
        super(host);
    }

    CopyStaging staging() {
        if (staging == null) {
            staging = new CopyStaging(replica);
        }
        return staging;
    }

    /** A promotion aborts the copied transactions, but an unclean election can lose those markers. */
    @Override
    public void beforeBatch(PartitionAppend append, int row, long nowMs) throws IOException {
        if (CopyStaging.hasOpenTransactions(replica, row)) {
            staging().abortTransactions(row, nowMs);
        }
    }

    CopyPosition position(int row) {
        return staging().position(row);
    }

    /** Implements {@link MirrorShardAccess#openTransactions}. */
    void openTransactions(
            int leaderEpoch,
            Predicate<Uuid> topics,
            long nowMs,
            Consumer<MirrorShardAccess.Result<MirrorShardAccess.Transaction>> response) {
        if (leads(leaderEpoch, nowMs, response)) {
            respond(open(topics), response);
        }
    }

    /** Implements {@link MirrorShardAccess#abortTransactions}. */
    void abortTransactions(
            int leaderEpoch,
            Predicate<Uuid> topics,
            long nowMs,
            Consumer<MirrorShardAccess.Result<MirrorShardAccess.Transaction>> response) {
        if (!leads(leaderEpoch, nowMs, response)) {
            return;
        }
        List<MirrorShardAccess.Transaction> open = open(topics);
        Optional<Exception> failure = host.appendControl(() -> {
            for (MirrorShardAccess.Transaction one : open) {
                staging().abortTransactions(replica.find(one.topicId(), one.partition()), nowMs);
            }
        });
        if (failure.isPresent()) {
            response.accept(MirrorShardAccess.Result.failed(Errors.KAFKA_STORAGE_ERROR));
        } else {
            respond(open, response);
        }
    }

    private List<MirrorShardAccess.Transaction> open(Predicate<Uuid> topics) {
        PartitionTable partitions = log.partitions();
        List<MirrorShardAccess.Transaction> open = new ArrayList<>();
        log.transactions().forEachOpen((row, producerId, epoch, firstOffset) -> {
            if (firstOffset < partitions.copiedEnd(row)) {
                Uuid topic = topicIdOf(row);
                if (topics.test(topic)) {
                    open.add(new MirrorShardAccess.Transaction(
                            topic, partitions.partition(row), producerId, firstOffset));
                }
            }
        });
        return open;
    }

    /** Appends the waiting batches, and responds with an error unless this broker leads in the epoch. */
    <T> boolean leads(int leaderEpoch, long nowMs, Consumer<MirrorShardAccess.Result<T>> response) {
        host.appendPending(nowMs);
        boolean leads = leaderEpoch >= 0 && host.leaderEpoch() == leaderEpoch;
        if (!leads) {
            response.accept(MirrorShardAccess.Result.failed(Errors.NOT_LEADER_OR_FOLLOWER));
        }
        return leads;
    }

    <T> void respond(List<T> values, Consumer<MirrorShardAccess.Result<T>> response) {
        host.whenCommitted(
                log.nextLsn(),
                error -> response.accept(
                        error == Errors.NONE
                                ? new MirrorShardAccess.Result<>(error, values)
                                : MirrorShardAccess.Result.failed(error)));
    }
}
