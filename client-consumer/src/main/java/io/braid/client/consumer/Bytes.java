package io.braid.client.consumer;

import java.nio.ByteBuffer;

/** Copies bytes out of buffers. Stateless. */
final class Bytes {
    private Bytes() {}

    /** Copies the bytes between position and limit. */
    static byte[] copy(ByteBuffer data) {
        byte[] bytes = new byte[data.remaining()];
        data.get(data.position(), bytes);
        return bytes;
    }
}
