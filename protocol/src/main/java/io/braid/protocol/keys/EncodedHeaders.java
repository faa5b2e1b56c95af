package io.braid.protocol.keys;

import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Iterates over the headers of a record as a batch encodes them, without copying them. Owned by one thread. */
public final class EncodedHeaders {
    private final ByteBuffer in;
    private int left;
    private ByteBuffer name;
    private ByteBuffer value;

    /** @param in starts with the count. Malformed bytes cause a RuntimeException */
    public EncodedHeaders(ByteBuffer in) {
        this.in = in;
        this.left = ByteUtils.readVarint(in);
    }

    /** Returns whether any header has a name and a value. */
    public static boolean contain(ByteBuffer encoded, byte[] name, byte[] value) {
        for (EncodedHeaders headers = new EncodedHeaders(encoded); headers.next(); ) {
            if (ByteBuffer.wrap(name).equals(headers.name())
                    && ByteBuffer.wrap(value).equals(headers.value())) {
                return true;
            }
        }
        return false;
    }

    /** Moves to the next header, and returns false after the last. */
    public boolean next() {
        if (left <= 0) {
            return false;
        }
        left--;
        name = field();
        value = field();
        return true;
    }

    private ByteBuffer field() {
        int length = ByteUtils.readVarint(in);
        if (length < 0) {
            return null;
        }
        ByteBuffer field = in.slice(in.position(), length);
        in.position(in.position() + length);
        return field;
    }

    public ByteBuffer name() {
        return name;
    }

    /** Returns null if the header has no value. */
    public ByteBuffer value() {
        return value;
    }
}
