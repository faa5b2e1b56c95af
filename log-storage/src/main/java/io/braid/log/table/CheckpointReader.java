package io.braid.log.table;

import io.braid.log.disk.SegmentStore;
import io.braid.log.remote.ObjectName;
import io.braid.log.rows.Attributes;
import io.braid.log.rows.RowCursor;
import io.braid.log.rows.RowFile;
import io.braid.log.rows.Section;
import io.braid.log.state.RunStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Loads one checkpoint, and throws an IOException with a reason for any inconsistency. Owned by one thread; blocks. */
final class CheckpointReader {
    private final RowFile file;
    private final RowCursor cursor = new RowCursor();
    private final RowCursor nested = new RowCursor();
    private final LogTables tables;
    private final PartitionTable partitions;
    private final ProducerTable producers;
    private final TransactionTable transactions;
    private final EpochTable epochs;
    private final Checkpoint.Spill spill;

    /** Whether {@link #spill} is running. Its failure does not make the checkpoint corrupt. */
    private boolean spilling;

    private CheckpointReader(RowFile file, LogTables tables, Checkpoint.Spill spill) {
        this.file = file;
        this.tables = tables;
        this.partitions = tables.partitions;
        this.producers = tables.producers;
        this.transactions = tables.transactions;
        this.epochs = tables.epochs;
        this.spill = spill;
    }

    static RowFile open(Path path) throws IOException {
        return RowFile.open(SegmentStore.LOCAL, path, CheckpointFormat.MAGIC, CheckpointFormat.KNOWN, IOException::new);
    }

    /** See {@link Checkpoint#read}. Closes the tables unless it returns them. */
    static Checkpoint.Loaded read(Path path, RunStore store, LogTables tables, Checkpoint.Spill spill)
            throws IOException {
        CheckpointReader reader = null;
        try (RowFile file = open(path)) {
            reader = new CheckpointReader(file, tables, spill);
            return new Checkpoint.Loaded(Optional.of(reader.read(store)), Optional.empty());
        } catch (IOException | UncheckedIOException e) {
            tables.close();
            if (reader != null && reader.spilling) {
                throw e;
            }
            boolean missing = e instanceof NoSuchFileException;
            return new Checkpoint.Loaded(
                    Optional.empty(),
                    missing && reader == null
                            ? Optional.empty()
                            : Optional.of(e.getMessage() + (missing ? " is missing" : "")));
        }
    }

    static List<Long> runs(RowFile file) throws IOException {
        Optional<Section> section = file.section(CheckpointFormat.RUNS, CheckpointFormat.RUN_BYTES);
        List<Long> ids = new ArrayList<>();
        RowCursor cursor = new RowCursor();
        for (int row = 0; row < section.map(Section::rows).orElse(0L); row++) {
            cursor.seek(file, section.get(), row);
            ids.add(cursor.getLong(0));
        }
        return ids;
    }

    private Checkpoint read(RunStore store) throws IOException {
        Checkpoint.Position at = readPosition();
        readEpochs();
        if (file.section(CheckpointFormat.RUNS, CheckpointFormat.RUN_BYTES).isPresent()) {
            tables.open(store, runs(file), at.firstUnindexedSegment());
            readIncremental();
        } else {
            readPartitions(at.firstUnindexedSegment());
            readTransactions();
        }
        readMarks(Attributes.read(file));
        return new Checkpoint(at, tables);
    }

    private void readMarks(Attributes tags) {
        tables.countedFrom(tags.get(CheckpointFormat.TAG_COUNTED_FROM, LogTables.NEVER));
        long catalogLsn = tags.get(CheckpointFormat.TAG_CATALOG_LSN, -1);
        if (catalogLsn >= 0) {
            ObjectName name = new ObjectName(
                    (int) tags.get(CheckpointFormat.TAG_CATALOG_EPOCH, 0),
                    tags.get(CheckpointFormat.TAG_CATALOG_ID, 0));
            tables.archive.onCatalog(catalogLsn, name, Long.MAX_VALUE);
        }
    }

    private void readIncremental() throws IOException {
        Attributes tags = Attributes.read(file);
        partitions.size((int) tags.get(CheckpointFormat.TAG_PARTITIONS, 0));
        partitions.startsMoved(tags.get(CheckpointFormat.TAG_STARTS_MOVED, 1) != 0);
        if (tags.get(CheckpointFormat.TAG_MAY_HAVE_ABORTS, 1) != 0) {
            transactions.onAbortsStored();
        }
        Section open = file.requiredSection(CheckpointFormat.OPEN_BY_KEY, CheckpointFormat.KEYED_BYTES);
        for (int i = 0; i < open.rows(); i++) {
            cursor.seek(file, open, i);
            transactions.addOpen(
                    partitionAt(cursor),
                    cursor.getLong(CheckpointFormat.KEYED_PRODUCER_ID),
                    cursor.getShort(CheckpointFormat.KEYED_EPOCH),
                    cursor.getLong(CheckpointFormat.KEYED_FIRST_OFFSET));
        }
    }

    private Checkpoint.Position readPosition() throws IOException {
        Attributes tags = Attributes.read(file);
        Checkpoint.Position at = new Checkpoint.Position(
                tags.get(CheckpointFormat.TAG_LSN, -1),
                (int) tags.get(CheckpointFormat.TAG_FIRST_UNINDEXED_SEGMENT, -1),
                (int) tags.get(CheckpointFormat.TAG_SEGMENT, -1),
                tags.get(CheckpointFormat.TAG_POSITION, -1));
        if (at.lsn() < 0 || at.firstUnindexedSegment() < 0) {
            throw file.corrupt("has no valid LSN");
        }
        return at;
    }

