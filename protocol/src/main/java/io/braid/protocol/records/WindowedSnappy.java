package io.braid.protocol.records;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Decodes snappy data while it holds only the output that a later copy can refer to, which is 64 KiB for most encoders. The native
 * library is faster, but holds an entire block. Used by one thread.
 *
 * <p>A block is its decompressed length as a varint, followed by elements: literals, and copies of earlier output.
 */
final class WindowedSnappy extends InputStream {
    private static final int FIRST_LONG_LITERAL = 60;

    private final ByteBuffer data;
    private final boolean framed;
    private final byte[] window;
    private int windowAt;

    // The current block: its end in the data, its declared length, and the output of its elements so far.
    private int blockEnd;
    private long blockLength;
    private long blockOutput;

    // The current element: its remaining output, and how far back it copies from, or 0 for a literal.
    private long left;
    private long distance;

    /**
     * @param records data that {@link CodecMemory#of} has accepted; left unchanged
     * @param windowBytes the result of {@link #windowBytes}
     */
    WindowedSnappy(ByteBuffer records, int windowBytes) {
        data = records.slice();
        framed = CodecMemory.isFramedSnappy(data);
        blockEnd = framed ? CodecMemory.SNAPPY_HEADER_BYTES : 0;
        data.position(blockEnd);
        window = new byte[windowBytes];
    }

    /** Validates the data, and returns the longest distance of a copy, which is at least 1. */
    static long windowBytes(ByteBuffer records) throws IOException {
        WindowedSnappy elements = new WindowedSnappy(records, 0);
        long bytes = 1;
        while (elements.nextElement()) {
            bytes = Math.max(bytes, elements.distance);
            if (elements.distance == 0) {
                elements.data.position(elements.data.position() + (int) elements.left);
            }
        }
        return bytes;
    }

    @Override
    public int read() throws IOException {
        return left > 0 || nextElement() ? nextByte() & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int at, int length) throws IOException {
        Objects.checkFromIndexSize(at, length, into.length);
        int count = 0;
        while (count < length && (left > 0 || nextElement())) {
            into[at + count++] = nextByte();
        }
        return count == 0 && length > 0 ? -1 : count;
    }

    private byte nextByte() {
        int from = windowAt - (int) distance;
        byte next = distance == 0 ? data.get() : window[from < 0 ? from + window.length : from];
        window[windowAt] = next;
        windowAt = windowAt + 1 == window.length ? 0 : windowAt + 1;
        left--;
        return next;
    }

    /** Returns false at the end of the data. */
    private boolean nextElement() throws IOException {
        while (data.position() == blockEnd) {
            require(blockOutput == blockLength);
            if (!data.hasRemaining()) {
                return false;
            }
            startBlock();
        }
        int tag = (int) littleEndian(1);
        int kind = tag & 3;
        int size = tag >> 2;
        if (kind == 0) {
            left = 1 + (size < FIRST_LONG_LITERAL ? size : littleEndian(size - FIRST_LONG_LITERAL + 1));
            distance = 0;
            require(left <= blockEnd - data.position());
        } else {
            left = kind == 1 ? 4 + (size & 7) : 1 + size;
            distance = kind == 1 ? ((long) (size >> 3) << 8) | littleEndian(1) : littleEndian(kind == 2 ? 2 : 4);
            require(distance > 0 && distance <= blockOutput);
        }
        blockOutput += left;
        return true;
    }

    private void startBlock() throws IOException {
        int bytes = framed ? data.getInt() : data.remaining();
        blockEnd = data.position() + bytes;
        blockOutput = 0;
        blockLength = 0;
        long part = 0x80;
        for (int shift = 0; part >= 0x80; shift += 7) {
            part = littleEndian(1);
            blockLength |= (part & 0x7f) << shift;
        }
    }

    private long littleEndian(int bytes) throws IOException {
        require(bytes <= blockEnd - data.position());
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value |= (data.get() & 0xffL) << (8 * i);
        }
        return value;
    }

    private void require(boolean valid) throws IOException {
        if (!valid) {
            throw new IOException("the snappy data is malformed before byte " + data.position());
        }
    }
}
