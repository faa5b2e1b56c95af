package io.braid.simulation;

import io.braid.log.state.MemoryRuns;
import io.braid.log.state.StateBudget;
import io.braid.log.table.EpochTable;
import io.braid.log.table.LogTables;
import io.braid.log.table.PartitionState;
import io.braid.log.table.PartitionTable;
import io.braid.log.table.ProducerState;
import io.braid.log.table.ProducerTable;
import io.braid.log.table.TableFlush;
import io.braid.log.table.TableReader;
import io.braid.log.table.TransactionTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** The production partition, producer, transaction and epoch tables of a log, updated entry by entry. */
final class SimTables {
    private final MemoryRuns runs = new MemoryRuns();

    /** The budget is too small to cache any index of a run. */
    final LogTables all = new LogTables(new StateBudget(0), 42);

    final PartitionTable partitions = all.partitions;
    final ProducerTable producers = all.producers;
    final TransactionTable transactions = all.transactions;
    final EpochTable epochs = all.epochs;

    void apply(LogEntry entry) {
        all.onEpoch(entry.leaderEpoch(), entry.lsn());
        switch (entry.type()) {
            case BATCH -> {
                if (entry.isCopy()) {
                    all.onCopiedBatch(row(entry), entry.payload(), 0, entry.note(), entry.lsn());
                } else {
                    all.onBatch(row(entry), entry.payload(), 0, entry.lsn());
                }
            }
            case LOG_START, LOG_STARTS -> {
                for (LogEntry start : entry.logStarts()) {
                    all.onLogStart(start.idMsb(), start.idLsb(), start.partition(), start.offset(), start.lsn());
                }
            }
            case COPY_NOTE -> all.onCopyNote(row(entry), entry.note(), entry.lsn());
            case TOPIC_DELETED -> all.onTopicDeleted(entry.idMsb(), entry.idLsb());
            case ARCHIVE_CUT -> all.archive.onCut(entry.lsn());
            case ARCHIVE_CATALOG -> all.archive.onCatalog(entry.lsn(), entry.catalog(), 0);
            case EPOCH_START, TRUNCATION -> {}
        }
    }

    private int row(LogEntry entry) {
        return partitions.findOrAdd(entry.idMsb(), entry.idLsb(), entry.partition());
    }

    /** Flushes the changes to a run, and evicts every row that {@code release} gives up. */
    void evict(IntPredicate release) {
        try {
            if (all.unflushedBytes() > 0) {
                TableFlush flush = all.flush(Integer.MAX_VALUE);
                flush.write(runs, row -> -1);
                all.install(flush);
                runs.keepOnly(all.runs().ids());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        all.eviction().users(release);
        all.eviction().evictAll();
    }

    /** Visits all partitions, cached or not. */
    void forEach(Consumer<PartitionState> visitor) {
        try (TableReader reader = all.snapshot().reader()) {
            reader.forEach(state -> {
                visitor.accept(state);
                return true;
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Visits the producers of the partition in a row, cached or not. */
    void forEachProducer(int row, ProducerState.Visitor visitor) {
        try (TableReader reader = all.snapshot().reader()) {
            reader.forEachProducer(
                    partitions.topicIdMsb(row), partitions.topicIdLsb(row), partitions.partition(row), visitor);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a deep copy, as stored in a checkpoint. */
    SimTables copy() {
        SimTables copy = new SimTables();
        all.archive.catalog().ifPresent(mark -> copy.all.archive.onCatalog(mark.lsn(), mark.name(), 0));
        for (int i = 0; i < epochs.size(); i++) {
            copy.epochs.start(epochs.epoch(i), epochs.startLsn(i));
        }
        forEach(state -> {
            int row = partitions.find(state.idMsb(), state.idLsb(), state.partition());
            int to = copy.partitions.findOrAdd(state.idMsb(), state.idLsb(), state.partition());
            copy.partitions.setLogStartOffset(to, state.logStartOffset());
            copy.partitions.setNextOffset(to, state.nextOffset());
            if (!state.copy().isNone()) {
                copy.partitions.setCopy(to, state.copy());
            }
            transactions.save(row).ifPresent(any -> copy.transactions.restore(to, any));
            forEachProducer(
                    row,
                    one -> copy.producers.put(
                            to,
                            one.producerId(),
                            one.epoch(),
                            one.lastSequence(),
                            one.lastOffset(),
                            one.lastOffsetDelta(),
                            one.timestampMs()));
        });
        return copy;
    }
}
