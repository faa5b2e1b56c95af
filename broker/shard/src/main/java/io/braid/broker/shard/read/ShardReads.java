package io.braid.broker.shard.read;

import io.braid.broker.feed.ChangeJournal;
import io.braid.broker.shard.component.ComponentHost;
import io.braid.broker.shard.component.ShardComponent;
import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.log.keys.KeyIndexView;
import io.braid.log.keys.KeySnapshot;
import io.braid.log.read.EntryView;
import io.braid.log.read.PartitionProducers;
import io.braid.log.read.ReadableRecords;
import io.braid.log.read.TopicRanges;
import io.braid.log.table.AbortedRanges;
import io.braid.log.table.PartitionTable;
import io.braid.log.table.RowPrefetch;
import io.braid.log.table.TableSnapshot;
import io.braid.protocol.keys.KeyPlacement;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The client read path of one shard. It takes partition snapshots, which other threads read from later, and registers
 * the interests of fetchers. An offline shard is neither leader nor follower and so rejects all reads.
 *
 * <p>Owned by the shard thread or by a thread that runs in its place ({@code ShardThread.runHere}), so it must not
 * access the disk. All offsets are partition offsets.
 */
public final class ShardReads extends ShardComponent<ComponentHost> implements ShardSnapshots, InterestRemoval {
    private final FetchNotifier notifier;

    /** Weakly referenced, so kept only while a reader uses it, because it may retain a copy of the partition table. */
    private WeakReference<LogStarts> starts = new WeakReference<>(null);

    private long startsTakenBelow;
    private Object startsVersion;

    private final PlacementStarts placementStarts = new PlacementStarts();

    private ViewMarks marks = new ViewMarks(0);
    private int marksEpoch = -1;
    private long trailsTakenBelow;

    public ShardReads(ComponentHost host, FetchNotifier notifier) {
        super(host);
        this.notifier = notifier;
    }

    @Override
    public PartitionSnapshot sharedLog(
            Uuid topicId,
            int clientLeaderEpoch,
            long fromOffset,
            Function<SharedLogSnapshot, ReadableRecords> reading,
            FetchInterest interest) {
        Errors rejection = readError(clientLeaderEpoch, false);
        if (rejection != Errors.NONE) {
            return PartitionSnapshot.failed(rejection, replica.leaderEpoch());
        }
        if (interest != null) {
            notifier.addForAll(topicId, interest);
        }
        SharedLogSnapshot sharedLog = logFrom(fromOffset);
        long committed = committedEnd(sharedLog);
        return new PartitionSnapshot(
                Errors.NONE,
                replica.leaderEpoch(),
                sharedLog.startOffset(),
                committed,
                committed,
                AbortedRanges.NONE,
                replica.settled(),
                true,
                Optional.of(reading.apply(sharedLog)));
    }

    @Override
    public Optional<CommittedLog> committedLog(long fromOffset, FetchInterest interest) {
        if (!replica.leads() || !replica.settled()) {
            return Optional.empty();
        }
        if (interest != null) {
            notifier.addForAll(Uuid.ZERO_UUID, interest);
        }
        SharedLogSnapshot sharedLog = logFrom(fromOffset);
        return Optional.of(new CommittedLog(sharedLog, replica.leaderEpoch(), committedEnd(sharedLog)));
    }

    private SharedLogSnapshot logFrom(long fromOffset) {
        EntryView entries = log.entries();
        return new SharedLogSnapshot(
                host.shardId(),
                entries,
                log.epochs().copy(),
                log.transactions().isUnused(),
                startsFrom(entries.offsets().lsn(fromOffset)),
                marks(entries),
                erasures());
    }

    private long committedEnd(SharedLogSnapshot sharedLog) {
        return sharedLog.offsets().of(Math.min(replica.commitLsn(), replica.nextLsn()));
    }

