package io.braid.simulation;

import io.braid.broker.shard.ColdPartitions;
import io.braid.broker.shard.CommittedLog;
import io.braid.broker.shard.HeldPartition;
import io.braid.broker.shard.PartitionSnapshot;
import io.braid.broker.shard.RangeSnapshot;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.SharedLogSnapshot;
import io.braid.broker.shard.ViewMarks;
import io.braid.broker.shard.replica.CommitListener;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.log.read.ExpectedBatches;
import io.braid.log.read.LogOffsets;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.OffsetAndTimestamp;
import io.braid.log.read.OrderedBatch;
import io.braid.log.read.OrderedLog;
import io.braid.log.read.PartitionProducers;
import io.braid.log.read.ReadableRecords;
import io.braid.log.read.SegmentSpan;
import io.braid.log.read.TopicRanges;
import io.braid.log.table.AbortedRanges;
import io.braid.log.table.EpochTable;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Takes snapshots of a simulated shard for the production fetch and view code. Modeled on {@code ShardReads}. */
final class SimReads implements Shards.Snapshots, Shards.InterestRemoval {
    private final SimShard shard;
    private final ShardReplica replica;
    private final Map<FetchInterest, Predicate<LogEntry>> interests = new LinkedHashMap<>();
    private ViewMarks marks;
    private int marksEpoch = -2;

    SimReads(SimShard shard) {
        this.shard = shard;
        this.replica = shard.replica();
    }

    @Override
    public void take(
            Uuid topicId,
            int partition,
            int clientLeaderEpoch,
            boolean fromFollower,
            FetchInterest interest,
            ColdPartitions cold,
            Consumer<PartitionSnapshot> receiver) {
        if (interest != null) {
            interests.put(interest, entry -> entry.isBatchOf(new Partition(topicId, partition)));
        }
        receiver.accept(of(topicId, partition));
    }

    @Override
    public void remove(Uuid topicId, int partition, FetchInterest interest) {
        interests.remove(interest);
    }

    /** Signals the readers that wait for an entry. */
    void onCommitted(LogEntry entry) {
        interests.forEach((interest, wanted) -> {
            if (wanted.test(entry)) {
                interest.onData(CommitListener.ENOUGH_BYTES);
            }
        });
    }

    private PartitionSnapshot of(Uuid topicId, int partition) {
        int row = replica.find(topicId, partition);
        if (!replica.leads() || row < 0) {
            return snapshot(0, 0, 0, AbortedRanges.NONE, Optional.empty());
        }
        return snapshot(
                replica.logStartOffset(row),
                replica.highWatermark(row),
                replica.lastStableOffset(row),
                shard.store().transactions().aborted(row),
                Optional.of(SimPartitionView.of(shard.store(), new Partition(topicId, partition), row)));
    }

    @Override
    public PartitionSnapshot sharedLog(
            Uuid topicId,
            int clientLeaderEpoch,
            long fromOffset,
            Function<SharedLogSnapshot, ReadableRecords> reading,
            FetchInterest interest) {
        if (!replica.leads()) {
            return of(topicId, 0);
        }
        if (interest != null) {
            interests.put(interest, LogEntry::isBatch);
        }
        SharedLogSnapshot sharedLog = logFrom(fromOffset);
        long committed = committedEnd(sharedLog);
        return snapshot(
                sharedLog.startOffset(),
                committed,
                committed,
                AbortedRanges.NONE,
                Optional.of(reading.apply(sharedLog)));
    }

    @Override
    public Optional<CommittedLog> committedLog(long fromOffset, FetchInterest interest) {
        if (!replica.leads() || !replica.settled()) {
            return Optional.empty();
        }
        if (interest != null) {
            interests.put(interest, LogEntry::isBatch);
        }
        SharedLogSnapshot sharedLog = logFrom(fromOffset);
        return Optional.of(new CommittedLog(sharedLog, replica.leaderEpoch(), committedEnd(sharedLog)));
    }

    private SharedLogSnapshot logFrom(long fromOffset) {
        SimStore store = shard.store();
        Entries entries = new Entries(List.copyOf(store.entries()));
        LogStarts starts = entries.offsets().lsn(fromOffset) >= replica.logStartsTakenBelow()
                ? LogStarts.ZERO
                : replica.logStarts();
        return new SharedLogSnapshot(
                shard.shardId(),
                entries,
                store.epochs().copy(),
                store.transactions().isUnused(),
                starts,
                marks(entries));
    }

