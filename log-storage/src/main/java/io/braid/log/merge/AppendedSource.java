package io.braid.log.merge;

import io.braid.log.disk.RangeReader;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.index.SegmentIndex;
import io.braid.log.index.SegmentInfo;
import io.braid.log.segment.BatchFilter;
import io.braid.log.segment.FileMapping;
import io.braid.log.segment.Segment;
import io.braid.log.sorted.CorruptSegmentException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A merge input that is still in append order. One sequential scan verifies every entry, loads the file into the page
 * cache, and collects the LSNs and the non-batch entries. The caller must keep the file retained. Used by one thread at
 * a time; blocks.
 */
final class AppendedSource implements MergeSource {
    /** Batches up to this size are copied from the file's mapping. */
    private static final int MAPPED_BYTES = 4096;

    /** Each input of a merge holds a direct buffer of this size. */
    private static final int SCAN_BYTES = 128 << 10;

    private final Segment segment;
    private final ControlFilter filter;
    private final boolean skipsCorruption;
    private final EntryScanner scanner;
    private final List<ByteBuffer> controls = new ArrayList<>();
    /** The positions of the batches, ascending. */
    private int[] positions = new int[1024];

    private long[] lsns = new long[1024];
    private int batches;
    private boolean scanned;

    AppendedSource(Segment segment, int logTag, ControlFilter filter, boolean skipsCorruption) throws IOException {
        this.segment = segment;
        this.filter = filter;
        this.scanner = new EntryScanner(segment.file().reader(), logTag, 0, SCAN_BYTES);
        this.skipsCorruption = skipsCorruption;
        if (skipsCorruption) {
            scanner.skipRecords(); // The merge verifies the live batches.
        }
    }

    @Override
    public SegmentInfo info() {
        return segment.info();
    }

    @Override
    public SegmentIndex index() throws IOException {
        return segment.index();
    }

    @Override
    public BatchFilter erasure() {
        return segment.filter();
    }

    @Override
    public long prepare(long maxBytes) throws IOException {
        long from = scanner.endPosition();
        while (!scanned && scanner.endPosition() - from < maxBytes) {
            EntryScanner.Step next = scanner.next(EntryScanner.ANY_LSN);
            if (next == EntryScanner.Step.ENTRY
                    || (skipsCorruption
                            && scanner.endPosition() < segment.endPosition()
                            && scanner.search(EntryScanner.ANY_LSN))) {
                take();
            } else if (!skipsCorruption && scanner.endPosition() < segment.endPosition()) {
                throw new CorruptSegmentException(segment.ordinal(), scanner.position(), "no valid entry");
            } else {
                scanned = true;
            }
        }
        return scanner.endPosition() - from;
    }

    private void take() throws IOException {
        ByteBuffer buffer = scanner.buffer();
        int header = scanner.header();
        if (EntryHeader.isBatch(buffer, header)) {
            if (batches == lsns.length) {
                positions = Arrays.copyOf(positions, 2 * batches);
                lsns = Arrays.copyOf(lsns, 2 * batches);
            }
            positions[batches] = (int) (scanner.payloadPosition());
            lsns[batches] = EntryHeader.lsn(buffer, header);
            batches++;
        } else {
            controls.addAll(filter.survivors(buffer, header));
        }
    }

    @Override
    public List<ByteBuffer> controls() {
        return controls;
    }

    @Override
    public long lsn(int row, long position) throws IOException {
        int low = 0;
        int high = batches - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long found = Integer.toUnsignedLong(positions[middle]);
            if (found == position) {
                return lsns[middle];
            }
            if (found < position) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        throw new CorruptSegmentException(segment.ordinal(), position, "the index does not point to an entry");
    }

    @Override
    public RangeReader reader() throws IOException {
        return segment.file().reader();
    }

    @Override
    public void read(ByteBuffer target, long position) throws IOException {
        // The batches of a partition are scattered, and a system call would cost more than copying a small one.
        FileMapping mapping =
                target.remaining() <= MAPPED_BYTES ? segment.file().mapping() : null;
        if (mapping != null && mapping.covers(position, target.remaining())) {
            mapping.copy(position, target, target.position(), target.remaining());
            target.position(target.limit());
        } else {
            segment.file().readFully(target, position);
        }
    }
}