    /** Returns the views' caches, which are reset in every leader epoch because the log may have been truncated. */
    private ViewMarks marks(EntryView entries) {
        if (marksEpoch != replica.leaderEpoch()) {
            marksEpoch = replica.leaderEpoch();
            boolean started = log.epochs().latestEpoch() == marksEpoch;
            marks = new ViewMarks(entries.offsets().of(started ? log.epochs().latestStartLsn() : entries.nextLsn()));
        }
        if (trailsTakenBelow != replica.logStartsTakenBelow()) {
            trailsTakenBelow = replica.logStartsTakenBelow();
            marks.trails().onDeletion();
        }
        return marks;
    }

    /** Returns the log start offsets needed to filter the records from an LSN on. */
    @SuppressWarnings("ReferenceEquality")
    private LogStarts startsFrom(long lsn) {
        long takenBelow = replica.logStartsTakenBelow();
        if (lsn >= takenBelow) {
            return LogStarts.ZERO;
        }
        LogStarts known = starts.get();
        if (known == null || startsTakenBelow != takenBelow || startsVersion != log.runsVersion()) {
            startsVersion = log.runsVersion();
            known = replica.logStarts();
            starts = new WeakReference<>(known);
            startsTakenBelow = takenBelow;
        }
        return known;
    }

    @Override
    public void watchTopic(Uuid topicId, FetchInterest interest) {
        notifier.add(topicId, FetchInterest.ALL_PARTITIONS, interest);
    }

    @Override
    public long archivedLsn() {
        return log.archive().archivedLsn();
    }

    @Override
    public RangeSnapshot range(TopicRanges selected) {
        PartitionTable partitions = log.partitions();
        Map<Integer, PartitionSnapshot> pending = new HashMap<>();
        IntConsumer add = row -> {
            if (selected.contains(partitions.topicIdMsb(row), partitions.topicIdLsb(row), partitions.partition(row))) {
                pending.put(partitions.partition(row), snapshot(row));
            }
        };
        replica.forEachUncommitted(add);
        log.transactions().forEachHeld(row -> {
            if (log.transactions().isEnding(row)) {
                add.accept(row);
            }
        });
        return new RangeSnapshot(selected, replica.leaderEpoch(), log.tableSnapshot(), log.views(), pending);
    }

    @Override
    public boolean isCached(Uuid topicId, int storedAs) {
        return cachedRow(topicId, storedAs) >= 0;
    }

    @Override
    public boolean isSettledLeader() {
        return replica.leads() && replica.settled();
    }

    @Override
    public boolean hasCommittedBefore(Uuid topicId, KeyPlacement placement) {
        return placementStarts.isCommitted(topicId, placement.fingerprint(), replica.commitLsn(), replica.nextLsn());
    }

    @Override
    public Map<Long, Long> undecided(Uuid topicId, int storedAs) {
        int row = cachedRow(topicId, storedAs);
        return row < 0 ? Map.of() : log.transactions().undecidedIn(row, replica.highWatermark(row));
    }

    @Override
    public List<HeldPartition> held() {
        List<HeldPartition> held = new ArrayList<>();
        log.transactions().forEachHeld(row -> {
            long from = replica.lastStableOffset(row);
            if (from < replica.highWatermark(row)) {
                held.add(new HeldPartition(
                        log.partitions().topicIdMsb(row),
                        log.partitions().topicIdLsb(row),
                        log.partitions().partition(row),
                        log.view(row),
                        from));
            }
        });
        return held;
    }

