package io.braid.log.merge;

import io.braid.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** A merge input that reads only the requested batches of an archived segment, whose other blocks may be lost. Blocks. */
final class DamagedSource extends MergeSource {
    private final long[] lsns;

    DamagedSource(Segment segment) throws IOException {
        super(segment);
        this.lsns = SortedSource.indexedLsns(segment.index());
    }

    @Override
    long prepare(long maxBytes) {
        return 0;
    }

    @Override
    List<ByteBuffer> controls() {
        return List.of();
    }

    @Override
    long lsn(int row, long position) {
        return lsns[row];
    }
}
