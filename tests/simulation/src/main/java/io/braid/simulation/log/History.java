package io.braid.simulation.log;

import io.braid.log.entry.EntryType;
import io.braid.log.table.CopyNote;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The entries that a replica's log must contain: a model without files, indexes or checkpoints. */
final class History {
    /** The high half of the topic id is {@code topic}; the low half counts how often the topic was deleted. */
    record PartitionId(int topic, int generation, int partition) {
        static final int COMPACTED_TOPIC = 1;

        boolean isCompacted() {
            return topic == COMPACTED_TOPIC;
        }
    }

    /**
     * An entry.
     *
     * @param value a log start offset or a copy's note
     * @param batch null for other types
     */
    record ModelEntry(long lsn, int epoch, EntryType type, PartitionId key, long value, ByteBuffer batch) {
        long nextLsn() {
            return lsn + 1 + (batch == null ? 0 : BatchHeader.lastOffsetDelta(batch, 0));
        }
    }

    /** The expected state of a partition. */
    static final class PartitionModel {
        final List<ModelEntry> batches = new ArrayList<>();
        final Map<Long, Integer> sequences = new TreeMap<>();

        /** The first offset of each producer's open transaction. */
        final Map<Long, Long> open = new TreeMap<>();

        /** The first offset of each aborted transaction, by the offset of its marker. */
        final NavigableMap<Long, Long> aborted = new TreeMap<>();

        long logStart;
        long nextOffset;
        byte fault;

        private void append(ModelEntry entry) {
            ByteBuffer batch = entry.batch();
            long producer = BatchHeader.producerId(batch, 0);
            if (BatchHeader.isControl(batch, 0)) {
                long first = open.remove(producer);
                if (!EndOfTransaction.commits(batch, 0)) {
                    aborted.put(nextOffset, first);
                }
            } else if (producer >= 0) {
                sequences.put(producer, BatchHeader.lastSequence(batch, 0));
                if (BatchHeader.isTransactional(batch, 0)) {
                    open.putIfAbsent(producer, nextOffset);
                }
            }
            batches.add(entry);
            nextOffset = BatchHeader.lastOffset(batch, 0) + 1;
        }
    }

    private final List<ModelEntry> entries = new ArrayList<>();
    private final Map<PartitionId, PartitionModel> partitions = new HashMap<>();
    private final Map<Integer, Integer> generations = new HashMap<>();

    /** Returns the entries in LSN order. Do not modify the list. */
    List<ModelEntry> entries() {
        return entries;
    }

    long nextLsn() {
        return entries.isEmpty() ? 0 : entries.get(entries.size() - 1).nextLsn();
    }

    int generation(int topic) {
        return generations.getOrDefault(topic, 0);
    }

    PartitionModel partition(PartitionId key) {
        return partitions.computeIfAbsent(key, absent -> new PartitionModel());
    }

    void add(ModelEntry entry) {
        entries.add(entry);
        PartitionModel partition = partition(entry.key());
        switch (entry.type()) {
            case BATCH -> partition.append(entry);
            case LOG_START, LOG_STARTS -> partition.logStart = Math.max(partition.logStart, entry.value());
            case TOPIC_DELETED -> {
                partitions.keySet().removeIf(key -> key.topic() == entry.key().topic());
                generations.merge(entry.key().topic(), 1, Integer::sum);
            }
            case COPY_NOTE -> partition.fault = CopyNote.fault(entry.value());
            case EPOCH_START, TRUNCATION, ARCHIVE_CUT, ARCHIVE_CATALOG -> {}
        }
    }

    List<ModelEntry> between(long fromLsn, long endLsn) {
        return entries.stream()
                .filter(entry -> entry.lsn() >= fromLsn && entry.lsn() < endLsn)
                .toList();
    }

    /** Returns a copy of the entries below an LSN. */
    History below(long lsn) {
        History prefix = new History();
        between(0, lsn).forEach(prefix::add);
        return prefix;
    }

    /** Returns the LSN at which two histories diverge or one of them ends. */
    long commonLsn(History other) {
        long lsn = 0;
        for (int i = 0;
                i < Math.min(entries.size(), other.entries.size())
                        && entries.get(i).epoch() == other.entries.get(i).epoch();
                i++) {
            lsn = entries.get(i).nextLsn();
        }
        return lsn;
    }
}
