package io.braid.protocol.network;

import io.netty.buffer.ByteBuf;

/**
 * The resources that a request holds until its response: the frame's memory and its share of the in-flight byte limit.
 * Immutable; must be released once, on any thread.
 */
record FrameLease(ByteBuf buffer, int chargedBytes, InFlightBytes inFlight) {
    /** Holds nothing. */
    static final FrameLease NONE = new FrameLease(null, 0, null);

    void release() {
        if (buffer != null) {
            buffer.release();
        }
        if (inFlight != null) {
            inFlight.release(chargedBytes);
        }
    }
}
