package io.braid.client.consumer;

import io.braid.protocol.message.ShareExtensions;

/** The acknowledge types of the share group protocol. */
enum ShareOutcome {
    /** The offset has no record. */
    SKIP(0),
    ACCEPT(1),
    RELEASE(2),
    REJECT(3),
    RENEW(4),
    /** No handler has seen the record, so its delivery does not count. */
    RETURN(ShareExtensions.RETURN);

    final byte code;

    ShareOutcome(int code) {
        this.code = (byte) code;
    }
}