    private void readEpochs() throws IOException {
        Section section = file.requiredSection(CheckpointFormat.EPOCHS, CheckpointFormat.EPOCH_BYTES);
        for (int row = 0; row < section.rows(); row++) {
            cursor.seek(file, section, row);
            int epoch = cursor.getInt(CheckpointFormat.EPOCH);
            long startLsn = cursor.getLong(CheckpointFormat.EPOCH_START_LSN);
            if (epoch <= epochs.latestEpoch() || startLsn < 0 || startLsn < epochs.latestStartLsn()) {
                throw file.corrupt("has leader epochs out of order");
            }
            epochs.start(epoch, startLsn);
        }
    }

    private void readPartitions(int firstUnindexedSegment) throws IOException {
        Section section = file.requiredSection(CheckpointFormat.PARTITIONS, CheckpointFormat.PARTITION_BYTES);
        Section ofProducers = file.requiredSection(CheckpointFormat.PRODUCERS, CheckpointFormat.PRODUCER_BYTES);
        long producersRead = 0;
        for (int i = 0; i < section.rows(); i++) {
            spilling = true;
            spill.run(tables);
            spilling = false;
            cursor.seek(file, section, i);
            int row = readPartition(firstUnindexedSegment);
            int count = cursor.getInt(CheckpointFormat.PRODUCER_COUNT);
            if (count < 0 || producersRead + count > ofProducers.rows()) {
                throw file.corrupt("has an invalid number of producers");
            }
            for (int end = (int) producersRead + count; producersRead < end; producersRead++) {
                nested.seek(file, ofProducers, producersRead);
                readProducer(row);
            }
        }
        if (producersRead != ofProducers.rows()) {
            throw file.corrupt("has an invalid number of producers");
        }
    }

    private void readTransactions() throws IOException {
        Optional<Section> open = file.section(CheckpointFormat.OPEN_TRANSACTIONS, CheckpointFormat.OPEN_BYTES);
        for (int i = 0; i < open.map(Section::rows).orElse(0L); i++) {
            cursor.seek(file, open.get(), i);
            transactions.addOpen(
                    partitionOfTransaction(),
                    cursor.getLong(CheckpointFormat.OPEN_PRODUCER_ID),
                    cursor.getShort(CheckpointFormat.OPEN_EPOCH),
                    cursor.getLong(CheckpointFormat.OPEN_FIRST_OFFSET));
        }
        Optional<Section> aborted = file.section(CheckpointFormat.ABORTED_TRANSACTIONS, CheckpointFormat.ABORTED_BYTES);
        for (int i = 0; i < aborted.map(Section::rows).orElse(0L); i++) {
            cursor.seek(file, aborted.get(), i);
            int row = partitionOfTransaction();
            partitions.onChanged(row);
            transactions.addAborted(
                    row,
                    cursor.getLong(CheckpointFormat.ABORTED_PRODUCER_ID),
                    cursor.getLong(CheckpointFormat.ABORTED_FIRST_OFFSET),
                    cursor.getLong(CheckpointFormat.ABORTED_LAST_OFFSET),
                    cursor.getLong(CheckpointFormat.ABORTED_STABLE_OFFSET));
        }
    }

    private int partitionOfTransaction() throws IOException {
        Section section = file.requiredSection(CheckpointFormat.PARTITIONS, CheckpointFormat.PARTITION_BYTES);
        nested.seek(file, section, cursor.getInt(CheckpointFormat.PARTITION_INDEX));
        return partitionAt(nested);
    }

    /** Returns the table row of the partition whose key starts a row of the file. */
    private int partitionAt(RowCursor at) throws IOException {
        int row = partitions.find(
                at.getLong(CheckpointFormat.ID_MSB),
                at.getLong(CheckpointFormat.ID_LSB),
                at.getInt(CheckpointFormat.PARTITION));
        if (row < 0) {
            throw file.corrupt("has a transaction in an unknown partition");
        }
        return row;
    }

    private int readPartition(int firstUnindexedSegment) throws IOException {
        int partition = cursor.getInt(CheckpointFormat.PARTITION);
        int newestSegment = cursor.getInt(CheckpointFormat.NEWEST_SEGMENT);
        long idMsb = cursor.getLong(CheckpointFormat.ID_MSB);
        long idLsb = cursor.getLong(CheckpointFormat.ID_LSB);
        if (partition < 0
                || newestSegment < -1
                || newestSegment >= firstUnindexedSegment
                || partitions.find(idMsb, idLsb, partition) >= 0) {
            throw file.corrupt("has an invalid partition");
        }
        int row = partitions.findOrAdd(idMsb, idLsb, partition);
        partitions.setNewest(row, newestSegment, -1);
        partitions.setLogStartOffset(row, cursor.getLong(CheckpointFormat.LOG_START));
        partitions.setNextOffset(row, cursor.getLong(CheckpointFormat.NEXT_OFFSET));
        partitions.addBytes(row, cursor.getLong(CheckpointFormat.SIZE_BYTES));
        return row;
    }

    private void readProducer(int partitionRow) {
        producers.put(
                partitionRow,
                nested.getLong(CheckpointFormat.PRODUCER_ID),
                nested.getShort(CheckpointFormat.PRODUCER_EPOCH),
                nested.getInt(CheckpointFormat.LAST_SEQUENCE),
                nested.getLong(CheckpointFormat.LAST_OFFSET),
                nested.getInt(CheckpointFormat.LAST_OFFSET_DELTA),
                nested.getLong(CheckpointFormat.TIMESTAMP));
    }
}
