package io.braid.log.remote;

import io.braid.log.disk.LocalFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** The sections of a sorted segment that is being uploaded. Its file may have holes, whose bytes are stored elsewhere. */
public interface SegmentData {
    /** The data of a file without holes. */
    SegmentData FILE = (file, target, position) -> {
        if (!LocalFile.read(file, target, position)) {
            throw new EOFException("the segment ends within the range at position " + position);
        }
    };

    /** Fills {@code target}. Each call starts at position 0, or where the previous call ended. */
    void read(FileChannel file, ByteBuffer target, long position) throws IOException;

    /** Returns the {@link io.braid.log.disk.Checksums#parity} of the holes that were read since position 0. */
    default long parityOfHoles() {
        return 0;
    }
}
