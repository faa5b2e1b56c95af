package io.braid.broker.produce.codec;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Decompresses the data of one codec. Used by one thread at a time. */
interface Decoder {
    /**
     * Decompresses all of {@code in} to {@code out}, and advances the position of {@code out}. Both buffers are direct and
     * start at position 0. Malformed data may also cause any runtime exception.
     *
     * @return false if the data is malformed, has an unusual layout, or does not fit
     */
    boolean decode(ByteBuffer in, ByteBuffer out) throws IOException;
}
