package io.braid.protocol.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;

/**
 * Splits the bytes that a connection receives into frames. Owned by the connection's event loop.
 *
 * <p>The reader chooses the buffer for each socket read. While the length of the next frame is unknown, it reads a
 * small chunk, and passes on any complete frames directly from it. A larger frame gets a dedicated buffer of exactly
 * its size plus four bytes for the next frame's length, which the socket fills without another copy.
 *
 * <p>A declared length is untrusted, so memory is allocated in proportion to the data that the peer has actually sent.
 * The trusted size is twice the size of the connection's largest completed frame, clamped between
 * {@link #INITIAL_TRUST_BYTES} and {@link #MAX_TRUST_BYTES}. A frame up to that size gets its entire buffer
 * immediately. The buffer of a larger frame starts at the trusted size and doubles as it fills. If it grows beyond
 * {@link #MAX_TRUST_BYTES}, or the in-flight limit is reached, the frame waits until there is memory for all of it.
 */
final class FrameReader {
    static final int INITIAL_TRUST_BYTES = 16 << 10;

    static final int MAX_TRUST_BYTES = LargeFrames.ABOVE_BYTES;

    private static final int LENGTH_BYTES = Integer.BYTES;
    private static final int MIN_CHUNK_BYTES = 2 << 10;
    private static final int MAX_CHUNK_BYTES = 64 << 10;
    private static final int LARGE_FRAME_BYTES = 32 << 10; // after such a frame, read little more than the next length
    private static final int LENGTH_CHUNK_BYTES = 256;

    /** Receives frames on the event loop. */
    interface Handler {
        /** Returns whether the next frame may be started. If not, the handler calls {@link #resume} later. */
        boolean ready();

        /**
         * Returns whether a frame of this size is valid. Called before memory is allocated for it; 0 is never valid.
         */
        boolean accept(int frameBytes);

        /** Returns whether a valid frame may be received now. If not, the handler calls {@link #resume} later. */
        default boolean admit(int frameBytes) {
            return true;
        }

        /**
         * Receives a complete frame. The buffer is borrowed, so retain it to keep it.
         *
         * @param chargedBytes the amount charged to the in-flight limit, which the handler must release
         */
        void onFrame(ByteBuf buffer, int index, int length, int chargedBytes);

        /** Called when a frame is waiting for memory. The socket must not be read until {@link #onMemory}. */
        void awaitMemory();

        /**
         * Called on any thread when the memory is available. The handler must run the task on the event loop and then
         * resume reading.
         */
        void onMemory(Runnable resume);

        /** Called when reading has stopped because of invalid framing or a lack of memory. */
        void onViolation(String reason);
    }

    private final Handler handler;
    private final InFlightBytes inFlight;

    private ByteBuf chunk; // the chunk being parsed or waiting for the handler, or null
    private ByteBuf frame; // the partially filled buffer of a large frame, or null
    private int frameBytes; // the complete size of that frame
    private int chargedBytes; // the bytes charged to the in-flight limit for that frame
    private int length; // the bytes of the next length field received so far, big-endian
    private int lengthBytes; // the number of those bytes
    private boolean waitsForMemory; // the frame cannot grow until memory is reserved
    private final ArrayDeque<ByteBuf> ahead = new ArrayDeque<>(0); // data that TLS delivered while reading was paused
    private int nextChunkBytes = MIN_CHUNK_BYTES;
    private int largestFrameBytes;
    private boolean parsing;
    private boolean ended;

    FrameReader(Handler handler, InFlightBytes inFlight) {
        this.handler = handler;
        this.inFlight = inFlight;
    }

    /** Returns the buffer for the next socket read, with one reference for the caller. */
    ByteBuf allocate(ByteBufAllocator allocator) {
        if (frame != null && !waitsForMemory) {
            return frame.retain();
        }
        return allocator.directBuffer(nextChunkBytes, nextChunkBytes);
    }

