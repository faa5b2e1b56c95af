package io.braid.simulation;

import io.braid.log.entry.EntryType;
import io.braid.log.table.EpochTable;
import io.braid.log.table.LogTables;
import io.braid.log.table.PartitionTable;
import io.braid.log.table.ProducerTable;
import io.braid.log.table.TransactionTable;

/** The production partition, producer, transaction and epoch tables of a log, updated entry by entry. */
final class SimTables {
    private static final long PRODUCER_BYTES = 1 << 20;

    final PartitionTable partitions = new PartitionTable();
    final ProducerTable producers = new ProducerTable(partitions, PRODUCER_BYTES, 42);
    final TransactionTable transactions = new TransactionTable();
    final EpochTable epochs;
    private final LogTables all;

    SimTables() {
        this(new EpochTable());
    }

    private SimTables(EpochTable epochs) {
        this.epochs = epochs;
        this.all = new LogTables(partitions, producers, transactions, epochs);
    }

    void apply(LogEntry entry) {
        all.onEpoch(entry.leaderEpoch(), entry.lsn());
        if (entry.isBatch()) {
            all.onBatch(
                    partitions.findOrAdd(entry.idMsb(), entry.idLsb(), entry.partition()),
                    entry.payload(),
                    0,
                    entry.lsn());
        } else if (entry.type() == EntryType.LOG_START) {
            all.onLogStart(entry.idMsb(), entry.idLsb(), entry.partition(), entry.offset(), entry.lsn());
        } else if (entry.type() == EntryType.TOPIC_DELETED) {
            all.onTopicDeleted(entry.idMsb(), entry.idLsb());
        }
    }

    /** Returns a deep copy, as stored in a checkpoint. */
    SimTables copy() {
        SimTables copy = new SimTables(epochs.copy());
        partitions.forEach(row -> {
            int to = copy.partitions.findOrAdd(
                    partitions.topicIdMsb(row), partitions.topicIdLsb(row), partitions.partition(row));
            copy.partitions.setLogStartOffset(to, partitions.logStartOffset(row));
            copy.partitions.setNextOffset(to, partitions.nextOffset(row));
            transactions.save(row).ifPresent(any -> copy.transactions.restore(to, any));
            producers.forEach(
                    row,
                    p -> copy.producers.put(
                            to,
                            producers.producerId(p),
                            producers.epoch(p),
                            producers.lastSequence(p),
                            producers.lastOffset(p),
                            producers.lastOffsetDelta(p),
                            producers.timestampMs(p)));
        });

        return copy;
    }
}
