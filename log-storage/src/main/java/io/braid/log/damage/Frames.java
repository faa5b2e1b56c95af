package io.braid.log.damage;

import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentStore;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.entry.RunWalk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * Restores the {@linkplain EntryScanner frames} of a sealed segment, which follow from the positions of its entries. Adjacent entries
 * share a document, and all other bytes are metadata. Stateless; blocks.
 */
final class Frames {
    private static final int BYTES = RunWalk.FRAME_BYTES;
    private static final int META = 0x4000_0000;

    private Frames() {}

    /** Returns whether frames can fill the space between two entries. A metadata frame cannot be empty. */
    static boolean canSpan(long bytes) {
        return bytes >= 0 && bytes != 2 * BYTES;
    }

    /** Durably rewrites the wrong frames of a file without holes. */
    static void restore(SegmentStore store, Path path, int logTag) throws IOException {
        Map<Long, ByteBuffer> frames = new TreeMap<>();
        try (RangeReader reader = store.open(path)) {
            EntryScanner scanner = EntryScanner.onHeap(reader, logTag, 0);
            long end = 0;
            for (boolean more = scanner.search(EntryScanner.ANY_LSN); more; ) {
                long frame = scanner.entryPosition() - BYTES;
                if (!isMetadata(reader, end, frame)) {
                    frames.put(end, encode(META | (int) (frame - end - BYTES)));
                }
                do {
                    end = scanner.endPosition();
                    more = scanner.search(EntryScanner.ANY_LSN);
                } while (more && scanner.entryPosition() == end);
                int length = (int) (end - frame - BYTES);
                if (read(reader, frame) != length) {
                    frames.put(frame, encode(length));
                }
            }
        }
        DurableFiles.overwrite(path, frames);
    }

    /** Returns padded entries as one document each. */
    static ByteBuffer around(ByteBuffer entries) {
        ByteBuffer framed = ByteBuffer.allocate(entries.limit() + entries.limit() / EntryHeader.SIZE * BYTES);
        for (int at = 0, length; at < entries.limit(); at += length) {
            length = EntryHeader.paddedLength(entries, at);
            framed.put(encode(length)).put(entries.slice(at, length));
        }
        return framed.flip();
    }

    private static boolean isMetadata(RangeReader reader, long from, long to) throws IOException {
        long at = from;
        while (at < to) {
            int length = read(reader, at) ^ META;
            if (length <= 0 || length >= META) {
                return false;
            }
            at += BYTES + ((length + BYTES - 1) & -BYTES);
        }
        return at == to;
    }

    private static int read(RangeReader reader, long at) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        reader.read(frame, at);
        return frame.getInt(0);
    }

    private static ByteBuffer encode(int frame) {
        return ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN).putInt(0, frame);
    }
}
