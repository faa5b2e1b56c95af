package io.braid.simulation;

import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.log.entry.EntryType;
import io.braid.log.table.CopyNote;
import io.braid.protocol.records.BatchHeader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Tracks the committed entries and leaders of one shard, and checks its guarantees. */
final class ShardOracle {
    private final SimCluster cluster;
    private final int shardId;
    private boolean lossAccepted;
    private boolean lost;
    private final List<LogEntry> committed = new ArrayList<>();
    private final Map<Integer, Long> leaderOfEpoch = new HashMap<>();
    private final Map<Partition, PartitionOracle> partitions;
    /** The shards with which this one has exchanged partitions. */
    private final Set<ShardOracle> partners = new HashSet<>();

    private record ProducerEpoch(long producerId, short epoch) {}

    /** The committed state of one partition. */
    static final class PartitionOracle {
        long nextOffset;
        long logStart;
        long deleteRequestedBelow;
        long expiredBelow;
        final TreeMap<Long, LogEntry> byOffset = new TreeMap<>();
        final Map<ProducerEpoch, Integer> nextSequence = new HashMap<>();

        /** The producers with any batch that was deleted before a move. The new shard cannot recognize its retry. */
        final Set<Long> partlyForgotten = new HashSet<>();
        /** The last high watermark that each leader reported, by process and epoch. */
        final Map<Long, Long> highWatermarks = new HashMap<>();

        final Map<Long, Long> lastStableOffsets = new HashMap<>();
    }

    ShardOracle(SimCluster cluster, int shardId, Map<Partition, PartitionOracle> partitions) {
        this.partitions = partitions;
        this.cluster = cluster;
        this.shardId = shardId;
    }

    /** Records that an operator accepts the loss of acknowledged records, which allows an unclean election. */
    void acceptLoss() {
        lossAccepted = true;
    }

    boolean lossAccepted() {
        return lossAccepted;
    }

    /**
     * Called when an out-of-sync replica is elected. If its log lacks committed entries, the checks of the shard's
     * contents stop.
     *
     * @param contested whether the old ISR has members, which may still commit entries
     */
    void onUncleanLeader(int brokerId, boolean contested) {
        List<LogEntry> log = cluster.machine(brokerId).disk(shardId).live();
        int last = committed.size() - 1;
        boolean complete = last < 0 || (log.size() > last && log.get(last).sameAs(committed.get(last)));
        if (contested || !complete) {
            lose();
        }
        cluster.tally.count(complete ? "unclean elections without loss" : "unclean elections with loss");
    }

    /** Makes a loss in either shard stop the checks of both, because a partition's history spans them. */
    void shareLossesWith(ShardOracle other) {
        partners.add(other);
        other.partners.add(this);
        if (lost || other.lost) {
            lose();
            other.lose();
        }
    }

    private void lose() {
        if (!lost) {
            lost = true;
            partners.forEach(ShardOracle::lose);
        }
    }

    /** Checks that no replica has more committed entries than the winner of a log comparison. */
    void checkRecovery(ShardImage shard) {
        cluster.tally.count("recovery elections");
        int leader = shard.leader();
        // A winner that lost data after the comparison never leads.
        if (lost
                || !cluster.oracle.intact(leader)
                || cluster.machine(leader).disk(shardId).corrupted()) {
            return;
        }
        for (int replica : shard.replicas()) {
            if (committedAt(replica) > committedAt(leader)) {
                throw Oracle.violation(
                        "recovery keeps all surviving entries",
                        "broker %d has %d committed entries, but the leader has %d: %s",
                        replica,
                        committedAt(replica),
                        committedAt(leader),
                        shard);
            }
        }
    }

    private int committedAt(int brokerId) {
        List<LogEntry> log = cluster.machine(brokerId).disk(shardId).live();
        int count = 0;
        while (count < Math.min(log.size(), committed.size()) && log.get(count).sameAs(committed.get(count))) {
            count++;
        }
        return count;
    }

    /** Whether an unclean election lost acknowledged entries. */
    boolean lost() {
        return lost;
    }

    List<LogEntry> committed() {
        return committed;
    }

    private PartitionOracle of(Partition partition) {
        return partitions.computeIfAbsent(partition, any -> new PartitionOracle());
    }

    long nextOffset(Partition partition) {
        return of(partition).nextOffset;
    }

    /** Returns the committed log start offset. */
    long logStart(Partition partition) {
        return of(partition).logStart;
    }

    /** Returns the committed batches of a partition that start at or after {@code from} and before {@code to}. */
    Collection<LogEntry> batches(Partition partition, long from, long to) {
        return of(partition).byOffset.subMap(from, Math.max(from, to)).values();
    }

    /** Called when a partition has arrived. Retention may already have shortened the new copy. */
    void onMoved(Partition partition, long logStart, Map<Long, LogEntry> arrived) {
        PartitionOracle of = of(partition);
        of.logStart = Math.max(of.logStart, logStart);

        for (LogEntry batch : of.byOffset.values()) {
            if (!BatchHeader.isControl(batch.payload(), 0)) {
                long producer = BatchHeader.producerId(batch.payload(), 0);
                LogEntry moved = arrived.get(batch.offset());
                boolean present = moved != null && BatchHeader.producerId(moved.payload(), 0) == producer;

                if (!present) {
                    of.partlyForgotten.add(producer);
                }
            }
        }
    }

