package io.braid.protocol.keys;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Maps keys to the <em>terms</em> by which indexes and listings sort them. A short key is its own term. The term of a long key
 * is its first {@link #HEAD_BYTES} bytes and the start of its SHA-256 hash, so it is the same on all brokers, and fits into a URL. Stateless.
 */
public final class KeyTerms {
    public static final int HEAD_BYTES = KeyApis.MAX_PREFIX_BYTES;
    public static final int MAX_BYTES = HEAD_BYTES + 16;

    private KeyTerms() {}

    /** Returns whether a key differs from its term, given the length of either. */
    public static boolean isLong(int bytes) {
        return bytes > HEAD_BYTES;
    }

    public static byte[] of(byte[] key) {
        return isLong(key.length) ? of(key, newDigest().digest(key)) : key;
    }

    /** Returns the term of a long key, given its start and the result of {@link #newDigest} for all of it. */
    public static byte[] of(byte[] head, byte[] digest) {
        byte[] term = Arrays.copyOf(head, MAX_BYTES);
        System.arraycopy(digest, 0, term, HEAD_BYTES, MAX_BYTES - HEAD_BYTES);
        return term;
    }

    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Returns the lowest term that follows a key. */
    public static byte[] after(byte[] key) {
        byte[] term = of(key);
        return Arrays.copyOf(term, term.length + 1);
    }
}
