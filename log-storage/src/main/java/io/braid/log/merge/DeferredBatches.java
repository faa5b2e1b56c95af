package io.braid.log.merge;

import io.braid.log.disk.Checksums;
import io.braid.log.disk.RangeReader;
import io.braid.log.index.BatchLocation;
import io.braid.log.remote.SegmentData;
import io.braid.log.sorted.SortedWriter;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The large batches of an object, which stay in the leader's segments until the upload reads and verifies them. The
 * object's scratch file has holes in their place. Used by one thread at a time; blocks.
 */
final class DeferredBatches implements SegmentData {
    /** Copying a smaller batch is cheaper than the additional system calls. */
    static final int MIN_BYTES = 8 << 10;

    private record Hole(long start, RangeReader source, BatchLocation batch, int crc) {
        long end() {
            return start + batch.sizeBytes();
        }
    }

    private final List<Hole> holes = new ArrayList<>();
    private final CRC32C crc = new CRC32C();
    private int next;
    private long parity;

    /** Adds a batch to the writer without copying it. Its segment must stay retained during the upload. */
    void add(SortedWriter writer, SourceBatch batch) throws IOException {
        ByteBuffer header = batch.header();
        holes.add(
                new Hole(writer.addHole(batch.lsn(), header), batch.reader(), batch.at(), BatchHeader.crc(header, 0)));
    }

    @Override
    public void read(FileChannel file, ByteBuffer target, long position) throws IOException {
        if (position == 0) {
            next = 0;
            parity = 0;
            crc.reset();
        }
        for (long at = position; target.hasRemaining(); ) {
            long start = next < holes.size() ? holes.get(next).start() : Long.MAX_VALUE;
            long end = at < start ? start : holes.get(next).end();
            ByteBuffer piece = target.slice(target.position(), (int) Math.min(target.remaining(), end - at));
            if (at < start) {
                FILE.read(file, piece, at);
            } else {
                readBatch(holes.get(next), piece, (int) (at - start));
                parity ^= Checksums.parity(piece.rewind(), at);
            }
            at += piece.limit();
            target.position(target.position() + piece.limit());
        }
    }

    @Override
    public long parityOfHoles() {
        return parity;
    }

    private void readBatch(Hole hole, ByteBuffer piece, int offset) throws IOException {
        BatchLocation batch = hole.batch();
        boolean intact = hole.source().read(piece, batch.position() + offset);
        crc.update(piece.position(Math.min(piece.limit(), Math.max(0, BatchHeader.CRC_COVERED_FROM - offset))));
        if (offset + piece.limit() == batch.sizeBytes()) {
            intact &= (int) crc.getValue() == hole.crc();
            crc.reset();
            next++;
        }
        if (!intact) {
            throw SourceBatch.corrupt(batch);
        }
    }
}
