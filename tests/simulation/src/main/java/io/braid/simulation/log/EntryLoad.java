package io.braid.simulation.log;

import io.braid.log.SharedLog;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryType;
import io.braid.log.entry.PackedLogStarts;
import io.braid.log.table.CopyNote;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.log.History.ModelEntry;
import io.braid.simulation.log.History.PartitionId;
import io.braid.simulation.log.History.PartitionModel;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Generates one append of a leader, and adds its entries to the leader's history. */
final class EntryLoad {
    static final int TOPICS = 3;
    static final int PARTITIONS = 3;
    static final int PRODUCERS = 4;
    private static final int FIRST_TRANSACTIONAL = 2;
    private static final int KEYS = 5;

    private final SeededRandom chance;
    private final SharedLog log;
    private final History history;
    private final int epoch;
    private final EntryBatch entries = new EntryBatch();

    EntryLoad(SeededRandom chance, SharedLog log, History history, int epoch) {
        this.chance = chance;
        this.log = log;
        this.history = history;
        this.epoch = epoch;
    }

    EntryBatch generate() {
        if (log.lastEpoch() < epoch) {
            add(EntryType.EPOCH_START);
        } else if (chance.oneIn(3)) {
            add(chance.pick(List.of(EntryType.values())));
        } else {
            for (long left = chance.between(1, 5); left > 0; left--) {
                add(EntryType.BATCH);
            }
        }
        return entries;
    }

    private void add(EntryType type) {
        int topic = 1 + chance.below(TOPICS);
        PartitionId key = new PartitionId(topic, history.generation(topic), chance.below(PARTITIONS));
        PartitionModel partition = history.partition(key);
        long value = chance.oneIn(2) ? partition.nextOffset : chance.between(0, partition.nextOffset);
        ByteBuffer batch = null;
        switch (type) {
            case BATCH -> {
                batch = batch(key, partition);
                BatchHeader.setBaseOffset(batch, 0, partition.nextOffset);
                BatchHeader.setLeaderEpoch(batch, 0, epoch);
                entries.addBatch(log.partitions().findOrAdd(topic, key.generation(), key.partition()), epoch, batch);
            }
            case EPOCH_START -> entries.addEpochStart(epoch);
            case LOG_START -> entries.addLogStart(topic, key.generation(), key.partition(), epoch, value);
            case LOG_STARTS -> {
                PackedLogStarts starts = new PackedLogStarts(1);
                starts.add(topic, key.generation(), key.partition(), value);
                entries.addLogStarts(epoch, starts);
            }
            case TOPIC_DELETED -> entries.addTopicDeleted(topic, key.generation(), epoch);
            case COPY_NOTE -> {
                value = CopyNote.of((byte) 1, 0);
                entries.addCopyNote(topic, key.generation(), key.partition(), epoch, value);
            }
            case ARCHIVE_CUT -> entries.addArchiveCut(epoch);
            case TRUNCATION, ARCHIVE_CATALOG -> {
                return; // Only the log writes truncations, and a catalog needs an object store.
            }
        }
        history.add(new ModelEntry(history.nextLsn(), epoch, type, key, value, batch));
    }

    private ByteBuffer batch(PartitionId key, PartitionModel partition) {
        long producer = chance.between(-1, (key.isCompacted() ? FIRST_TRANSACTIONAL : PRODUCERS) - 1);
        if (partition.open.containsKey(producer) && chance.oneIn(2)) {
            return EndOfTransaction.of(producer, (short) 0, chance.oneIn(2), 1, partition.nextOffset);
        }
        SimpleRecord[] records = new SimpleRecord[1 + chance.below(3)];
        for (int i = 0; i < records.length; i++) {
            byte[] value = new byte[chance.below(chance.oneIn(60) ? 90_000 : 1_500)];
            chance.nextBytes(value);
            records[i] = new SimpleRecord(partition.nextOffset + i, new byte[] {(byte) chance.below(KEYS)}, value);
        }
        if (producer < 0) {
            return MemoryRecords.withRecords(Compression.NONE, records).buffer();
        }
        int sequence = partition.sequences.getOrDefault(producer, -1) + 1;
        MemoryRecords batch = producer < FIRST_TRANSACTIONAL
                ? MemoryRecords.withIdempotentRecords(Compression.NONE, producer, (short) 0, sequence, records)
                : MemoryRecords.withTransactionalRecords(Compression.NONE, producer, (short) 0, sequence, records);
        return batch.buffer();
    }
}
