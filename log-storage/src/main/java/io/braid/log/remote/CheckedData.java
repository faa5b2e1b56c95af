package io.braid.log.remote;

import io.braid.log.disk.Checksums;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Detects a change of a segment's scratch file, which the object's checksums would otherwise certify. Used by one thread at a time. */
public final class CheckedData implements SegmentData {
    private final SegmentData data;
    private final long dataBytes;
    private final long expected;
    private long parity;

    /** @param expected the {@link Checksums#parity} of the bytes that were written to the file */
    public CheckedData(SegmentData data, long dataBytes, long expected) {
        this.data = data;
        this.dataBytes = dataBytes;
        this.expected = expected;
    }

    @Override
    public void read(FileChannel file, ByteBuffer target, long position) throws IOException {
        ByteBuffer range = target.slice();
        data.read(file, target, position);
        parity = (position == 0 ? 0 : parity) ^ Checksums.parity(range, position);
        if (position + range.remaining() == dataBytes && (parity ^ data.parityOfHoles()) != expected) {
            throw new IOException("a scratch file was corrupted before its upload; check the disk");
        }
    }
}
