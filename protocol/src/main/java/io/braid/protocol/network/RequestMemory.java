package io.braid.protocol.network;

import io.braid.protocol.HeapMeter;

/**
 * Charges the requests of one connection to the budgets for frames and for decoded requests, until their responses are written. Owned by
 * the connection's event loop.
 */
final class RequestMemory implements HeapMeter {
    private static final int FREE_FRAME_BYTES = FrameReader.INITIAL_TRUST_BYTES;
    private static final int FREE_HEAP_BYTES = 8 << 10;

    private final ConnectionShare frames;
    private final ConnectionShare heap;
    private long frameBytes; // total frame size of the decoded requests
    private int incomingFrameBytes; // size of the frame that is being received or waiting to be decoded
    private long heapBytes; // total heap usage of the decoded requests
    private long decodingBytes; // heap usage of the request being decoded, or of its last failed attempt

    RequestMemory(ClientBudgets budgets, ConnectionState connection) {
        this.frames = new ConnectionShare(budgets.frames(), connection, FREE_FRAME_BYTES);
        this.heap = new ConnectionShare(budgets.requests(), connection, FREE_HEAP_BYTES);
    }

    /**
     * Charges the next frame before it is received. If the connection has no other frames, the charge is capped at two
     * thirds of its limit, so that a frame of any size fits.
     */
    boolean tryReceive(int bytes) {
        long total = frameBytes == 0 ? Math.min(bytes, frames.maxBytes() / 3 * 2) : frameBytes + bytes;
        if (!frames.tryGrowTo(total)) {
            return false;
        }
        incomingFrameBytes = bytes;
        return true;
    }

    /** Starts decoding the frame. After a failed attempt, returns false until the memory it needed is free. */
    boolean tryDecode() {
        if (!heap.tryGrowTo(heapBytes + decodingBytes)) {
            return false;
        }
        decodingBytes = 0;
        return true;
    }

    @Override
    public void charge(long bytes) {
        decodingBytes += bytes;
        if (decodingBytes > Integer.MAX_VALUE || !heap.tryGrowTo(heapBytes + decodingBytes)) {
            heap.shrinkTo(heapBytes);
            throw new HeapMeter.ExhaustedException();
        }
    }

    /**
     * Raises the request's charge to at most a third of the limit, so that it fits alongside long polls, which can hold half. Small
     * requests still bypass the shared budget.
     */
    @Override
    public void chargeHandlerState(long bytes) {
        if (heap.isCharged()) {
            long room = Math.min(Integer.MAX_VALUE, heap.maxBytes()) / 3 - decodingBytes;
            charge(Math.max(0, Math.min(bytes, room)));
        }
    }

    /** Returns whether the request whose decoding failed would not fit even in an empty budget. */
    boolean isTooLarge() {
        return decodingBytes > Math.min(Integer.MAX_VALUE, heap.maxBytes());
    }

    String whyTooLarge() {
        return "the decoded request needs more than " + heap.maxBytes() + " bytes of heap ("
                + heap.budget().setting() + "); send smaller requests";
    }

    /** Keeps the decoded request charged until {@link #release}. Returns the heap bytes to pass to that method. */
    int onDecoded() {
        int decoded = (int) decodingBytes;
        decodingBytes = 0;
        heapBytes += decoded;
        frameBytes += incomingFrameBytes;
        incomingFrameBytes = 0;
        return decoded;
    }

    /** Releases the charge of a frame that will not become a request. */
    void dropIncoming() {
        incomingFrameBytes = 0;
        decodingBytes = 0;
        release(0, 0);
    }

    void release(int requestFrameBytes, int requestHeapBytes) {
        frameBytes -= requestFrameBytes;
        heapBytes -= requestHeapBytes;
        frames.shrinkTo(frameBytes + incomingFrameBytes);
        heap.shrinkTo(heapBytes);
    }

    boolean isScarce() {
        return heap.isScarce() || frames.isScarce();
    }
}
