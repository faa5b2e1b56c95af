package io.braid.broker.http.record.format;

import java.nio.ByteBuffer;

/**
 * Searches for a byte string in linear time (Knuth-Morris-Pratt), so that a long search string cannot occupy an HTTP
 * thread for minutes. Immutable.
 */
public final class ByteSearch {
    private final byte[] wanted;
    /** For each number of matched bytes, the number that still match after a mismatch. */
    private final int[] fallback;

    public ByteSearch(byte[] wanted) {
        this.wanted = wanted;
        this.fallback = new int[wanted.length + 1];
        for (int i = 1; i < wanted.length; i++) {
            fallback[i + 1] = advance(fallback[i], wanted[i]);
        }
    }

    public boolean occursIn(ByteBuffer bytes) {
        int matched = 0;
        for (int i = bytes.position(); i < bytes.limit() && matched < wanted.length; i++) {
            matched = advance(matched, bytes.get(i));
        }
        return matched == wanted.length;
    }

    private int advance(int before, byte next) {
        int matched = before;
        while (matched > 0 && wanted[matched] != next) {
            matched = fallback[matched];
        }
        return wanted[matched] == next ? matched + 1 : 0;
    }
}
