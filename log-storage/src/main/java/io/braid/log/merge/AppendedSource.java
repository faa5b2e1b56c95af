package io.braid.log.merge;

import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.rows.BinarySearch;
import io.braid.log.segment.FileMapping;
import io.braid.log.segment.Segment;
import io.braid.log.sorted.CorruptSegmentException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.LongArrayList;

/**
 * A merge input that is still in append order. One sequential scan verifies every entry, loads the file into the page
 * cache, and collects the LSNs and the non-batch entries. The caller must keep the file retained. Used by one thread at
 * a time; blocks.
 */
final class AppendedSource extends MergeSource {
    /** Batches up to this size are copied from the file's mapping. */
    private static final int MAPPED_BYTES = 4096;

    /** Each input of a merge holds a direct buffer of this size. */
    private static final int SCAN_BYTES = 128 << 10;

    private final ControlFilter filter;
    private final boolean skipsCorruption;
    private final EntryScanner scanner;
    private final List<ByteBuffer> controls = new ArrayList<>();
    /** The positions of the batches, ascending. */
    private final IntArrayList positions = new IntArrayList();

    private final LongArrayList lsns = new LongArrayList();
    private long nextLsn;
    private boolean scanned;

    AppendedSource(Segment segment, int logTag, ControlFilter filter, boolean skipsCorruption) throws IOException {
        super(segment);
        this.filter = filter;
        this.nextLsn = segment.firstLsn();
        this.scanner = new EntryScanner(segment.file().reader(), logTag, 0, SCAN_BYTES);
        this.skipsCorruption = skipsCorruption;
        if (skipsCorruption) {
            scanner.skipRecords(); // The merge verifies the live batches.
        }
    }

    @Override
    long prepare(long maxBytes) throws IOException {
        long from = scanner.endPosition();
        while (!scanned && scanner.endPosition() - from < maxBytes) {
            EntryScanner.Step next = scanner.next(skipsCorruption ? EntryScanner.ANY_LSN : nextLsn);
            if (next != EntryScanner.Step.ENTRY && scanner.endPosition() < segment.endPosition()) {
                segment.file().suspect();
            }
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
        nextLsn = EntryHeader.nextLsn(buffer, header);
        if (EntryHeader.isBatch(buffer, header)) {
            positions.addInt((int) scanner.payloadPosition());
            lsns.addLong(scanner.lsn());
        } else {
            controls.addAll(filter.survivors(buffer, header));
        }
    }

    @Override
    List<ByteBuffer> controls() {
        return controls;
    }

    @Override
    long lsn(int row, long position) throws IOException {
        int i = BinarySearch.first(0, positions.size(), at -> Integer.toUnsignedLong(positions.getInt(at)) >= position);
        if (i < positions.size() && Integer.toUnsignedLong(positions.getInt(i)) == position) {
            return lsns.getLong(i);
        }
        throw new CorruptSegmentException(segment.ordinal(), position, "the index does not point to an entry");
    }

    @Override
    void read(ByteBuffer target, long position) throws IOException {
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
