package io.braid.protocol.network;

import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/** Accounts for the memory of one response; see {@link RequestContext#guardResponse}. Must be thread-safe. */
public interface ResponseGuard {
    /**
     * Returns the response, or an error response if it does not fit. Returns empty if the API has no field for the
     * error, in which case the connection is closed.
     */
    Optional<ApiMessage> admit(ApiMessage response);

    /** Called once, when the response is encoded or dropped, or has been handed to an in-process caller. */
    void release();
}
