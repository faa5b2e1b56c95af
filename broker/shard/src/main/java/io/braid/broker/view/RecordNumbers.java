package io.braid.broker.view;

/** Writes varints in the format that {@link VarintReader} reads. Stateless. */
public final class RecordNumbers {
    /** The maximum size of a varint. */
    public static final int MAX_BYTES = 10;

    private RecordNumbers() {}

    /** Writes a number, which must fit in the array, and returns the position after it. */
    public static int write(long number, byte[] bytes, int at) {
        long left = (number << 1) ^ (number >> 63);
        int to = at;
        while ((left & ~0x7fL) != 0) {
            bytes[to++] = (byte) (left | 0x80);
            left >>>= 7;
        }
        bytes[to++] = (byte) left;
        return to;
    }

    /** Returns the encoded size of a number. */
    static int size(long number) {
        long left = (number << 1) ^ (number >> 63);
        return (70 - Long.numberOfLeadingZeros(left | 1)) / 7;
    }
}
