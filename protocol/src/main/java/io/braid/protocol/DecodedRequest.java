package io.braid.protocol;

import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A request decoded from a frame.
 *
 * @param version the version of the response; 0 for an unsupported version of ApiVersions
 * @param clientId empty if the client sent none
 * @param viewsFrame whether the body references the frame's memory
 * @param rejection the error response if the entire request is rejected without reaching a handler
 */
public record DecodedRequest(
        Api api,
        short version,
        int correlationId,
        String clientId,
        ApiMessage body,
        boolean viewsFrame,
        Optional<ApiMessage> rejection) {}