    private long committedEnd(SharedLogSnapshot sharedLog) {
        return sharedLog.offsets().of(Math.min(replica.commitLsn(), replica.nextLsn()));
    }

    private ViewMarks marks(Entries entries) {
        if (marksEpoch != replica.leaderEpoch()) {
            marksEpoch = replica.leaderEpoch();
            EpochTable epochs = shard.store().epochs();
            marks = new ViewMarks(entries.offsets()
                    .of(epochs.latestEpoch() == marksEpoch ? epochs.latestStartLsn() : entries.nextLsn()));
        }
        return marks;
    }

    private PartitionSnapshot snapshot(
            long logStart,
            long highWatermark,
            long lastStable,
            AbortedRanges aborted,
            Optional<ReadableRecords> records) {
        Errors error = replica.leads() ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER;
        return new PartitionSnapshot(
                error,
                replica.leaderEpoch(),
                logStart,
                highWatermark,
                lastStable,
                aborted,
                replica.settled(),
                replica.leads(),
                records);
    }

    @Override
    public void watchTopic(Uuid topicId, FetchInterest interest) {
        throw new UnsupportedOperationException("simulated topics are not wide");
    }

    @Override
    public RangeSnapshot range(TopicRanges selected) {
        throw new UnsupportedOperationException("simulated clients do not locate offsets");
    }

    @Override
    public List<HeldPartition> held() {
        throw new UnsupportedOperationException("simulated clients do not list offsets");
    }

    @Override
    public Optional<PartitionProducers> producers(Uuid topicId, int partition) {
        throw new UnsupportedOperationException("simulated clients do not describe producers");
    }

    /** A snapshot of a log in memory. */
    private static final class Entries implements OrderedLog {
        private final List<LogEntry> log;
        private final LogOffsets offsets;

        Entries(List<LogEntry> log) {
            this.log = log;
            this.offsets = Lsns.offsets(log);
        }

        @Override
        public LogOffsets offsets() {
            return offsets;
        }

        @Override
        public long firstLsn() {
            return 0;
        }

        @Override
        public long startLsn() {
            return 0;
        }

        @Override
        public Optional<SegmentSpan> spanFrom(long offset) {
            return offsets.lsn(offset) < nextLsn()
                    ? Optional.of(SegmentSpan.withoutSegment(0, nextLsn(), offsets))
                    : Optional.empty();
        }

        @Override
        public Optional<SegmentSpan> spanBefore(long offset) {
            return offset > 0 ? spanFrom(offset - 1) : Optional.empty();
        }

        /** Does nothing, because the topics of the simulated view are never compacted. */
        @Override
        public void checkNotCompacted() {}

        @Override
        public long nextLsn() {
            return Lsns.end(log);
        }

        @Override
        public long read(
                LogOrderReader reader,
                long fromOffset,
                long endOffset,
                int maxBytes,
                LogOrderReader.Topics topics,
                LogOrderReader.Sink sink)
                throws IOException {
            OrderedBatch batch = new OrderedBatch();
            for (LogEntry entry : Lsns.batches(log, offsets, fromOffset, endOffset)) {
                ExpectedBatches expected = new ExpectedBatches();
                expected.add(entry.idMsb(), entry.idLsb(), entry.partition());
                topics.expect(expected);
                long offset = offsets.of(entry.lsn());
                batch.set(
                        offset,
                        entry.idMsb(),
                        entry.idLsb(),
                        entry.partition(),
                        entry.payload(),
                        0,
                        entry.payload().remaining());
                if (topics.contains(entry.idMsb(), entry.idLsb(), entry.partition())
                        && entry.offset() >= topics.firstOffset(entry.idMsb(), entry.idLsb(), entry.partition())
                        && !sink.take(batch)) {
                    return Math.max(fromOffset, offset);
                }
            }
            return endOffset;
        }

        @Override
        public Optional<OffsetAndTimestamp> find(
                LogOrderReader reader, long timestampMs, long endOffset, LogOrderReader.Topics topics) {
            throw new UnsupportedOperationException("simulated clients do not search by timestamp");
        }
    }
}
