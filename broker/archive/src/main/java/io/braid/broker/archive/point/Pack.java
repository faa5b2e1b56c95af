package io.braid.broker.archive.point;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * A zstd stream in the objects {@code KEY.0}, {@code KEY.1} and so on. Most packs have one part. Parts bound the memory
 * and the size of a request, and each is verified before it is decompressed.
 */
public record Pack(List<Part> parts) {
    static final int PART_BYTES = 8 << 20;
    private static final int LEVEL = 1;

    /** The size and CRC32C of one object. */
    public record Part(int size, int crc) {}

    /** Writes the uncompressed content. */
    interface Source {
        void writeTo(DataOutputStream out) throws IOException;
    }

    static Pack upload(ObjectStore store, String key, Source source) throws IOException {
        PartOutput output = new PartOutput(store, key);
        try (DataOutputStream out = new DataOutputStream(new ZstdOutputStreamNoFinalizer(output, LEVEL))) {
            source.writeTo(out);
        } catch (LinkageError e) {
            throw zstdMissing(e);
        }
        output.putPart();
        return new Pack(List.copyOf(output.parts));
    }

    /** Returns the uncompressed content. */
    DataInputStream open(ObjectStore store, String key) throws IOException {
        try {
            return new DataInputStream(
                    new ZstdInputStreamNoFinalizer(new ChunkedInput(parts.size(), index -> part(store, key, index))));
        } catch (LinkageError e) {
            throw zstdMissing(e);
        }
    }

    /** Converts the error, which would stop the node. */
    private static IOException zstdMissing(LinkageError cause) {
        return new IOException("cannot load the zstd library: " + cause, cause);
    }

    /** Downloads and verifies a part. */
    byte[] part(ObjectStore store, String key, int index) throws StoreException {
        Part part = parts.get(index);
        byte[] bytes = store.get(key + "." + index, part.size());
        if (bytes.length != part.size() || crc(bytes, bytes.length) != part.crc()) {
            throw corrupt(key + "." + index);
        }
        return bytes;
    }

    /** Returns whether a listing has all parts with their sizes. */
    boolean isListed(String key, Map<String, Long> sizes) {
        return IntStream.range(0, parts.size())
                .allMatch(i ->
                        sizes.getOrDefault(key + "." + i, -1L) == parts.get(i).size());
    }

    long storedBytes() {
        return parts.stream().mapToLong(Part::size).sum();
    }

    void write(ByteWriter out) {
        out.writeList(parts, (to, part) -> {
            to.writeVarint(part.size());
            to.writeInt32(part.crc());
        });
    }

    static Pack read(ByteReader in) {
        return new Pack(in.readList(from -> new Part(from.readVarint(), from.readInt32())));
    }

    static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    static StoreException corrupt(String key) {
        return new StoreException(
                StoreException.Kind.DAMAGED, "object " + key + " is corrupt: its checksum does not match");
    }

    private static final class PartOutput extends OutputStream {
        private final ObjectStore store;
        private final String key;
        private final ByteArrayOutputStream buffer = new ByteArrayOutputStream(1 << 16);
        private final List<Part> parts = new ArrayList<>();

        PartOutput(ObjectStore store, String key) {
            this.store = store;
            this.key = key;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (buffer.size() + length > PART_BYTES) {
                putPart();
            }
            buffer.write(bytes, offset, length);
        }

        void putPart() throws StoreException {
            byte[] bytes = buffer.toByteArray();
            buffer.reset();
            store.put(key + "." + parts.size(), ObjectStore.Content.of(bytes));
            parts.add(new Part(bytes.length, crc(bytes, bytes.length)));
        }
    }
}
