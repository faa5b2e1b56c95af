package io.braid.simulation;

import io.braid.broker.config.QueueOrdering;
import io.braid.broker.config.QueueSettings;
import io.braid.broker.shard.replica.MovedPartitions;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.QueueStateTopic;
import io.braid.broker.transaction.Joined;
import io.braid.controller.Command;
import io.braid.controller.MetadataState;
import io.braid.controller.Proposal;
import io.braid.controller.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.ShardImage;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** The injection points of each {@link Bug}. Without a planted bug, every method passes its input through unchanged. */
final class Bugs {
    private final Bug bug;

    Bugs(Bug bug) {
        this.bug = bug;
    }

    boolean is(Bug which) {
        return bug == which;
    }

    /** Called when a coordinator loads its log. */
    List<ByteBuffer> decisions(String topic, List<ByteBuffer> batches) {
        boolean forgets = (bug == Bug.DECISION_FORGOTTEN && topic.equals(SimCluster.TRANSACTION_STATE_TOPIC))
                || (bug == Bug.ACKNOWLEDGMENT_FORGOTTEN && topic.equals(QueueStateTopic.NAME));
        return forgets && !batches.isEmpty() ? batches.subList(0, batches.size() - 1) : batches;
    }

    /** Called when a coordinator responds to a shard's request to join a transaction. */
    Joined joined(Joined response) {
        boolean rejected = response.error() == Errors.PRODUCER_FENCED
                || response.error() == Errors.INVALID_TXN_STATE
                || response.error() == Errors.INVALID_PRODUCER_ID_MAPPING;
        return bug == Bug.LATE_WRITE_ACCEPTED && rejected ? new Joined(Errors.NONE, 0) : response;
    }

    /** Called when a broker resolves a share group's settings. */
    QueueSettings queueSettings(QueueSettings settings) {
        return new QueueSettings(
                settings.lockDurationMs(),
                settings.deliveryCountLimit(),
                settings.maxRecordLocks(),
                settings.maxTenantRecordLocks(),
                settings.renewals(),
                settings.startAgeMs(),
                settings.readCommitted() && bug != Bug.QUEUE_IGNORES_ISOLATION,
                bug == Bug.QUEUE_IGNORES_KEYS ? QueueOrdering.NONE : settings.ordering(),
                settings.delays() && bug != Bug.QUEUE_IGNORES_DELAYS,
                settings.backoff(),
                settings.deadLetters());
    }

    /** Called when a leader receives a worker's acknowledgment. */
    Acknowledgement acknowledgement(Acknowledgement sent) {
        return bug == Bug.RELEASE_DISCARDS_RECORD && sent.type() == Acknowledgement.Type.RELEASE
                ? new Acknowledgement(sent.firstOffset(), sent.lastOffset(), Acknowledgement.Type.GAP)
                : sent;
    }

    /** Called for each attempt to write dead letters. */
    ByteBuffer deadLetters(ByteBuffer batch, LongSupplier producerIds) {
        if (bug != Bug.DEAD_LETTERS_WITH_NEW_PRODUCER) {
            return batch;
        }
        List<SimpleRecord> letters = new ArrayList<>();
        MemoryRecords.readableRecords(batch).records().forEach(letter -> letters.add(new SimpleRecord(letter)));
        return MemoryRecords.withIdempotentRecords(
                        Compression.NONE, producerIds.getAsLong(), (short) 0, 0, letters.toArray(SimpleRecord[]::new))
                .buffer();
    }

    /** Called after a replica has applied an entry to its tables. */
    void applied(LogEntry entry, SimTables tables) {
        if (bug == Bug.COPIED_PRODUCERS_REMEMBERED
                && entry.isCopy()
                && !BatchHeader.isTransactional(entry.payload(), 0)) {
            int row = tables.partitions.find(entry.idMsb(), entry.idLsb(), entry.partition());
            tables.producers.onBatch(row, entry.payload(), 0, 0);
        }
    }

    /** Called when a replica gets its mover. */
    MovedPartitions restrictions(MovedPartitions real) {
        return new MovedPartitions() {
            @Override
            public boolean isWritable(Uuid topicId, int storedAs) {
                return bug == Bug.MOVE_WITHOUT_PAUSE || real.isWritable(topicId, storedAs);
            }

            @Override
            public int epochOffset(int row) {
                return bug == Bug.MOVE_WITHOUT_EPOCH_OFFSET ? 0 : real.epochOffset(row);
            }
        };
    }

    /** Called when a controller applies an entry. */
    MetadataState.Applied apply(MetadataState before, int index, Proposal proposal) {
        MetadataState.Applied applied = before.apply(index, proposal);
        if (bug == Bug.ELECTION_OUTSIDE_ISR && proposal.command() instanceof Command.FenceBroker) {
            return withAnyLeader(applied);
        }
        if (bug == Bug.MOVE_WITHOUT_CATCHING_UP && proposal.command() instanceof Command.MoveShards) {
            return withMovesCompleted(applied);
        }
        if (bug == Bug.SAME_EPOCH_WITHOUT_REPLICA) {
            return withOldEpoch(before, applied);
        }
        return applied;
    }

