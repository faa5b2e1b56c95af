package io.braid.log.keys;

import java.util.Arrays;

/**
 * The data of a header's entry, which leads to the record's copy and lets an erasure recognize the entry. It is the byte 1 and
 * the record's key, the byte 0 for a record without a key, or empty for a key that is stored as a hash. Stateless.
 */
final class KeyReference {
    private KeyReference() {}

    /** @param keyBytes negative for a record without a key */
    static void write(byte[] key, int keyBytes, Bytes out) {
        if (keyBytes < 0) {
            out.put(0);
        } else if (keyBytes <= Names.MAX_KEY_BYTES) {
            out.put(1).put(key, 0, keyBytes);
        }
    }

    /** Returns null if the record has no key, or the key is unknown. */
    static byte[] key(byte[] bytes, int at, int length) {
        return length == 0 || bytes[at] == 0 ? null : Arrays.copyOfRange(bytes, at + 1, at + length);
    }
}
