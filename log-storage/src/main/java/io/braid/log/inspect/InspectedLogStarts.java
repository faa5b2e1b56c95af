package io.braid.log.inspect;

import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentStore;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.index.SegmentInfo;
import io.braid.log.recovery.ControlReplay;
import io.braid.log.recovery.SortedReplay;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import io.braid.log.state.StateBudget;
import io.braid.log.table.Checkpoint;
import io.braid.log.table.LogTables;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableSnapshot;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The partitions of a log and their log start offsets, derived from its checkpoint and the later entries. Read-only;
 * used by one thread; blocks.
 */
final class InspectedLogStarts {
    private final TableSnapshot partitions;
    private PartitionState last;

    private PartitionKey lastKey;

    private InspectedLogStarts(TableSnapshot partitions) {
        this.partitions = partitions;
    }

    static InspectedLogStarts read(
            SegmentStore store, List<SegmentPath> segments, Optional<Checkpoint> checkpoint, int logTag)
            throws IOException {
        LogTables tables = checkpoint.map(Checkpoint::tables).orElseGet(() -> new LogTables(new StateBudget(0), 1));
        long fromLsn = checkpoint.map(read -> read.at().lsn()).orElse(0L);
        int fromSegment = checkpoint.map(read -> read.at().segment()).orElse(0);
        for (SegmentPath segment : segments) {
            if (!segment.is(SegmentPath.REWRITTEN)) {
                if (segment.ordinal() >= fromSegment) {
                    replay(store, segment, fromLsn, logTag, tables);
                }
            } else if (checkpoint.isEmpty()) {
                SegmentInfo info = new SegmentInfo(
                        segment.ordinal(), segment.ordinal(), segment.firstLsn(), segment.firstLsn(), 0, 0);
                Segment sorted = Segment.sealed(info, SegmentFile.sealed(store, segment.path()));
                SortedReplay.replay(sorted, tables, logTag, (from, to, file, position, reason) -> {});
            }
        }
        return new InspectedLogStarts(tables.snapshot());
    }

    private static void replay(SegmentStore store, SegmentPath segment, long fromLsn, int logTag, LogTables tables)
            throws IOException {
        try (RangeReader reader = store.open(segment.path())) {
            EntryScanner scanner = new EntryScanner(reader, logTag);
            while (scanner.nextValid()) {
                ByteBuffer buffer = scanner.buffer();
                int at = scanner.header();
                if (EntryHeader.lsn(buffer, at) < fromLsn) {
                    continue;
                }
                long msb = EntryHeader.topicIdMsb(buffer, at);
                long lsb = EntryHeader.topicIdLsb(buffer, at);
                int partition = EntryHeader.partition(buffer, at);
                if (EntryHeader.isBatch(buffer, at)) {
                    int row = tables.partitions.findOrAdd(msb, lsb, partition);
                    long next = BatchHeader.lastOffset(buffer, scanner.payload()) + 1;
                    tables.partitions.setNextOffset(row, Math.max(next, tables.partitions.nextOffset(row)));
                } else {
                    ControlReplay.apply(tables, buffer, at);
                }
            }
        }
    }

    /** Returns a partition's state, or null if its topic is deleted. Repeating the last lookup is cheap. */
    PartitionState of(PartitionKey key) {
        if (last == null || !key.equals(lastKey)) {
            try {
                last = partitions.find(key.idMsb(), key.idLsb(), key.partition());
                lastKey = key;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return last;
    }

    boolean isLive(PartitionKey key, long lastOffset) {
        PartitionState state = of(key);
        return state != null && lastOffset >= state.logStartOffset();
    }
}
