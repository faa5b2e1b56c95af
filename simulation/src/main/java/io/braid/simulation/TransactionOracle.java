package io.braid.simulation;

import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.image.TopicImage;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/** Checks that each transaction is atomic and that read_committed consumers see only committed transactions. */
final class TransactionOracle {
    private static final String ATOMIC = "transactions are atomic";

    private final SimCluster cluster;
    /** Indexed by transaction number, which the records carry. */
    private final List<Transaction> all = new ArrayList<>();

    private final Map<Partition, PartitionTransactions> partitions = new LinkedHashMap<>();

    /** By former home and producer id: the batches whose transactions were open when the partition left. */
    private final Map<Partition, Map<Long, List<LogEntry>>> leftOpen = new HashMap<>();

    /** The global state of one transaction. */
    private static final class Transaction {
        private final String transactionalId;
        private boolean commitRequested;
        /** Empty until the outcome is observed anywhere. */
        private Optional<Boolean> committed = Optional.empty();

        private final Set<Integer> endedIn = new HashSet<>();

        Transaction(String transactionalId) {
            this.transactionalId = transactionalId;
        }
    }

    private static final class PartitionTransactions {
        /** The batches that await a marker, by producer id. */
        final Map<Long, List<LogEntry>> open = new TreeMap<>();
        /** By offset: whether the batch's transaction committed. */
        final Map<Long, Boolean> ended = new HashMap<>();
        /** Like {@link #ended}, for the markers in former homes, which views follow. */
        final Map<Long, Boolean> endedInLeftover = new HashMap<>();
        /** All batches whose transactions were open during a move. */
        final List<LogEntry> carried = new ArrayList<>();
    }