    /** Returns whether the shard must recognize every retry of a producer. */
    boolean knowsAllBatches(Partition partition, long producerId) {
        return !lost && !of(partition).partlyForgotten.contains(producerId);
    }

    long expiredBelow(Partition partition) {
        return of(partition).expiredBelow;
    }

    void onDeleteRequested(Partition partition, long below) {
        of(partition).deleteRequestedBelow = Math.max(deleteRequestedBelow(partition), below);
    }

    void onExpired(Partition partition, long below) {
        of(partition).expiredBelow = Math.max(of(partition).expiredBelow, below);
    }

    long deleteRequestedBelow(Partition partition) {
        return of(partition).deleteRequestedBelow;
    }

    /** Returns the offset below which DeleteRecords or retention may remove records. */
    long deletableBelow(Partition partition) {
        return Math.max(deleteRequestedBelow(partition), of(partition).expiredBelow);
    }

    /** Called when a broker process becomes leader. */
    void onLeading(SimBroker broker, int epoch) {
        Long before = leaderOfEpoch.putIfAbsent(epoch, broker.instance());
        if (before != null && before != broker.instance()) {
            throw Oracle.violation(
                    "at most one leader per epoch",
                    "shard %d epoch %d: broker %d (process %d) after process %d",
                    shardId,
                    epoch,
                    broker.id(),
                    broker.instance(),
                    before);
        }
    }

    /** Called when a replica reports that all entries below {@code until} are committed. */
    void onCommit(SimBroker broker, boolean leads, List<LogEntry> log, long from, long until) {
        if (lost) {
            return;
        }
        if (until < from) {
            throw Oracle.violation(
                    "high watermarks never go back",
                    "shard %d at broker %d: commit LSN %d after %d",
                    shardId,
                    broker.id(),
                    until,
                    from);
        }
        long lsn = from;
        for (int i = Lsns.index(log, from); lsn < until; i++) {
            if (i >= log.size() || log.get(i).lsn() != lsn || log.get(i).nextLsn() > until) {
                throw Oracle.violation(
                        "committed entries never change",
                        "shard %d: broker %d has no complete entry at LSN %d, but reports commit LSN %d",
                        shardId,
                        broker.id(),
                        lsn,
                        until);
            }
            LogEntry entry = log.get(i);
            lsn = entry.nextLsn();
            if (entry.lsn() < Lsns.end(committed)) {
                checkSame(broker, entry);
            } else if (leads) {
                commit(broker, entry);
            } else {
                throw Oracle.violation(
                        "committed entries never change",
                        "shard %d: follower %d reports %s as committed before its leader",
                        shardId,
                        broker.id(),
                        entry);
            }
        }
        if (leads && until > from) {
            checkInSync(cluster.oracle.newestImage());
        }
    }

    private void checkSame(SimBroker broker, LogEntry entry) {
        LogEntry known = committed.get(Lsns.index(committed, entry.lsn()));
        if (!known.sameAs(entry)) {
            throw Oracle.violation(
                    "committed entries never change",
                    "shard %d: broker %d has %s instead of %s",
                    shardId,
                    broker.id(),
                    entry,
                    known);
        }
    }

    private void commit(SimBroker broker, LogEntry entry) {
        committed.add(entry);
        cluster.trace.log("shard %d: broker %d commits %s", shardId, broker.id(), entry);
        cluster.workloads().forEach(workload -> workload.onCommitted(shardId, entry));
        MoveOracle moves = cluster.oracle.moves();
        moves.onCommitted(entry);
        for (LogEntry start : entry.logStarts()) {
            moves.atHome(start)
                    .map(own -> of(own.topicPartition()))
                    .ifPresent(of -> of.logStart = Math.max(of.logStart, start.offset()));
        }
        if (entry.is(EntryType.COPY_NOTE) && (entry.note() & CopyNote.DROP_TRANSACTION) != 0) {
            moves.atHome(entry).ifPresent(note -> cluster.oracle.transactions().onDropped(note.topicPartition()));
        }
        if (entry.isBatch()) {
            moves.atHome(entry).ifPresent(batch -> commitBatch(broker, batch));
        }
    }