    @Override
    public Optional<PartitionProducers> producers(Uuid topicId, int partition) {
        boolean mayExist = isCached(topicId, partition) || mayBeStored(topicId, partition);
        return mayExist && (replica.leads() || replica.isFollower())
                ? Optional.of(
                        log.producersOf(topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), partition))
                : Optional.empty();
    }

    @Override
    public void remove(Uuid topicId, int partition, FetchInterest interest) {
        notifier.remove(topicId, partition, interest);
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
        Errors rejection = readError(clientLeaderEpoch, fromFollower);
        int epoch = replica.leaderEpoch();
        if (rejection != Errors.NONE) {
            receiver.accept(
                    PartitionSnapshot.failed(rejection, rejection == Errors.NOT_LEADER_OR_FOLLOWER ? -1 : epoch));
            return;
        }
        if (interest != null) {
            notifier.add(topicId, partition, interest);
        }
        boolean leaving = replica.leads() && !replica.isWritable(topicId, partition);
        lookUp(topicId, partition, false, cold, leaving ? now -> receiver.accept(now.asFollower()) : receiver);
    }

    @Override
    public void takeCopy(Uuid topicId, int storedAs, ColdPartitions cold, Consumer<PartitionSnapshot> receiver) {
        if (replica.leads()) {
            lookUp(topicId, storedAs, true, cold, receiver);
        } else {
            receiver.accept(PartitionSnapshot.failed(Errors.NOT_LEADER_OR_FOLLOWER, -1));
        }
    }

    @Override
    public void cache(Uuid topicId, int storedAs) {
        long msb = topicId.getMostSignificantBits();
        long lsb = topicId.getLeastSignificantBits();
        // A message, because a thread that runs in the shard's place must leave no work behind.
        host.submit(nowMs ->
                host.afterLoading(rows -> rows.add(msb, lsb, storedAs, RowPrefetch.NO_PRODUCER), laterMs -> {}, nowMs));
    }

    private void lookUp(
            Uuid topicId, int partition, boolean anyCopy, ColdPartitions cold, Consumer<PartitionSnapshot> receiver) {
        int row = cachedRow(topicId, partition);
        if (row >= 0) {
            receiver.accept(
                    !anyCopy && log.partitions().copy(row).movedAway() ? PartitionSnapshot.MOVED_AWAY : snapshot(row));
        } else if (mayBeStored(topicId, partition)) {
            cold.add(log, replica, topicId, partition, anyCopy, receiver);
        } else {
            receiver.accept(PartitionSnapshot.empty(replica.leaderEpoch(), replica.settled(), replica.leads()));
        }
    }

    public void onMovedAway(Uuid topicId, int storedAs) {
        notifier.onMovedAway(topicId, storedAs);
    }

    private PartitionSnapshot snapshot(int row) {

        return new PartitionSnapshot(
                Errors.NONE,
                replica.leaderEpoch(),
                replica.logStartOffset(row),
                replica.highWatermark(row),
                replica.lastStableOffset(row),
                Math.max(
                        replica.logStartOffset(row),
                        log.transactions().firstUndecidedCommand(row, replica.highWatermark(row))),
                log.transactions().aborted(row),
                replica.settled(),
                replica.leads(),
                Optional.of(log.view(row)));
    }

    /** See {@code ShardChanges.changes}. */
    public Optional<PartitionChanges> changes(ChangeJournal.Read read) {
        return replica.settled()
                ? Optional.of(new PartitionChanges(
                        replica.leaderEpoch(), notifier.journal().read(read)))
                : Optional.empty();
    }

    /** See {@code ShardChanges.table}. */
    public Optional<TableSnapshot> table(long journal) {
        return replica.settled() && notifier.journal().is(journal)
                ? Optional.of(log.tableSnapshot())
                : Optional.empty();
    }

    @Override
    public ErasureIndex erasures() {
        return context.erasures();
    }

    @Override
    public KeyIndexView keyIndex() {
        return keys(false);
    }

    public KeySnapshot keys(boolean forMaintenance) {
        return log.keys(context.keyPolicy().get(), replica.commitLsn(), forMaintenance);
    }

    private Errors readError(int clientLeaderEpoch, boolean fromFollower) {
        if (!replica.leads() && !(fromFollower && replica.isFollower())) {
            return Errors.NOT_LEADER_OR_FOLLOWER;
        }
        if (clientLeaderEpoch >= 0 && clientLeaderEpoch < replica.leaderEpoch()) {
            return Errors.FENCED_LEADER_EPOCH;
        }
        return clientLeaderEpoch > replica.leaderEpoch() ? Errors.UNKNOWN_LEADER_EPOCH : Errors.NONE;
    }
}
