package io.braid.perf.wire;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A connection that sends and receives complete frames in order. Owned by one thread; blocks. */
interface Frames extends Closeable {

    /** Sends a frame, including its length prefix. The buffer may be reused on return. */
    void send(ByteBuffer frame) throws IOException;

    /** Waits for the next frame and returns it without its length prefix. The buffer is valid until the next call. */
    ByteBuffer receive() throws IOException;
}
