package io.braid.protocol.network;

import io.braid.protocol.Api;
import io.braid.protocol.DecodedRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Restricts the requests of unauthenticated connections, and converts the raw SASL tokens of old clients. After
 * SaslHandshake version 0, each frame holds only the bytes of the mechanism, without a request header.
 */
final class LoginMessages {
    /** The requests that are allowed before authentication and after the session has expired. */
    private static final Set<Short> AUTHENTICATION_KEYS =
            Set.of(ApiKeys.API_VERSIONS.id, ApiKeys.SASL_HANDSHAKE.id, ApiKeys.SASL_AUTHENTICATE.id);

    private LoginMessages() {}

    /**
     * Returns the reason to reject a request without decoding it, if the client has not authenticated or its session
     * has expired.
     */
    static Optional<String> rejection(ConnectionState state, ByteBuf buffer, int index, int length, long nowNs) {
        boolean ended = state.sessionEnded(nowNs);
        if ((state.loggedIn() && !ended)
                || length < Short.BYTES
                || AUTHENTICATION_KEYS.contains(buffer.getShort(index))) {
            return Optional.empty();
        }
        return Optional.of(
                ended
                        ? "the session has expired, and the client did not re-authenticate"
                        : "request with key " + buffer.getShort(index)
                                + " before authentication, which this listener requires");
    }

    /** Wraps a raw SASL token in a SaslAuthenticate request. */
    static DecodedRequest asRequest(Api saslAuthenticate, ByteBuf buffer, int index, int length) {
        byte[] message = new byte[length];
        buffer.getBytes(index, message);
        return new DecodedRequest(
                saslAuthenticate,
                (short) 0,
                0,
                "",
                new SaslAuthenticateRequestData().setAuthBytes(message),
                false,
                Optional.empty());
    }

    /**
     * Encodes a response as a raw SASL token. Returns empty for an error, which this format can only signal by closing
     * the connection.
     */
    static Optional<ByteBuf> asMessage(ByteBufAllocator allocator, SaslAuthenticateResponseData response) {
        if (response.errorCode() != Errors.NONE.code()) {
            return Optional.empty();
        }
        byte[] message = response.authBytes();
        return Optional.of(allocator
                .buffer(Integer.BYTES + message.length)
                .writeInt(message.length)
                .writeBytes(message));
    }
}
