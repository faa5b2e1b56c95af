package io.braid.log.merge;

import io.braid.log.disk.RangeReader;
import io.braid.log.index.SegmentIndex;
import io.braid.log.index.SegmentInfo;
import io.braid.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** A merge input that reads only the requested batches of an archived segment, whose other blocks may be lost. Blocks. */
final class DamagedSource implements MergeSource {
    private final Segment segment;
    private final long[] lsns;

    DamagedSource(Segment segment) throws IOException {
        this.segment = segment;
        this.lsns = SortedSource.indexedLsns(segment.index());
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
    public long prepare(long maxBytes) {
        return 0;
    }

    @Override
    public List<ByteBuffer> controls() {
        return List.of();
    }

    @Override
    public long lsn(int row, long position) {
        return lsns[row];
    }

    @Override
    public RangeReader reader() throws IOException {
        return segment.file().reader();
    }

    @Override
    public void read(ByteBuffer target, long position) throws IOException {
        segment.file().readFully(target, position);
    }
}
