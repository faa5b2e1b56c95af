package io.braid.protocol.message;

import io.braid.protocol.HeapMeter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Readable;

/**
 * Reads the format of {@link ByteWriter}. The input is untrusted: a length or count that exceeds the remaining bytes
 * causes a {@link MalformedException} before any memory is allocated for it. Owned by one thread.
 */
public final class ByteReader {
    private static final int LIST_ELEMENT_BYTES = 24;

    private final byte[] bytes;
    private int position;
    private final int end;
    private HeapMeter meter = HeapMeter.NONE;
    private Readable payloads; // null unless the message has a section after its fields

    public ByteReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    public ByteReader(byte[] bytes, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        this.bytes = bytes;
        this.position = offset;
        this.end = offset + length;
    }

    /** Charges lists and strings to the meter before they are allocated. */
    ByteReader meteredBy(HeapMeter heap) {
        meter = heap;
        return this;
    }

    ByteReader followedBy(Readable rest) {
        payloads = rest;
        return this;
    }

    /** Charges the meter for the heap usage of a nested message that other code decodes. */
    public void charge(long heapBytes) {
        meter.charge(heapBytes);
    }

    public int remaining() {
        return end - position;
    }

    /** Throws unless all bytes have been read. */
    public void expectEnd() {
        if (position != end) {
            throw new MalformedException(remaining() + " unexpected trailing bytes");
        }
    }

    public byte readByte() {
        need(1);
        return bytes[position++];
    }

    public boolean readBoolean() {
        return readByte() != 0;
    }

    public long readVarlong() {
        long value = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            byte next = readByte();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedException("varint is longer than ten bytes");
    }

    public int readVarint() {
        long value = readVarlong();
        if (value >>> 32 != 0) {
            throw new MalformedException("number too large: " + value);
        }
        return (int) value;
    }

    public short readShort() {
        int value = readVarint();
        if (value >>> 15 != 0) {
            throw new MalformedException("number too large: " + value);
        }
        return (short) value;
    }

    public long readSigned() {
        long value = readVarlong();
        return value >>> 1 ^ -(value & 1);
    }

    /** Reads a {@linkplain #readSigned signed number} that must fit in an int. */
    public int readSignedInt() {
        long value = readSigned();
        if (value != (int) value) {
            throw new MalformedException("number too large: " + value);
        }
        return (int) value;
    }

    public short readInt16() {
        return (short) readFixed(Short.BYTES);
    }

    public int readInt32() {
        return (int) readFixed(Integer.BYTES);
    }

    public long readLong() {
        return readFixed(Long.BYTES);
    }

    private long readFixed(int count) {
        need(count);
        long value = 0;
        for (int i = 0; i < count; i++) {
            value = (value << 8) | (bytes[position++] & 0xFF);
        }
        return value;
    }

    public Uuid readUuid() {
        return new Uuid(readLong(), readLong());
    }

    public String readString() {
        int length = readLength();
        meter.charge(HeapMeter.STRING_BYTES + (long) length);
        String value = new String(bytes, position, length, StandardCharsets.UTF_8);
        position += length;
        return value;
    }

    public byte[] readBytes() {
        return readRaw(readVarint());
    }

    /** Reads bytes whose length is already known. */
    public byte[] readRaw(int length) {
        checkLength(length);
        byte[] value = new byte[length];
        System.arraycopy(bytes, position, value, 0, length);
        position += length;
        return value;
    }

    /** Reads a list. Each element must occupy at least one byte. */
    public <T> List<T> readList(Function<ByteReader, T> readElement) {
        int count = readLength();
        meter.charge((long) count * LIST_ELEMENT_BYTES);
        List<T> values = new ArrayList<>(Math.min(count, 1024));
        for (int i = 0; i < count; i++) {
            values.add(readElement.apply(this));
        }
        return values;
    }

    /** Reads an unmodifiable, sorted map. The last value of a repeated key applies. */
    public <K extends Comparable<K>, V> Map<K, V> readMap(
            Function<ByteReader, K> readKey, Function<ByteReader, V> readValue) {
        int count = readLength();
        meter.charge((long) count * LIST_ELEMENT_BYTES);
        Map<K, V> map = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            map.put(readKey.apply(this), readValue.apply(this));
        }
        return Collections.unmodifiableMap(map);
    }

    public <T> Optional<T> readOptional(Function<ByteReader, T> readValue) {
        return readBoolean() ? Optional.of(readValue.apply(this)) : Optional.empty();
    }

    /** Skips the tagged fields that newer versions may have added. */
    public void skipTaggedFields() {
        readTaggedFields(field -> {});
    }

    /** Passes the tagged field with tag 0, if present, to a reader, and skips the others. */
    public void readTaggedFields(Consumer<ByteReader> firstTag) {
        int count = readLength();
        for (int i = 0; i < count; i++) {
            int tag = readVarint();
            int length = readLength();
            if (tag == 0) {
                firstTag.accept(new ByteReader(bytes, position, length).meteredBy(meter));
            }
            position += length;
        }
    }

    /** Returns the value of the tagged field with tag 0, and skips the others. */
    public <T> Optional<T> readExtension(Function<ByteReader, T> readValue) {
        Deque<T> values = new ArrayDeque<>(1);
        readTaggedFields(field -> values.add(readValue.apply(field)));
        return Optional.ofNullable(values.peekLast());
    }

    /** Reads a size, and returns that many of the bytes that follow the message's fields, without copying them. */
    public ByteBuffer readPayload() {
        return payloads.readByteBuffer(readVarint());
    }

    private int readLength() {
        int length = readVarint();
        checkLength(length);
        return length;
    }

    private void checkLength(int length) {
        if (length < 0 || length > remaining()) {
            throw new MalformedException("length " + length + " exceeds the remaining " + remaining() + " bytes");
        }
    }

    private void need(int count) {
        if (remaining() < count) {
            throw new MalformedException("unexpected end of data");
        }
    }
}