    TransactionOracle(SimCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Whether the transactional guarantees apply to a transactional id. They do not apply after an unclean election
     * lost entries of its coordinator's log, because the coordinator may have lost the transaction or its outcome.
     * Losses in a data shard affect only that shard.
     */
    boolean guaranteed(String transactionalId) {
        TopicImage coordinators = cluster.oracle
                .newestImage()
                .topic(SimCluster.TRANSACTION_STATE_TOPIC)
                .orElseThrow();
        int partition = CoordinatorTopic.partitionOf(transactionalId, coordinators);
        return !cluster.oracle.shard(coordinators.shardOf(partition)).lost();
    }

    private boolean guaranteed(int number) {
        return guaranteed(all.get(number).transactionalId);
    }

    private boolean guaranteed(LogEntry batch) {
        return batch.isCopy() || guaranteed(SimBatches.firstValue(batch.payload()));
    }

    /** Registers a new transaction and returns its number. */
    int begin(String transactionalId) {
        all.add(new Transaction(transactionalId));
        cluster.tally.count("transactions started");
        return all.size() - 1;
    }

    /** Called when the producer first requests the commit. */
    void onCommitRequested(int number) {
        all.get(number).commitRequested = true;
    }

    /** Called when the producer learns the outcome. */
    void onEnded(int number, boolean committed) {
        cluster.tally.count(committed ? "transactions committed" : "transactions aborted");
        decided(number, committed, "its producer");
    }

    /** Returns whether a transaction is committed; empty until its outcome is observed anywhere. */
    Optional<Boolean> committed(int number) {
        return all.get(number).committed;
    }

    /** Checks an observed outcome against all earlier observations. */
    void decided(int number, boolean committed, Object where) {
        Transaction transaction = all.get(number);
        boolean before = transaction.committed.orElse(committed);
        if (guaranteed(number) && (before != committed || (committed && !transaction.commitRequested))) {
            throw Oracle.violation(
                    ATOMIC,
                    "transaction %d is %s for %s, but %s",
                    number,
                    committed ? "committed" : "aborted",
                    where,
                    before == committed
                            ? "the producer never requested a commit"
                            : "has the opposite outcome elsewhere");
        }
        transaction.committed = Optional.of(committed);
    }

    /** Called when replication commits an entry. */
    void onReplicated(int shardId, LogEntry entry) {
        if (!BatchHeader.isTransactional(entry.payload(), 0) || BatchHeader.count(entry.payload(), 0) == 0) {
            return;
        }
        long producer = BatchHeader.producerId(entry.payload(), 0);
        PartitionTransactions partition =
                partitions.computeIfAbsent(entry.topicPartition(), p -> new PartitionTransactions());
        if (BatchHeader.isControl(entry.payload(), 0)) {
            boolean committed = EndOfTransaction.commits(entry.payload(), 0);
            List<LogEntry> ended =
                    Optional.ofNullable(partition.open.remove(producer)).orElse(List.of());
            for (LogEntry batch : ended) {
                partition.ended.put(batch.offset(), committed);
                if (!batch.isCopy()) {
                    decided(SimBatches.firstValue(batch.payload()), committed, entry.topicPartition());
                    all.get(SimBatches.firstValue(batch.payload())).endedIn.add(shardId);
                } else if (committed && !entry.isCopy()) {
                    throw Oracle.violation(ATOMIC, "the local marker %s commits %s", entry, batch);
                }
            }
            return;
        }
        int number = SimBatches.firstValue(entry.payload());
        if (!entry.isCopy() && all.get(number).endedIn.contains(shardId) && guaranteed(number)) {
            throw Oracle.violation(
                    "an ended transaction gets no more records",
                    "shard %d: %s belongs to transaction %d",
                    shardId,
                    entry,
                    number);
        }
        partition.open.computeIfAbsent(producer, p -> new ArrayList<>()).add(entry);
    }

    /** Called when a partition has moved. Its open transactions must end in both copies, unless all their batches were deleted before. */
    void onMoved(Partition partition, Partition formerHome, Map<Long, LogEntry> arrived) {
        Map<Long, List<LogEntry>> open = new HashMap<>();
        PartitionTransactions of = partitions.getOrDefault(partition, new PartitionTransactions());
        of.open.forEach((producer, batches) -> {
            cluster.tally.count("open transactions moved");
            open.put(producer, List.copyOf(batches));
            of.carried.addAll(batches);
        });
        leftOpen.put(formerHome, open);
        of.open.entrySet().removeIf(transaction -> transaction.getValue().stream()
                .map(batch -> arrived.get(batch.offset()))
                .noneMatch(moved -> moved != null && BatchHeader.isTransactional(moved.payload(), 0)));
    }

    void onMarkerInLeftover(LogEntry marker) {
        boolean committed = EndOfTransaction.commits(marker.payload(), 0);
        List<LogEntry> ended =
                leftOpen.get(marker.topicPartition()).remove(BatchHeader.producerId(marker.payload(), 0));
        for (LogEntry batch : ended == null ? List.<LogEntry>of() : ended) {
            partitions.get(batch.topicPartition()).endedInLeftover.putIfAbsent(batch.offset(), committed);
            if (!batch.isCopy()) {
                decided(SimBatches.firstValue(batch.payload()), committed, marker.topicPartition());
            }
        }
    }

    /** Whether a batch's transaction has moved and then lost its coordinator, so that its copies may end differently. */
    boolean isSplit(LogEntry batch) {
        PartitionTransactions of = partitions.get(batch.topicPartition());
        return of != null && of.carried.contains(batch) && !guaranteed(batch);
    }

    /** Called when a copy drops its oldest open transaction, whose records the source has deleted. */
    void onDropped(Partition partition) {
        PartitionTransactions of = partitions.get(partition);
        List<LogEntry> oldest = Collections.min(
                of.open.values(), Comparator.comparing(batches -> batches.get(0).offset()));
        of.open.values().remove(oldest);
        oldest.forEach(batch -> of.ended.put(batch.offset(), false));
    }

    boolean hasOpenCopies(Partition partition) {
        PartitionTransactions of = partitions.get(partition);
        return of != null
                && of.open.values().stream().anyMatch(batches -> batches.get(0).isCopy());
    }

    /**
     * Called when a read_committed consumer receives a batch.
     *
     * @param taken whether the consumer treated the batch as committed
     */
    void onRead(Partition partition, LogEntry batch, boolean taken) {
        PartitionTransactions of = partitions.get(partition);
        Boolean committed = of == null ? null : of.ended.get(batch.offset());
        boolean guaranteed = !cluster.oracle.shardOf(partition).lost() && guaranteed(batch);
        if (guaranteed && (committed == null || committed != taken)) {
            throw Oracle.violation(
                    "consumers see committed transactions only",
                    "%s: %s was %s, but its transaction %d %s",
                    partition,
                    batch,
                    taken ? "read" : "skipped",
                    SimBatches.firstValue(batch.payload()),
                    committed == null ? "is open" : committed ? "is committed" : "was aborted");
        }
    }

    /** Whether a transactional batch's marker is a commit; empty until the marker is replicated. */
    Optional<Boolean> outcome(LogEntry batch) {
        return Optional.ofNullable(partitions.get(batch.topicPartition()))
                .map(of -> of.ended.getOrDefault(batch.offset(), of.endedInLeftover.get(batch.offset())));
    }

    boolean isOpen(LogEntry batch) {
        return BatchHeader.isTransactional(batch.payload(), 0)
                && !BatchHeader.isControl(batch.payload(), 0)
                && outcome(batch).isEmpty();
    }

    /** Finds a transaction that has ended in one shard and is open in another. */
    OptionalInt halfEnded() {
        return partitions.values().stream()
                .flatMap(partition -> partition.open.values().stream())
                .mapToInt(batches -> SimBatches.firstValue(batches.get(0).payload()))
                .filter(number -> !all.get(number).endedIn.isEmpty())
                .findFirst();
    }

    String transactionalId(int number) {
        return all.get(number).transactionalId;
    }

    /** Lists the open transactions that should have ended. */
    List<String> open() {
        List<String> open = new ArrayList<>();
        partitions.forEach((partition, of) -> of.open.forEach((producer, batches) -> {
            if (!cluster.oracle.shardOf(partition).lost()
                    && !cluster.oracle.deleted(partition.topicId())
                    && !batches.get(0).isCopy()
                    && guaranteed(batches.get(0))) {
                open.add("the end of producer " + producer + "'s transaction in " + partition + ": " + batches);
            }
        }));
        return open;
    }

    /** Whether read_committed consumers may block permanently, because a coordinator lost an open transaction, or a copy has one. */
    boolean mayHang(Partition partition) {
        PartitionTransactions of = partitions.get(partition);
        return hasOpenCopies(partition)
                || (of != null && of.carried.stream().anyMatch(batch -> !guaranteed(batch)))
                || (of != null && of.open.values().stream().anyMatch(batches -> !guaranteed(batches.get(0))));
    }
}
