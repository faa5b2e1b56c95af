package io.braid.log.merge;

import io.braid.log.segment.Segment;
import io.braid.log.sorted.CorruptSegmentException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** A sealed segment that is an input of a merge. Used by one thread at a time; blocks. */
abstract class MergeSource {
    final Segment segment;

    MergeSource(Segment segment) {
        this.segment = segment;
    }

    /**
     * Continues the reads that are needed before the first batch can be copied.
     *
     * @param maxBytes the read limit, which may be exceeded by one entry
     * @return the number of bytes read, or 0 when preparation is complete
     * @throws CorruptSegmentException if an entry is corrupt
     */
    abstract long prepare(long maxBytes) throws IOException;

    /**
     * Returns the 64-byte headers of the non-batch entries to keep, in LSN order. Valid after {@link #prepare} has
     * completed.
     */
    abstract List<ByteBuffer> controls() throws IOException;

    /**
     * Returns the LSN of a batch's entry. Valid after {@link #prepare} has completed.
     *
     * @param row the batch's row in the index
     * @param position the batch's position in the file
     */
    abstract long lsn(int row, long position) throws IOException;

    /** Fills {@code target} from the segment's file. */
    void read(ByteBuffer target, long position) throws IOException {
        segment.file().readFully(target, position);
    }
}
