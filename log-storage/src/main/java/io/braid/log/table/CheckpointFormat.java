package io.braid.log.table;

import io.braid.log.rows.Attributes;
import io.braid.log.rows.RowFileWriter;
import io.braid.log.rows.Section;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The sections, row layouts and tags of a checkpoint.
 *
 * <pre>
 * Section                 Row size  Rows
 * 1 attributes            16        1 LSN, 2 first unindexed segment, 3 and 4 segment and position of the LSN (hints),
 *                                     5 LSN of the first version 2 entry (if any); if incremental, 6 number of
 *                                     partitions, 7 whether a log start has ever moved, 8 whether the runs may list
 *                                     aborted transactions; with an archive, 9 to 11 the LSN, epoch and id of the last
 *                                     catalog entry
 * 2 epochs                16        Leader epoch (4), 1 if it is inexact or else 0 (4), and its first LSN (8), ascending
 * 3 partitions            56        Unordered
 * 4 producers             40        In the order of their partitions, then by producer id
 * 5 open transactions     24        By partition, then by first offset
 * 6 aborted transactions  40        By partition, then by last offset
 * 7 runs                  8         The id of each state run, newest first
 * 8 open transactions     40        Topic id (16), partition (4), producer epoch (2), 0 (2), producer id (8), first
 *                                     offset (8); a partition's rows are ordered by first offset
 * </pre>
 *
 * <p>Sections 5 and 6 are present only if either has rows, and release 0.1.0 skips them. The first unindexed segment
 * is the oldest segment that had no index file at checkpoint time. Recovery links the segments from that one on, from
 * their indexes or by scanning them.
 *
 * <pre>
 * Offset  Size  Partition field
 * 0       16    Topic id
 * 16      4     Partition
 * 20      4     Newest segment below the first unindexed one, or -1
 * 24      8     Log start offset
 * 32      8     Log end offset
 * 40      8     Size from log start to log end
 * 48      4     Number of producers
 * 52      4     Flags, 0
 * </pre>
 *
 * <pre>
 * Offset  Size  Producer field
 * 0       8     Producer id
 * 8       8     Last offset of the newest batch
 * 16      8     Timestamp
 * 24      4     Last sequence
 * 28      4     Last offset - base offset of that batch
 * 32      2     Producer epoch
 * 34      2     Flags, 0
 * 36      4     0
 * </pre>
 *
 * <pre>
 * Offset  Size  Open transaction field
 * 0       4     Row of the partition in section 3, from 0
 * 4       2     Producer epoch at the start of the transaction
 * 6       2     0
 * 8       8     Producer id
 * 16      8     First offset
 * </pre>
 *
 * <pre>
 * Offset  Size  Aborted transaction field
 * 0       4     Row of the partition in section 3, from 0
 * 4       4     0
 * 8       8     Producer id
 * 16      8     First offset
 * 24      8     Offset of the marker
 * 32      8     Lower bound on the first offset of all transactions that end later
 * </pre>
 */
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
    static final int KEYED_BYTES = 40;

    static final int EPOCH_BYTES = 16;

    static final int PARTITION_BYTES = 56;

    static final int PRODUCER_BYTES = 40;

    static final int OPEN_BYTES = 24;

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
            writer.row()
                    .putInt(epochs.epoch(i))
                    .putInt(i < epochs.inexact() ? 1 : 0)
                    .putLong(epochs.startLsn(i));
        }
    }

    static void writeIncremental(Path file, Checkpoint.Snapshot snapshot, List<Long> runs) throws IOException {
        PartitionTableSnapshot cached = snapshot.tables().cached();
        List<TransactionSnapshot.Open> open = snapshot.tables().transactions().open();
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
                ByteBuffer row = writer.row();
                row.putLong(cached.topicIdMsb(one.partitionRow())).putLong(cached.topicIdLsb(one.partitionRow()));
                writeOpen(row.putInt(cached.partition(one.partitionRow())), one);
            }
            writer.commit();
        }
    }

    /** Writes the fields that follow the partition in the row of an open transaction. */
    static void writeOpen(ByteBuffer row, TransactionSnapshot.Open open) {
        row.putShort(open.epoch())
                .putShort((short) 0)
                .putLong(open.producerId())
                .putLong(open.firstOffset());
    }
}
