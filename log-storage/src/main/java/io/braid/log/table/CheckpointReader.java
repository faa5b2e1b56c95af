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
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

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
        return open(SegmentStore.LOCAL, path, IOException::new);
    }

    static RowFile open(SegmentStore store, Path path, Function<String, IOException> corrupt) throws IOException {
        return RowFile.open(store, path, CheckpointFormat.MAGIC, CheckpointFormat.KNOWN, corrupt);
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
        List<Long> ids = new ArrayList<>();
        file.forEachRow(CheckpointFormat.RUNS, CheckpointFormat.RUN_BYTES, row -> ids.add(row.getLong()));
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
        file.forEachRow(open, row -> readOpen(partitionAt(row), row));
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
        file.forEachRow(section, row -> {
            int epoch = row.getInt();
            boolean inexact = row.getInt() != 0;
            long startLsn = row.getLong();
            if (epoch <= epochs.latestEpoch() || startLsn < 0 || startLsn < epochs.latestStartLsn()) {
                throw file.corrupt("has leader epochs out of order");
            }
            epochs.start(epoch, startLsn);
            if (inexact) {
                epochs.markInexact(startLsn, startLsn);
            }
        });
    }

    private void readPartitions(int firstUnindexedSegment) throws IOException {
        Section section = file.requiredSection(CheckpointFormat.PARTITIONS, CheckpointFormat.PARTITION_BYTES);
        Section ofProducers = file.requiredSection(CheckpointFormat.PRODUCERS, CheckpointFormat.PRODUCER_BYTES);
        long producersRead = 0;
        for (int i = 0; i < section.rows(); i++) {
            spilling = true;
            spill.run(tables);
            spilling = false;
            ByteBuffer in = cursor.row(file, section, i);
            int row = readPartition(in, firstUnindexedSegment);
            int count = in.getInt();
            if (count < 0 || producersRead + count > ofProducers.rows()) {
                throw file.corrupt("has an invalid number of producers");
            }
            for (int end = (int) producersRead + count; producersRead < end; producersRead++) {
                readProducer(row, nested.row(file, ofProducers, producersRead));
            }
        }
        if (producersRead != ofProducers.rows()) {
            throw file.corrupt("has an invalid number of producers");
        }
    }

    private void readTransactions() throws IOException {
        file.forEachRow(
                CheckpointFormat.OPEN_TRANSACTIONS,
                CheckpointFormat.OPEN_BYTES,
                in -> readOpen(partitionOfTransaction(in), in));
        file.forEachRow(CheckpointFormat.ABORTED_TRANSACTIONS, CheckpointFormat.ABORTED_BYTES, in -> {
            int row = partitionOfTransaction(in);
            in.getInt(); // reserved
            partitions.onChanged(row);
            transactions.addAborted(row, in.getLong(), in.getLong(), in.getLong(), in.getLong());
        });
    }

    private void readOpen(int partitionRow, ByteBuffer in) {
        short epoch = in.getShort();
        in.getShort(); // reserved
        transactions.addOpen(partitionRow, in.getLong(), epoch, in.getLong());
    }

    private int partitionOfTransaction(ByteBuffer in) throws IOException {
        Section section = file.requiredSection(CheckpointFormat.PARTITIONS, CheckpointFormat.PARTITION_BYTES);
        return partitionAt(nested.row(file, section, in.getInt()));
    }

    /** Returns the table row of the partition whose key starts a row of the file. */
    private int partitionAt(ByteBuffer in) throws IOException {
        int row = partitions.find(in.getLong(), in.getLong(), in.getInt());
        if (row < 0) {
            throw file.corrupt("has a transaction in an unknown partition");
        }
        return row;
    }

    private int readPartition(ByteBuffer in, int firstUnindexedSegment) throws IOException {
        long idMsb = in.getLong();
        long idLsb = in.getLong();
        int partition = in.getInt();
        int newestSegment = in.getInt();
        if (partition < 0
                || newestSegment < -1
                || newestSegment >= firstUnindexedSegment
                || partitions.find(idMsb, idLsb, partition) >= 0) {
            throw file.corrupt("has an invalid partition");
        }
        int row = partitions.findOrAdd(idMsb, idLsb, partition);
        partitions.setNewest(row, newestSegment, -1);
        partitions.setLogStartOffset(row, in.getLong());
        partitions.setNextOffset(row, in.getLong());
        partitions.addBytes(row, in.getLong());
        return row;
    }

    private void readProducer(int partitionRow, ByteBuffer in) {
        long producerId = in.getLong();
        long lastOffset = in.getLong();
        long timestampMs = in.getLong();
        int lastSequence = in.getInt();
        int lastOffsetDelta = in.getInt();
        producers.put(partitionRow, producerId, in.getShort(), lastSequence, lastOffset, lastOffsetDelta, timestampMs);
    }
}
