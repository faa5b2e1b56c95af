package io.braid.log.table;

import io.braid.log.rows.Attributes;
import io.braid.log.rows.RowFileWriter;
import io.braid.log.rows.Section;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The sections, row layouts and tags of a checkpoint. See docs/internals/on-disk-format.md. */
final class CheckpointFormat {
    /** "BRAIDCKP". */
    static final long MAGIC = 0x4252414944434B50L;

    static final int EPOCHS = 2;
    static final int PARTITIONS = 3;
    static final int PRODUCERS = 4;
    static final int OPEN_TRANSACTIONS = 5;
    static final int ABORTED_TRANSACTIONS = 6;
    static final int RUNS = 7;
    static final int OPEN_BY_KEY = 8;
    static final Set<Integer> KNOWN =
            Set.of(1, EPOCHS, PARTITIONS, PRODUCERS, OPEN_TRANSACTIONS, ABORTED_TRANSACTIONS, RUNS, OPEN_BY_KEY);

    static final int TAG_LSN = 1;
    static final int TAG_FIRST_UNINDEXED_SEGMENT = 2;
    static final int TAG_SEGMENT = 3;
    static final int TAG_POSITION = 4;
    /** Absent until an entry uses one LSN per record. */
    static final int TAG_COUNTED_FROM = 5;

    // Only in incremental checkpoints.
    static final int TAG_PARTITIONS = 6;
    static final int TAG_STARTS_MOVED = 7;
    static final int TAG_MAY_HAVE_ABORTS = 8;

    // Only if the log has an archive.
    static final int TAG_CATALOG_LSN = 9;
    static final int TAG_CATALOG_EPOCH = 10;
    static final int TAG_CATALOG_ID = 11;

    static final int RUN_BYTES = 8;

    // An open transaction's row in an incremental checkpoint starts with the topic id and partition.
    static final int KEYED_EPOCH = 20;
    static final int KEYED_PRODUCER_ID = 24;
    static final int KEYED_FIRST_OFFSET = 32;
    static final int KEYED_BYTES = 40;

    static final int EPOCH = 0;
    static final int EPOCH_START_LSN = 8;
    static final int EPOCH_BYTES = 16;

    static final int ID_MSB = 0;
    static final int ID_LSB = 8;
    static final int PARTITION = 16;
    static final int NEWEST_SEGMENT = 20;
    static final int LOG_START = 24;
    static final int NEXT_OFFSET = 32;
    static final int SIZE_BYTES = 40;
    static final int PRODUCER_COUNT = 48;
    static final int PARTITION_BYTES = 56;

    static final int PRODUCER_ID = 0;
    static final int LAST_OFFSET = 8;
    static final int TIMESTAMP = 16;
    static final int LAST_SEQUENCE = 24;
    static final int LAST_OFFSET_DELTA = 28;
    static final int PRODUCER_EPOCH = 32;
    static final int PRODUCER_BYTES = 40;

    /** In a transaction's row: the index of its partition in the partitions section. */
    static final int PARTITION_INDEX = 0;

    static final int OPEN_EPOCH = 4;
    static final int OPEN_PRODUCER_ID = 8;
    static final int OPEN_FIRST_OFFSET = 16;
    static final int OPEN_BYTES = 24;

    static final int ABORTED_PRODUCER_ID = 8;
    static final int ABORTED_FIRST_OFFSET = 16;
    static final int ABORTED_LAST_OFFSET = 24;
    static final int ABORTED_STABLE_OFFSET = 32;
    static final int ABORTED_BYTES = 40;

    private CheckpointFormat() {}

    /** Returns the attributes that both kinds of checkpoints have. */
    static Map<Integer, Long> tags(Checkpoint.Snapshot snapshot) {
        Map<Integer, Long> tags = new HashMap<>();
        tags.put(TAG_LSN, snapshot.at().lsn());
        tags.put(TAG_FIRST_UNINDEXED_SEGMENT, (long) snapshot.at().firstUnindexedSegment());
        tags.put(TAG_SEGMENT, (long) snapshot.at().segment());
        tags.put(TAG_POSITION, snapshot.at().position());
        if (snapshot.countedFrom() != LogTables.NEVER) {
            tags.put(TAG_COUNTED_FROM, snapshot.countedFrom());
        }
        snapshot.catalog().ifPresent(mark -> {
            tags.put(TAG_CATALOG_LSN, mark.lsn());
            tags.put(TAG_CATALOG_EPOCH, (long) mark.name().epoch());
            tags.put(TAG_CATALOG_ID, mark.name().id());
        });
        return tags;
    }

    static Section epochs(Checkpoint.Snapshot snapshot) {
        return Section.of(EPOCHS, EPOCH_BYTES, snapshot.epochs().size());
    }

    static void writeEpochs(RowFileWriter writer, Checkpoint.Snapshot snapshot) throws IOException {
        EpochTable epochs = snapshot.epochs();
        for (int i = 0; i < epochs.size(); i++) {
            writer.row().putInt(epochs.epoch(i)).putInt(0).putLong(epochs.startLsn(i));
        }
    }

    static void writeIncremental(Path file, Checkpoint.Snapshot snapshot, List<Long> runs) throws IOException {
        PartitionTableSnapshot cached = snapshot.tables().partitions;
        List<TransactionSnapshot.Open> open = snapshot.tables().transactions.open();
        Map<Integer, Long> tags = tags(snapshot);
        tags.put(TAG_PARTITIONS, (long) cached.size());
        tags.put(TAG_STARTS_MOVED, snapshot.startsMoved() ? 1L : 0L);
        tags.put(TAG_MAY_HAVE_ABORTS, snapshot.mayHaveAborts() ? 1L : 0L);
        Attributes attributes = new Attributes(tags);
        List<Section> sections = List.of(
                attributes.section(),
                epochs(snapshot),
                new Section(RUNS, RUN_BYTES, true, 0, runs.size()),
                new Section(OPEN_BY_KEY, KEYED_BYTES, true, 0, open.size()));
        try (RowFileWriter writer = new RowFileWriter(file, MAGIC, snapshot.at().lsn(), sections)) {
            attributes.write(writer);
            writeEpochs(writer, snapshot);
            for (long id : runs) {
                writer.row().putLong(id);
            }
            for (TransactionSnapshot.Open one : open) {
                writer.row()
                        .putLong(cached.topicIdMsb(one.partitionRow()))
                        .putLong(cached.topicIdLsb(one.partitionRow()))
                        .putInt(cached.partition(one.partitionRow()))
                        .putShort(one.epoch())
                        .putShort((short) 0)
                        .putLong(one.producerId())
                        .putLong(one.firstOffset());
            }
            writer.commit();
        }
    }
}
