package io.braid.broker.view;

/** Writes numbers as {@link VarintReader} reads them. Stateless. */
final class RecordNumbers {
    /** The most bytes that a number takes. */
    static final int MAX_BYTES = 10;

    private RecordNumbers() {}

    /** Writes a number, for which there must be room; returns where it ends. */
    static int write(long number, byte[] bytes, int at) {
        long left = (number << 1) ^ (number >> 63);
        int to = at;
        while ((left & ~0x7fL) != 0) {
            bytes[to++] = (byte) (left | 0x80);
            left >>>= 7;
        }
        bytes[to++] = (byte) left;
        return to;
    }

    /** How many bytes a number takes. */
    static int size(long number) {
        long left = (number << 1) ^ (number >> 63);
        return (70 - Long.numberOfLeadingZeros(left | 1)) / 7;
    }
}
