package io.braid.log.keys;

import java.util.Arrays;

/**
 * The data of an entry whose name lacks the record's key, because it has a header or the term of a long key. It leads to the key's
 * entries, and lets an erasure recognize the entry. It is the byte 1 and the key, the byte 0 for a record without a key, or empty
 * if the key is too long. Stateless.
 */
final class KeyReference {
    private KeyReference() {}

    /** @param keyBytes negative for a record without a key */
    static void write(byte[] key, int keyBytes, int maxBytes, Bytes out) {
        if (keyBytes < 0) {
            out.put(0);
        } else if (keyBytes <= maxBytes) {
            out.put(1).put(key, 0, keyBytes);
        }
    }

    /** Returns null if the record has no key, or the key is unknown. */
    static byte[] key(byte[] bytes, int at, int length) {
        return length == 0 || bytes[at] == 0 ? null : Arrays.copyOfRange(bytes, at + 1, at + length);
    }
}