    /** Processes a buffer from {@link #allocate} after a read, and takes ownership of its reference. */
    @SuppressWarnings("ReferenceEquality") // compares buffer identity, not contents
    void onRead(ByteBuf buffer) {
        if (ended) {
            buffer.release();
        } else if (waitsForMemory || chunk != null) {
            ahead.add(buffer);
        } else if (buffer == frame) {
            buffer.release();
            if (frame.writerIndex() >= frameBytes) {
                completeFrame();
            } else if (!frame.isWritable()) {
                grow();
            }
        } else {
            take(buffer);
        }
    }

    private void take(ByteBuf buffer) {
        parsing = true;
        try {
            fill(buffer);
        } finally {
            parsing = false;
        }
        if (waitsForMemory) {
            ahead.addFirst(buffer);
            return;
        }
        adaptChunk(buffer);
        chunk = buffer;
        parse();
    }

    /** Copies data from another buffer into the current frame. With TLS, data always arrives this way. */
    private void fill(ByteBuf buffer) {
        while (frame != null && !waitsForMemory && buffer.isReadable()) {
            int missing = frameBytes - frame.writerIndex();
            frame.writeBytes(buffer, Math.min(Math.min(missing, frame.writableBytes()), buffer.readableBytes()));
            if (frame.writerIndex() == frameBytes) {
                completeFrame();
            } else if (!frame.isWritable()) {
                grow();
            }
        }
    }

    /** Continues parsing buffered data after the handler was not ready. */
    void resume() {
        if (!ended && !parsing && chunk != null) {
            parse();
        }
        takeAhead();
    }

    private void takeAhead() {
        while (!ended && !parsing && !waitsForMemory && chunk == null && !ahead.isEmpty()) {
            take(ahead.poll());
        }
    }

    /** Returns whether buffered data is waiting for the handler. */
    boolean hasUnparsed() {
        return chunk != null || !ahead.isEmpty();
    }

    /** Returns whether the rest of the current frame may be read. */
    boolean takesRest() {
        return frame != null && !waitsForMemory;
    }

    /** Returns whether a frame is waiting for memory. */
    boolean waitsForMemory() {
        return waitsForMemory;
    }

    /** Returns whether a frame has been partially received. */
    boolean insideFrame() {
        return frame != null || lengthBytes > 0;
    }

    /** Releases all buffers. Later reads are dropped. */
    void end() {
        ended = true;
        releaseChunk();
        dropFrame();
        ahead.forEach(ByteBuf::release);
        ahead.clear();
    }

    private void parse() {
        parsing = true;
        try {
            parseChunk();
        } finally {
            parsing = false;
        }
    }

    private void parseChunk() {
        while (!ended && chunk.isReadable()) {
            if (!handler.ready()) {
                return;
            }
            if (!readLength(chunk)) {
                break;
            }
            int size = length;
            if (!handler.admit(size)) {
                return;
            }
            if (size <= chunk.readableBytes()) {
                lengthBytes = 0;
                inFlight.add(size);
                int index = chunk.readerIndex();
                chunk.skipBytes(size);
                largestFrameBytes = Math.max(largestFrameBytes, size);
                handler.onFrame(chunk, index, size, size);
            } else {
                startFrame(chunk.alloc(), size, chunk.readableBytes());
                if (frame != null) {
                    frame.writeBytes(chunk);
                    if (!frame.isWritable()) {
                        grow(); // otherwise the next read would have no room and never make progress
                    }
                }
            }
        }
        releaseChunk();
    }

    /** Reads the length field from the buffer. Returns false if it is incomplete or invalid. */
    private boolean readLength(ByteBuf from) {
        while (lengthBytes < LENGTH_BYTES) {
            if (!from.isReadable()) {
                return false;
            }
            length = length << Byte.SIZE | from.readUnsignedByte();
            lengthBytes++;
        }
        return handler.accept(length) || fail();
    }

    private boolean fail() {
        end();
        return false;
    }

