package io.braid.log.merge;

import io.braid.log.disk.ReadAhead;
import io.braid.log.entry.EntryHeader;
import io.braid.log.index.SegmentIndex;
import io.braid.log.rows.RowCursor;
import io.braid.log.segment.Segment;
import io.braid.log.sorted.CorruptSegmentException;
import io.braid.log.sorted.SortedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A merge input that is already sorted. The caller must keep the file retained. Used by one thread at a time; blocks.
 */
final class SortedSource extends MergeSource {
    private final int logTag;
    private final ControlFilter filter;
    private final List<ByteBuffer> controls = new ArrayList<>();
    private final ReadAhead ahead = new ReadAhead();
    private long[] lsns;

    SortedSource(Segment segment, int logTag, ControlFilter filter) {
        super(segment);
        this.logTag = logTag;
        this.filter = filter;
    }

    @Override
    long prepare(long maxBytes) throws IOException {
        if (lsns != null) {
            return 0;
        }
        if (segment.isIncomplete()) {
            throw new CorruptSegmentException(segment.ordinal(), 0, "the index omits lost batches");
        }
        try (SortedFile file =
                SortedFile.open(segment.file().store(), segment.file().path(), logTag)) {
            lsns = segment.isArchived()
                    ? indexedLsns(segment.index())
                    : file.lsns(segment.ordinal(), segment.index().batches());
            CRC32C crc = new CRC32C();
            for (ByteBuffer control : file.controls()) {
                if (EntryHeader.isIntactControl(control, 0, crc)) {
                    controls.addAll(filter.survivors(control, 0));
                } else if (!segment.isArchived()) {
                    throw new CorruptSegmentException(
                            segment.ordinal(), 0, "a non-batch entry has a checksum mismatch");
                }
            }
        }
        return (long) EntryHeader.SIZE * controls.size() + (long) Long.BYTES * lsns.length + 1;
    }

    /** Reads the LSNs from the local index, because the section tables are spread over the entire object. */
    static long[] indexedLsns(SegmentIndex index) throws IOException {
        long[] found = new long[index.batches()];
        RowCursor cursor = new RowCursor();
        index.forEach(entry -> {
            index.forEachBatch(cursor, entry, (row, batch) -> found[row] = batch.lsn());
            return true;
        });
        return found;
    }

    @Override
    List<ByteBuffer> controls() {
        return controls;
    }

    @Override
    long lsn(int row, long position) {
        return lsns[row];
    }

    @Override
    void read(ByteBuffer target, long position) throws IOException {
        if (!ahead.read(segment.file().reader(), target, position)) {
            throw new CorruptSegmentException(segment.ordinal(), position, "the file ends within a batch");
        }
    }
}
