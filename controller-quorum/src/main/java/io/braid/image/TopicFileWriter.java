package io.braid.image;

import io.braid.image.collection.TopicHashes;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/**
 * Writes a {@link TopicFile} sequentially. The hashes wait in a scratch file, and each index is built one window at a time, so
 * the writer needs at most 8 MiB of heap plus about half a byte per topic. Owned by one thread.
 */
final class TopicFileWriter {
    static final int WINDOW_SLOTS = 1 << 20;
    private static final int CHUNK_ROWS = 16_384;
    private static final int BUFFER_BYTES = 16 * TopicFile.PAGE_BYTES;

    private final WritableByteChannel out;
    private final SeekableByteChannel scratch;
    private final int windowSlots;
    /** Has room for one more row after {@link #BUFFER_BYTES}. */
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES + TopicFile.PAGE_BYTES);

    private final ByteBuffer nameHashes = ByteBuffer.allocate(CHUNK_ROWS * Integer.BYTES);
    private final ByteBuffer idHashes = ByteBuffer.allocate(CHUNK_ROWS * Integer.BYTES);
    private final LongStream.Builder directory = LongStream.builder();
    private final IntStream.Builder checksums = IntStream.builder();
    private final byte[] lastName = new byte[TopicHashes.MAX_NAME_LENGTH];
    /** The checksum of each column of each chunk in the scratch file. */
    private final List<Integer> spilled = new ArrayList<>();

    private int lastLength;
    private int written;
    private int rows;
    private int partitions;

    TopicFileWriter(WritableByteChannel out, SeekableByteChannel scratch, int windowSlots) {
        this.out = out;
        this.scratch = scratch;
        this.windowSlots = windowSlots;
    }

    /** Appends the cursor's topic, whose name must sort after all earlier ones. */
    void append(TopicCursor topic, int shapeIndex) throws IOException {
        int shared = 0;
        if (rows % TopicFile.BLOCK_ROWS == 0) {
            addDirectoryEntry();
        } else {
            shared = Arrays.mismatch(lastName, 0, lastLength, topic.name, 0, topic.nameLength);
        }
        lastLength = topic.nameLength;
        System.arraycopy(topic.name, 0, lastName, 0, lastLength);
        buffer.putLong(topic.idMsb).putLong(topic.idLsb).putInt(shapeIndex);
        buffer.put((byte) shared).put((byte) lastLength).put(lastName, shared, lastLength - shared);
        drainIfFull();
        partitions = Math.addExact(partitions, topic.shape.partitionCount());
        nameHashes.putInt(TopicHashes.ofName(lastName, lastLength));
        idHashes.putInt(TopicHashes.ofId(topic.idMsb, topic.idLsb));
        if (++rows % CHUNK_ROWS == 0) {
            spillHashes();
        }
    }

    void finish() throws IOException {
        spillHashes();
        addDirectoryEntry();
        buffer.put(new byte[-position() & (Long.BYTES - 1)]);
        int directoryAt = position();
        for (PrimitiveIterator.OfLong entries = directory.build().iterator(); entries.hasNext(); ) {
            putLong(entries.nextLong());
        }
        int nameIndexAt = writeIndex(0);
        int idIndexAt = writeIndex(1);
        drain(buffer.position());

        int[] sums = checksums.build().toArray();
        ByteBuffer tail = ByteBuffer.allocate(sums.length * Integer.BYTES + TopicFile.FOOTER_BYTES);
        Arrays.stream(sums).forEach(tail::putInt);
        int footerAt = tail.position();
        tail.putInt(TopicFile.MAGIC).putInt(TopicFile.FORMAT_VERSION).putInt(rows);
        tail.putInt(directoryAt).putInt(nameIndexAt).putInt(idIndexAt).putInt(written);
        tail.putInt(checksum(tail, footerAt, tail.position()));
        writeFully(out, tail.flip());
    }

    /** Writes the index of one of the two columns in each chunk of the scratch file, and returns its position. */
    private int writeIndex(int column) throws IOException {
        int start = position();
        int slots = TopicFile.indexSlots(rows);
        long[] window = new long[Math.min(windowSlots, slots)];
        List<Long> overflow = List.of();
        for (int base = 0; base < slots; base += window.length) {
            int size = Math.min(window.length, slots - base);
            Arrays.fill(window, 0);
            List<Long> carried = overflow;
            overflow = new ArrayList<>();
            for (long entry : carried) {
                insert(entry, window, 0, size, overflow);
            }
            for (int first = 0; first < rows; first += CHUNK_ROWS) {
                int count = Math.min(CHUNK_ROWS, rows - first);
                ByteBuffer hashes = readHashes(first, count, column);
                for (int i = 0; i < count; i++) {
                    int hash = hashes.getInt(i * Integer.BYTES);
                    int home = TopicFile.homeSlot(hash, slots) - base;
                    if (Integer.compareUnsigned(home, size) < 0) {
                        insert((long) hash << Integer.SIZE | (first + i + 1), window, home, size, overflow);
                    }
                }
            }
            for (int slot = 0; slot < size; slot++) {
                putLong(window[slot]);
            }
        }
        for (long entry : overflow) {
            putLong(entry);
        }
        putLong(0);
        return start;
    }

    private static void insert(long entry, long[] window, int home, int size, List<Long> overflow) {
        for (int slot = home; slot < size; slot++) {
            if (window[slot] == 0) {
                window[slot] = entry;
                return;
            }
        }
        overflow.add(entry);
    }

    private void spillHashes() throws IOException {
        for (ByteBuffer hashes : List.of(nameHashes, idHashes)) {
            spilled.add(checksum(hashes, 0, hashes.position()));
            writeFully(scratch, hashes.flip());
            hashes.clear();
        }
    }

    private ByteBuffer readHashes(int firstRow, int count, int column) throws IOException {
        ByteBuffer hashes = nameHashes.clear().limit(count * Integer.BYTES);
        scratch.position((2L * firstRow + (long) column * count) * Integer.BYTES);
        while (hashes.hasRemaining()) {
            if (scratch.read(hashes) < 0) {
                throw new EOFException("the scratch file of a topic file is truncated");
            }
        }
        if (checksum(hashes, 0, hashes.limit()) != spilled.get(2 * (firstRow / CHUNK_ROWS) + column)) {
            throw new IOException("the scratch file of a topic file is corrupt");
        }
        return hashes;
    }

    private void addDirectoryEntry() {
        directory.add((long) position() << Integer.SIZE | partitions);
    }

    private int position() {
        return Math.addExact(written, buffer.position());
    }

    private void putLong(long value) throws IOException {
        buffer.putLong(value);
        drainIfFull();
    }

    private void drainIfFull() throws IOException {
        if (buffer.position() >= BUFFER_BYTES) {
            drain(BUFFER_BYTES);
        }
    }

    private void drain(int bytes) throws IOException {
        for (int at = 0; at < bytes; at += TopicFile.PAGE_BYTES) {
            checksums.add(checksum(buffer, at, Math.min(bytes, at + TopicFile.PAGE_BYTES)));
        }
        writeFully(out, buffer.slice(0, bytes));
        buffer.flip().position(bytes).compact();
        written = Math.addExact(written, bytes);
    }

    private static int checksum(ByteBuffer bytes, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(from, to - from));
        return (int) crc.getValue();
    }

    private static void writeFully(WritableByteChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }
}