    private void startFrame(ByteBufAllocator allocator, int size, int availableBytes) {
        int trusted = Math.max(INITIAL_TRUST_BYTES, 2 * Math.min(largestFrameBytes, MAX_TRUST_BYTES / 2));
        int maxCapacity = Math.addExact(size, LENGTH_BYTES);
        int capacity = Math.min(maxCapacity, Math.max(trusted, availableBytes));
        lengthBytes = 0;
        inFlight.add(capacity);
        chargedBytes = capacity;
        frameBytes = size;
        try {
            frame = allocator.directBuffer(capacity, maxCapacity);
        } catch (OutOfMemoryError e) { // Netty's direct memory limit
            outOfMemory();
        }
    }

    private void grow() {
        int capacity = (int) Math.min(frame.maxCapacity(), 2L * frame.capacity());
        if (capacity > MAX_TRUST_BYTES) {
            reserveRest();
            return;
        }
        int more = capacity - frame.capacity();
        if (!inFlight.tryGrow(more)) {
            reserveRest();
            return;
        }
        chargedBytes += more;
        try {
            frame.capacity(capacity);
        } catch (OutOfMemoryError e) {
            outOfMemory();
        }
    }

    private void reserveRest() {
        // Charge the frame as a large one even if it is smaller, because the amount determines whether the charge is
        // later released to LargeFrames.
        int charge = Math.max(frame.maxCapacity(), LargeFrames.ABOVE_BYTES + 1);
        waitsForMemory = true;
        boolean reserved = inFlight.large()
                .reserve(
                        charge,
                        () -> handler.onMemory(() -> {
                            onReserved(charge);
                            takeAhead();
                        }));
        if (reserved) {
            onReserved(charge);
        } else {
            handler.awaitMemory();
        }
    }

    private void onReserved(int charge) {
        waitsForMemory = false;
        if (ended) {
            inFlight.release(charge);
            return;
        }
        inFlight.release(chargedBytes);
        chargedBytes = charge;
        try {
            frame.capacity(frame.maxCapacity());
        } catch (OutOfMemoryError e) {
            outOfMemory();
        }
    }

    private void outOfMemory() {
        String reason = "no memory for a frame of " + frameBytes + " bytes";
        if (frame == null) {
            inFlight.release(chargedBytes);
        }
        end();
        handler.onViolation(reason);
    }

    private void completeFrame() {
        ByteBuf complete = frame;
        int size = frameBytes;
        int charged = chargedBytes;
        frame = null;
        largestFrameBytes = Math.max(largestFrameBytes, size);
        nextChunkBytes = size >= LARGE_FRAME_BYTES ? LENGTH_CHUNK_BYTES : nextChunkBytes;
        complete.readerIndex(size);
        while (complete.isReadable()) {
            length = length << Byte.SIZE | complete.readUnsignedByte();
            lengthBytes++;
        }
        ByteBufAllocator allocator = complete.alloc();
        try {
            handler.onFrame(complete, 0, size, charged);
        } finally {
            complete.release();
        }
        // If the next frame's length is complete, read that frame directly into its own buffer.
        if (!ended && lengthBytes == LENGTH_BYTES && handler.ready()) {
            if (!handler.accept(length)) {
                end();
            } else if (length >= LARGE_FRAME_BYTES && handler.admit(length)) {
                startFrame(allocator, length, 0);
            }
        }
    }

    private void adaptChunk(ByteBuf buffer) {
        int read = buffer.readableBytes();
        if (read == buffer.capacity()) {
            nextChunkBytes = Math.min(MAX_CHUNK_BYTES, 4 * nextChunkBytes);
        } else if (read < buffer.capacity() / 4) {
            nextChunkBytes = Math.max(MIN_CHUNK_BYTES, nextChunkBytes / 2);
        }
    }

    private void releaseChunk() {
        if (chunk != null) {
            chunk.release();
            chunk = null;
        }
    }

    private void dropFrame() {
        if (frame != null) {
            frame.release();
            frame = null;
            inFlight.release(chargedBytes);
        }
    }
}
