package io.braid.protocol.network;

import org.apache.kafka.common.protocol.ApiMessage;

/** A response that references its frame until it is released. Must be released once, on any thread. */
public final class LeasedResponse {
    private final ApiMessage body;
    private final FrameLease frame;

    LeasedResponse(ApiMessage body, FrameLease frame) {
        this.body = body;
        this.frame = frame;
    }

    public ApiMessage body() {
        return body;
    }

    /** Releases the frame. The records and zero-copy bytes of the body must not be used afterward. */
    public void release() {
        frame.release();
    }
}
