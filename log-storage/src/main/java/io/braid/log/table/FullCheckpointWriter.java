package io.braid.log.table;

import io.braid.log.rows.Attributes;
import io.braid.log.rows.RowFileWriter;
import io.braid.log.rows.Section;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;

/** Writes one full checkpoint, with a pass over all partitions per section. Owned by one thread; blocks. */
final class FullCheckpointWriter {
    private final Checkpoint.Snapshot snapshot;
    private final TableSnapshot tables;
    private final TableReader reader;
    private final IntUnaryOperator newestBelow;

    /** The file row of each cached partition that has an open transaction. */
    private final Map<Integer, Integer> fileRows = new HashMap<>();

    private int partitions;
    private long producers;
    private long aborted;

    FullCheckpointWriter(Checkpoint.Snapshot snapshot, TableReader reader, IntUnaryOperator newestBelow) {
        this.snapshot = snapshot;
        this.tables = snapshot.tables();
        this.reader = reader;
        this.newestBelow = newestBelow;
    }

    long write(Path file) throws IOException {
        reader.forEach(this::count);
        Attributes attributes = new Attributes(CheckpointFormat.tags(snapshot));
        List<Section> sections = new ArrayList<>(List.of(
                attributes.section(),
                CheckpointFormat.epochs(snapshot),
                Section.of(CheckpointFormat.PARTITIONS, CheckpointFormat.PARTITION_BYTES, partitions),
                Section.of(CheckpointFormat.PRODUCERS, CheckpointFormat.PRODUCER_BYTES, producers)));
        int open = tables.transactions().open().size();
        if (open > 0 || aborted > 0) {
            sections.add(Section.of(CheckpointFormat.OPEN_TRANSACTIONS, CheckpointFormat.OPEN_BYTES, open));
            sections.add(Section.of(CheckpointFormat.ABORTED_TRANSACTIONS, CheckpointFormat.ABORTED_BYTES, aborted));
        }
        try (RowFileWriter writer =
                new RowFileWriter(file, CheckpointFormat.MAGIC, snapshot.at().lsn(), sections)) {
            attributes.write(writer);
            CheckpointFormat.writeEpochs(writer, snapshot);
            reader.forEach(state -> writePartition(writer, state));
            if (producers > 0) {
                reader.forEach(state -> writeProducers(writer, state));
            }
            writeOpen(writer);
            writeAborted(writer);
            return writer.commit();
        }
    }

    private boolean count(PartitionState state) throws IOException {
        if (state.firstOpenOffset() != state.nextOffset()) {
            fileRows.put(cachedRow(state), partitions);
        }
        partitions++;
        producers += producersOf(state);
        aborted += state.aborted().size();
        return true;
    }

    private int cachedRow(PartitionState state) {
        return tables.cached().find(state.idMsb(), state.idLsb(), state.partition());
    }

    private int producersOf(PartitionState state) throws IOException {
        int[] count = {0};
        reader.forEachProducer(state.idMsb(), state.idLsb(), state.partition(), producer -> count[0]++);
        return count[0];
    }

    private boolean writePartition(RowFileWriter writer, PartitionState state) throws IOException {
        boolean indexed = state.newestSegment() < snapshot.at().firstUnindexedSegment();
        writer.row()
                .putLong(state.idMsb())
                .putLong(state.idLsb())
                .putInt(state.partition())
                .putInt(indexed ? state.newestSegment() : newestBelow.applyAsInt(cachedRow(state)))
                .putLong(state.logStartOffset())
                .putLong(state.nextOffset())
                .putLong(state.sizeBytes())
                .putInt(producersOf(state));
        return true;
    }

    private boolean writeProducers(RowFileWriter writer, PartitionState state) throws IOException {
        reader.forEachProducer(state.idMsb(), state.idLsb(), state.partition(), producer -> writer.row()
                .putLong(producer.producerId())
                .putLong(producer.lastOffset())
                .putLong(producer.timestampMs())
                .putInt(producer.lastSequence())
                .putInt(producer.lastOffsetDelta())
                .putShort(producer.epoch()));
        return true;
    }

    private void writeOpen(RowFileWriter writer) throws IOException {
        List<TransactionSnapshot.Open> open =
                new ArrayList<>(tables.transactions().open());
        open.sort(Comparator.comparing(one -> fileRows.get(one.partitionRow())));
        for (TransactionSnapshot.Open one : open) {
            CheckpointFormat.writeOpen(writer.row().putInt(fileRows.get(one.partitionRow())), one);
        }
    }

    private void writeAborted(RowFileWriter writer) throws IOException {
        if (aborted == 0) {
            return;
        }
        int[] fileRow = {0};
        reader.forEach(state -> {
            AbortedRanges ranges = state.aborted();
            for (int i = 0; i < ranges.size(); i++) {
                writer.row()
                        .putInt(fileRow[0])
                        .putInt(0)
                        .putLong(ranges.producerId(i))
                        .putLong(ranges.firstOffset(i))
                        .putLong(ranges.lastOffset(i))
                        .putLong(ranges.stableOffset(i));
            }
            fileRow[0]++;
            return true;
        });
    }
}