    private void commitBatch(SimBroker broker, LogEntry entry) {
        PartitionOracle of = of(entry.topicPartition());
        if (entry.isCopy() ? entry.offset() < of.nextOffset : entry.offset() != of.nextOffset) {
            throw Oracle.violation(
                    "no offset is assigned twice",
                    "shard %d: broker %d commits %s, but the next offset is %d",
                    shardId,
                    broker.id(),
                    entry,
                    of.nextOffset);
        }
        of.nextOffset = entry.lastOffset() + 1;
        of.byOffset.put(entry.offset(), entry);
        cluster.oracle.transactions().onReplicated(shardId, entry);
        ProducerEpoch producer = new ProducerEpoch(
                BatchHeader.producerId(entry.payload(), 0), BatchHeader.producerEpoch(entry.payload(), 0));
        if (entry.isCopy() || producer.producerId() < 0 || BatchHeader.isControl(entry.payload(), 0)) {
            return;
        }
        int sequence = BatchHeader.baseSequence(entry.payload(), 0);
        int expected = of.nextSequence.getOrDefault(producer, 0);
        if (sequence != expected) {
            throw Oracle.violation(
                    "each record is written once, in order",
                    "shard %d: broker %d commits %s, but the next sequence is %d",
                    shardId,
                    broker.id(),
                    entry,
                    expected);
        }
        of.nextSequence.put(producer, BatchHeader.lastSequence(entry.payload(), 0) + 1);
    }

    /** Checks that every ISR member with an intact disk has every committed entry. */
    void checkInSync(ClusterImage image) {
        if (committed.isEmpty() || lost || image.wasRemoved(shardId)) {
            return;
        }
        ShardImage shard = image.shard(shardId).orElseThrow();
        int newest = committed.size() - 1;
        LogEntry last = committed.get(newest);
        for (int member : shard.isr()) {
            ShardDisk disk = cluster.machine(member).disk(shardId);
            if (!cluster.oracle.intact(member) || disk.corrupted()) {
                continue;
            }
            List<LogEntry> log = disk.live();
            if (log.size() <= newest || !log.get(newest).sameAs(last)) {
                throw Oracle.violation(
                        "in-sync replicas have all committed entries",
                        "shard %d: broker %d has %s, but the last committed entry is %s; %s",
                        shardId,
                        member,
                        log.size() <= newest ? log.size() + " entries" : log.get(newest),
                        last,
                        shard);
            }
        }
    }

    /** Called when a producer receives an acknowledgment. */
    void onAcknowledged(Partition partition, long producer, int sequence, long offset) {
        if (lost) {
            return;
        }
        PartitionOracle of = partitions.get(partition);
        LogEntry entry = of == null ? null : of.byOffset.get(offset);
        if (entry == null
                || entry.isCopy()
                || BatchHeader.producerId(entry.payload(), 0) != producer
                || BatchHeader.baseSequence(entry.payload(), 0) != sequence) {
            throw Oracle.violation(
                    "acknowledged writes are safe",
                    "shard %d %s: producer %d had sequence %d acknowledged at offset %d, which holds %s",
                    shardId,
                    partition,
                    producer,
                    sequence,
                    offset,
                    entry);
        }
    }

    /** Called when a leader reports a log start offset to a consumer. */
    void onLogStart(SimBroker broker, Partition partition, long logStart) {
        long known = cluster.oracle
                .moves()
                .logStart(partition.storedIn(broker.session().image()));
        if (!lost && logStart > known) {
            throw Oracle.violation(
                    "only committed deletions are visible",
                    "shard %d %s: leader %d reports log start offset %d, but the committed one is %d",
                    shardId,
                    partition,
                    broker.id(),
                    logStart,
                    known);
        }
    }

    /** Called when a leader reports a high watermark to a consumer. */
    void onHighWatermark(SimBroker broker, int epoch, Partition partition, long highWatermark) {
        if (lost) {
            return;
        }
        PartitionOracle of = of(partition);
        Long before = of.highWatermarks.put(broker.instance() << 32 | epoch, highWatermark);
        if (before != null && highWatermark < before) {
            throw Oracle.violation(
                    "high watermarks never go back",
                    "shard %d %s: leader %d in epoch %d reports %d after %d",
                    shardId,
                    partition,
                    broker.id(),
                    epoch,
                    highWatermark,
                    before);
        }
        if (highWatermark > of.nextOffset) {
            throw Oracle.violation(
                    "consumers see committed records only",
                    "shard %d %s: leader %d reports high watermark %d, but the committed end is %d",
                    shardId,
                    partition,
                    broker.id(),
                    highWatermark,
                    of.nextOffset);
        }
    }

    /** Called when a leader reports a last stable offset to a consumer. */
    void onLastStableOffset(SimBroker broker, int epoch, Partition partition, long offset) {
        PartitionOracle of = of(partition);
        Long before = of.lastStableOffsets.put(broker.instance() << 32 | epoch, offset);
        if (!lost && before != null && offset < before) {
            throw Oracle.violation(
                    "last stable offsets never go back",
                    "shard %d %s: leader %d in epoch %d reports %d after %d",
                    shardId,
                    partition,
                    broker.id(),
                    epoch,
                    offset,
                    before);
        }
    }

    /** Called when a consumer receives a batch. */
    void onRead(Partition partition, LogEntry entry) {
        if (lost) {
            return;
        }
        LogEntry known = of(partition).byOffset.get(entry.offset());
        if (known == null
                || !(cluster.oracle.moves().isMoved(entry)
                        ? known.payload().equals(entry.payload())
                        : known.sameAs(entry.withPartition(partition.index())))) {
            throw Oracle.violation(
                    "consumers see committed records only",
                    "shard %d: %s was read, but the committed entry is %s",
                    shardId,
                    entry,
                    known);
        }
    }
}
