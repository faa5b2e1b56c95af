package io.braid.broker.view;

/** Reads the record format's zigzag varints, in groups of 7 bits, least significant first. Used by one thread. */
final class VarintReader {
    private final byte[] bytes;
    private int position;

    VarintReader(byte[] bytes, int position) {
        this.bytes = bytes;
        this.position = position;
    }

    int position() {
        return position;
    }

    void position(int next) {
        position = next;
    }

    int readInt() {
        return (int) readLong();
    }

    long readLong() {
        long value = 0;
        int shift = 0;
        byte next;
        do {
            next = bytes[position++];
            value |= (long) (next & 0x7f) << shift;
            shift += 7;
        } while (next < 0);
        return (value >>> 1) ^ -(value & 1);
    }

    /** Skips a length-prefixed field. A negative length means that there are no bytes. */
    void skipBytes() {
        int length = readInt();
        position += Math.max(0, length);
    }
}
