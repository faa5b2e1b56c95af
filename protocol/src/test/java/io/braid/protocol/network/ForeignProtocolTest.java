package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ForeignProtocolTest {
    private static int first(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1)).getInt();
    }

    @ParameterizedTest
    @CsvSource({
        "GET /metrics HTTP/1.1, an HTTP request",
        "POST / HTTP/1.1, an HTTP request",
        "PRI * HTTP/2.0, an HTTP request",
        "SSH-2.0-OpenSSH, text that begins with \"SSH-\"",
    })
    void textProtocolsAreIdentified(String sent, String found) {
        assertThat(ForeignProtocol.of(first(sent)))
                .hasValueSatisfying(description -> assertThat(description).startsWith(found));
    }

    @Test
    void tlsIsIdentified() {
        for (int version = 0; version <= 3; version++) {
            assertThat(ForeignProtocol.of(0x16030000 | version << 8))
                    .hasValueSatisfying(description -> assertThat(description).contains("TLS", "security.protocol"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -1, 1, 200 << 20, Integer.MAX_VALUE, Integer.MIN_VALUE})
    void ordinaryLengthIsNotIdentified(int length) {
        assertThat(ForeignProtocol.of(length)).isEmpty();
    }
}
