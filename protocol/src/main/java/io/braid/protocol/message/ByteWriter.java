package io.braid.protocol.message;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.Uuid;

/** Writes the primitive types of Braid's messages and metadata formats to a growing array. Owned by one thread. */
public final class ByteWriter {
    private byte[] bytes;
    private int size;

    /** The values of {@link #writeSharedBytes}, or null if there are none. */
    private List<Shared> shared;

    private int sharedBytes;

    /** Bytes that belong before an index of {@link #bytes}. */
    private record Shared(int at, ByteBuffer value) {}

    public ByteWriter() {
        this(256);
    }

    public ByteWriter(int capacity) {
        bytes = new byte[capacity];
    }

    public int size() {
        return size + sharedBytes;
    }

    /** Returns a copy of the bytes written. */
    public byte[] toByteArray() {
        if (shared == null) {
            return Arrays.copyOf(bytes, size);
        }
        ByteBuffer all = ByteBuffer.allocate(size());
        int from = 0;
        for (Shared next : shared) {
            all.put(bytes, from, next.at() - from).put(next.value().duplicate());
            from = next.at();
        }
        return all.put(bytes, from, size - from).array();
    }

    public void clear() {
        size = 0;
        shared = null;
        sharedBytes = 0;
    }

    public void writeByte(int value) {
        ensure(1);
        bytes[size++] = (byte) value;
    }

    public void writeBoolean(boolean value) {
        writeByte(value ? 1 : 0);
    }

    /** Writes seven bits per byte, least significant first. A negative number takes ten bytes. */
    public void writeVarlong(long value) {
        ensure(10);
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            bytes[size++] = (byte) ((rest & 0x7F) | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
    }

    /** Like {@link #writeVarlong}, but a negative number takes five bytes. */
    public void writeVarint(int value) {
        writeVarlong(value & 0xFFFFFFFFL);
    }

    /** Writes a zigzag-encoded varlong, which is compact for small negative numbers such as -1. */
    public void writeSigned(long value) {
        writeVarlong(value << 1 ^ value >> 63);
    }

    /** Writes two bytes, big-endian. */
    public void writeInt16(short value) {
        writeFixed(value, Short.BYTES);
    }

    /** Writes four bytes, big-endian. */
    public void writeInt32(int value) {
        writeFixed(value, Integer.BYTES);
    }

    /** Writes eight bytes, big-endian. */
    public void writeLong(long value) {
        writeFixed(value, Long.BYTES);
    }

    private void writeFixed(long value, int count) {
        ensure(count);
        for (int shift = 8 * (count - 1); shift >= 0; shift -= 8) {
            bytes[size++] = (byte) (value >>> shift);
        }
    }

    public void writeUuid(Uuid id) {
        writeLong(id.getMostSignificantBits());
        writeLong(id.getLeastSignificantBits());
    }

    /** Writes the length in bytes, followed by the UTF-8 encoding. */
    public void writeString(String value) {
        writeBytes(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes the length, followed by the bytes. */
    public void writeBytes(byte[] value) {
        writeVarint(value.length);
        writeRaw(value);
    }

    /** Like {@link #writeBytes}, but only {@link #toByteArray} copies the value, so it must not change until then. */
    public void writeSharedBytes(ByteBuffer value) {
        writeVarint(value.remaining());
        if (value.hasRemaining()) {
            shared = shared == null ? new ArrayList<>() : shared;
            shared.add(new Shared(size, value));
            sharedBytes = Math.addExact(sharedBytes, value.remaining());
        }
    }

    /** Writes the bytes without a length. */
    public void writeRaw(byte[] value) {
        ensure(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
    }

    /** Writes the count, followed by the elements. */
    public <T> void writeList(List<T> values, BiConsumer<ByteWriter, T> writeElement) {
        writeVarint(values.size());
        for (T value : values) {
            writeElement.accept(this, value);
        }
    }

    /** Writes the count, followed by each key and its value. */
    public <K, V> void writeMap(
            Map<K, V> map, BiConsumer<ByteWriter, K> writeKey, BiConsumer<ByteWriter, V> writeValue) {
        writeVarint(map.size());
        for (Map.Entry<K, V> entry : map.entrySet()) {
            writeKey.accept(this, entry.getKey());
            writeValue.accept(this, entry.getValue());
        }
    }

    /** Writes whether the value is present, followed by the value if it is. */
    public <T> void writeOptional(Optional<T> value, BiConsumer<ByteWriter, T> writeValue) {
        writeBoolean(value.isPresent());
        if (value.isPresent()) {
            writeValue.accept(this, value.get());
        }
    }

    /**
     * Writes an empty list of tagged fields. Newer versions can put skippable fields here: a count, then the tag,
     * length and bytes of each.
     */
    public void writeNoTaggedFields() {
        writeVarint(0);
    }

    /** Writes a list of tagged fields that has these bytes under tag 0, or an empty list if there are none. */
    public void writeExtension(ByteWriter field) {
        if (field.size() == 0) {
            writeNoTaggedFields();
        } else {
            writeVarint(1); // one tagged field
            writeVarint(0); // its tag
            writeBytes(field.toByteArray());
        }
    }

    /** Writes a list of tagged fields that has the value under tag 0, if it is present. */
    public <T> void writeExtension(Optional<T> value, BiConsumer<ByteWriter, T> writeValue) {
        ByteWriter field = new ByteWriter(Long.BYTES);
        value.ifPresent(present -> writeValue.accept(field, present));
        writeExtension(field);
    }

    private void ensure(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, Math.addExact(size, more)));
        }
    }
}
