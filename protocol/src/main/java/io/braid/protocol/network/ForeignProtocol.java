package io.braid.protocol.network;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/** Identifies a protocol other than Kafka's from the four bytes that should hold the length of a frame. Stateless. */
final class ForeignProtocol {
    private static final Set<String> HTTP_METHODS =
            Set.of("GET ", "HEAD", "POST", "PUT ", "DELE", "OPTI", "PATC", "CONN", "TRAC", "PRI ");

    /** The content type and major version of a TLS handshake record. */
    private static final int TLS_HANDSHAKE = 0x1603;

    private ForeignProtocol() {}

    /** Describes the protocol that the bytes resemble and the likely fix; empty if they look like a frame length. */
    static Optional<String> of(int firstBytes) {
        if (firstBytes >>> Short.SIZE == TLS_HANDSHAKE) {
            return Optional.of(
                    "a TLS handshake on a listener without TLS; the client must use security.protocol=PLAINTEXT");
        }
        byte[] bytes = ByteBuffer.allocate(Integer.BYTES).putInt(firstBytes).array();
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        if (HTTP_METHODS.contains(text)) {
            return Optional.of(
                    "an HTTP request on a Kafka protocol port; metrics and health checks are served on admin.listener");
        }
        boolean printable = text.chars().allMatch(c -> c >= ' ' && c <= '~');
        return printable
                ? Optional.of("text that begins with \"" + text + "\" on a Kafka protocol port")
                : Optional.empty();
    }
}
