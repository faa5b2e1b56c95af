package io.braid.log.entry;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Iterates over the entries of an {@link EntryRun} in a buffer, skipping the document and metadata frames described in
 * {@link EntryScanner}. Validates only lengths. Owned by one thread.
 */
public final class RunWalk {
    public static final int FRAME_BYTES = 4;

    private static final int META = 0x4000_0000;
    private static final int NOT_COMPLETE = 0x8000_0000;
    private static final int LENGTH = 0x3fff_ffff;

    private ByteBuffer run;
    private int size;
    private long documentEnd;
    private int header;
    private int position;

    /**
     * Starts at the beginning of a run.
     *
     * @param bytes the run from index 0 to the limit, big-endian; it may be cut off anywhere
     */
    public void start(ByteBuffer bytes) {
        run = bytes;
        size = bytes.limit();
        documentEnd = 0;
        header = 0;
        position = 0;
    }

    /** Writes Chronicle's frame header for {@code length} bytes of entries. */
    public static void putFrame(ByteBuffer target, int at, int length) {
        target.putInt(at, Integer.reverseBytes(length));
    }

    /**
     * Advances to the next entry. Returns false if the buffer does not hold all of it, including padding.
     *
     * @throws CorruptRunException if the next bytes are neither an entry nor a frame
     */
    public boolean next() throws CorruptRunException {
        while (position >= documentEnd) {
            if (!enterFrame()) {
                return false;
            }
        }
        if (position + EntryHeader.SIZE > size) {
            return false;
        }
        long end = position + entryBytes();
        if (end > documentEnd) {
            throw new CorruptRunException("the entry at " + position + " extends past the end of its document");
        }
        if (end > size) {
            return false;
        }
        header = position;
        position = (int) end;
        return true;
    }

    private boolean enterFrame() throws CorruptRunException {
        if (position + FRAME_BYTES > size) {
            return false;
        }
        int frame = run.order(ByteOrder.LITTLE_ENDIAN).getInt(position);
        run.order(ByteOrder.BIG_ENDIAN);
        int length = frame & LENGTH;
        if (length == 0 || (frame & NOT_COMPLETE) != 0) {
            throw new CorruptRunException("no document at " + position);
        }
        long end = position + FRAME_BYTES + (long) length;
        if ((frame & META) == 0) {
            position += FRAME_BYTES;
            documentEnd = end;
            return true;
        }
        if (EntryHeader.align(end) > size) {
            return false;
        }
        position = (int) EntryHeader.align(end);
        return true;
    }

    private long entryBytes() throws CorruptRunException {
        if (!EntryHeader.plausible(run, position)) {
            throw new CorruptRunException("no entry at " + position);
        }
        return EntryHeader.align((long) EntryHeader.SIZE
                + EntryHeader.taggedLength(run, position)
                + EntryHeader.payloadLength(run, position));
    }

    /** Returns the position of the current entry's header. */
    public int header() {
        return header;
    }

    /** Returns the end of the current entry including padding, or 0 before the first entry. */
    public int position() {
        return position;
    }

    /** Returns the end of the current entry's document, which may be beyond the buffer. */
    public long documentEnd() {
        return documentEnd;
    }

    /** Returns whether the buffer holds the header of the next, incomplete entry. */
    public boolean hasNextHeader() {
        return position < documentEnd && position + EntryHeader.SIZE <= size;
    }

    /** Returns the buffer size needed for the next, incomplete entry, or an estimate if its header is missing. */
    public long bytesNeeded() {
        return hasNextHeader()
                ? EntryHeader.align((long) position
                        + EntryHeader.SIZE
                        + EntryHeader.taggedLength(run, position)
                        + EntryHeader.payloadLength(run, position))
                : 2L * size + EntryHeader.SIZE;
    }
}