    /** Elects any live replica for a shard that has no live ISR member. */
    private static MetadataState.Applied withAnyLeader(MetadataState.Applied applied) {
        ClusterImage image = applied.state().image();
        List<MetadataRecord> elected = new ArrayList<>();
        for (ShardImage shard : image.shards()) {
            Optional<Integer> running = shard.replicas().stream()
                    .filter(id -> image.broker(id).map(b -> !b.fenced()).orElse(false))
                    .findFirst();
            if (shard.leader() == ShardImage.NO_LEADER && running.isPresent()) {
                elected.add(new MetadataRecord.ShardChanged(shard.with(List.of(running.get()), running.get())));
            }
        }
        return with(applied, elected);
    }

    /** Completes each move immediately: the target replicas become the ISR and the old replicas are removed. */
    private static MetadataState.Applied withMovesCompleted(MetadataState.Applied applied) {
        List<MetadataRecord> moved = new ArrayList<>();
        for (ShardImage shard : applied.state().image().shards()) {
            if (shard.moving() && shard.leader() != ShardImage.NO_LEADER) {
                List<Integer> target = shard.target();
                int leader = target.contains(shard.leader()) ? shard.leader() : target.get(0);
                moved.add(new MetadataRecord.ShardChanged(
                        shard.moved().with(target, leader).withReplicas(target)));
            }
        }
        return with(applied, moved);
    }

    /** Keeps the old leader epoch when a replica is removed and the leader is unchanged. */
    private static MetadataState.Applied withOldEpoch(MetadataState before, MetadataState.Applied applied) {
        List<MetadataRecord> same = new ArrayList<>();
        for (MetadataRecord record : applied.records()) {
            if (record instanceof MetadataRecord.ShardChanged changed) {
                ShardImage now = changed.shard();
                before.image()
                        .shard(now.id())
                        .filter(old ->
                                old.leader() == now.leader() && !now.replicas().containsAll(old.replicas()))
                        .ifPresent(old -> same.add(
                                new MetadataRecord.ShardChanged(now.with(now.isr(), now.leader(), old.leaderEpoch()))));
            }
        }
        return with(applied, same);
    }

    private static MetadataState.Applied with(MetadataState.Applied applied, List<MetadataRecord> more) {
        if (more.isEmpty()) {
            return applied;
        }
        ClusterImage image = applied.state().image();
        List<MetadataRecord> records = new ArrayList<>(applied.records());
        records.addAll(more);
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        SnapshotCodec.encode(image.edit().apply(more).build(image.version()), decoder::accept);
        return new MetadataState.Applied(decoder.finish(), records, applied.result());
    }

    /** Called when a leader receives a follower's fetch. */
    ReplicaFetch fetch(ReplicaFetch fetch, SimShard shard) {
        if (bug == Bug.DEAD_INCARNATION_FETCH && shard.assignment() != null) {
            return shard.assignment()
                    .replica(fetch.brokerId())
                    .map(replica -> from(fetch, fetch.brokerId(), replica.brokerEpoch()))
                    .orElse(fetch);
        }
        if (bug == Bug.NO_TRUNCATION && fetch.fetchLsn() > 0) {
            int epoch = shard.store().epochs().epochAt(fetch.fetchLsn() - 1);
            return new ReplicaFetch(
                    fetch.shardId(),
                    fetch.brokerId(),
                    fetch.brokerEpoch(),
                    fetch.leaderEpoch(),
                    fetch.fetchLsn(),
                    epoch,
                    fetch.ackLsn(),
                    fetch.maxBytes());
        }
        return fetch;
    }

    /** Called after a leader has processed a fetch. May forge the same fetch from all other replicas. */
    void forge(ReplicaFetch fetch, SimShard shard, long nowMs) {
        if (bug != Bug.COMMIT_WITHOUT_WHOLE_ISR || shard.assignment() == null) {
            return;
        }
        for (ShardAssignment.Replica replica : shard.assignment().replicas()) {
            if (replica.brokerId() != fetch.brokerId()) {
                shard.replica().onFetch(from(fetch, replica.brokerId(), replica.brokerEpoch()), nowMs);
            }
        }
    }

    private static ReplicaFetch from(ReplicaFetch fetch, int brokerId, long brokerEpoch) {
        return new ReplicaFetch(
                fetch.shardId(),
                brokerId,
                brokerEpoch,
                fetch.leaderEpoch(),
                fetch.fetchLsn(),
                fetch.lastEpoch(),
                fetch.ackLsn(),
                fetch.maxBytes());
    }

    /** Called after a leader has proposed an ISR change. */
    void proposed(Command.AlterShard command, SimShard shard) {
        ShardAssignment now = shard.assignment();
        if (bug == Bug.COMMIT_AGAINST_NEW_SET && now != null) {
            shard.pretend(new ShardAssignment(
                    now.shardId(),
                    now.leader(),
                    now.leaderEpoch(),
                    command.version() + 1,
                    now.replicas(),
                    command.inSync().stream()
                            .map(Command.InSyncReplica::brokerId)
                            .toList(),
                    now.metadataVersion()));
        }
    }
}
