package io.braid.protocol.records;

import java.nio.channels.FileChannel;

/**
 * A reference-counted file from which responses can be sent.
 *
 * <p>Thread-safe: the log retains it for a reader, and the event loop releases it once the bytes have been sent.
 */
public interface FileSource {
    FileChannel channel();

    /** Acquires a reference. The file stays readable until it is released. */
    void retain();

    /** Releases a reference. Releasing the last one may close the file. */
    void release();
}
