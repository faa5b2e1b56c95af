package io.braid.broker.config;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** The keys of wills among retained MQTT messages: a byte that no name has and that sorts last, the will's id, and its name. Stateless. */
public final class WillKeys {
    private static final byte MARK = (byte) 0xFF;
    private static final int NAME_AT = 1 + Long.BYTES;

    private WillKeys() {}

    public static byte[] prefix() {
        return new byte[] {MARK};
    }

    public static byte[] of(long id, byte[] name) {
        return ByteBuffer.allocate(NAME_AT + name.length)
                .put(MARK)
                .putLong(id)
                .put(name)
                .array();
    }

    /** Accepts null. */
    public static boolean isWill(byte[] key) {
        return key != null && key.length > NAME_AT && key[0] == MARK;
    }

    public static long idOf(byte[] key) {
        return ByteBuffer.wrap(key).getLong(1);
    }

    /** Returns any other key unchanged. */
    public static byte[] nameOf(byte[] key) {
        return isWill(key) ? Arrays.copyOfRange(key, NAME_AT, key.length) : key;
    }
}
