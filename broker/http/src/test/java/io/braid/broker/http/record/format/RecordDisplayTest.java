package io.braid.broker.http.record.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.http.record.format.RecordDisplay.KeyFormat;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordDisplayTest {
    private static String text(Optional<ByteBuffer> bytes) {
        return bytes.map(one -> UTF_8.decode(one).toString()).orElse(null);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {"schema":{"doc":"🌻"},"payload":{"id":9007199254740993}} | {"id":9007199254740993}
                    { "schema" : null, "payload" : "a}" }                     | "a}"
                    {"schema":{"payload":1},"payload":2.50}                   | 2.50
                    {"schema":{},"payload":1,"other":2}                       |
                    {"schema":{},"payload":1}{}                               |
                    {"schema":"v1","payload":1}                               |
                    {"schema":{}}                                             |
                    {"schema":{},"payload":[1                                 |
                    """)
    void extractsThePayloadOnlyFromAnEnvelope(String value, String payload) {
        assertThat(text(new RecordDisplay(KeyFormat.TEXT, true).payload(UTF_8.encode(value))))
                .isEqualTo(payload);
        assertThat(new RecordDisplay(KeyFormat.TEXT, false).payload(UTF_8.encode(value)))
                .isEmpty();
    }

    @Test
    void findsThePayloadAtAnyPositionInTheParsersBuffer() {
        for (int length = 35_950; length < 36_010; length++) {
            extractsThePayloadOnlyFromAnEnvelope(
                    "{\"schema\":{\"doc\":\"" + "x".repeat(length) + "\"},\"payload\":12345}", "12345");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "INTEGER, fffe, -2",
        "INTEGER, 61626364, 1633837924",
        "INTEGER, 7fffffffffffffff, 9223372036854775807",
        "INTEGER, 000001,",
        "FLOAT, 3dcccccd, 0.1",
        "FLOAT, 4004000000000000, 2.5",
        "TEXT, 00000001,"
    })
    void showsKeysOfTheRightLengthAsNumbers(KeyFormat format, String hex, String number) {
        assertThat(text(new RecordDisplay(format, true)
                        .key(ByteBuffer.wrap(HexFormat.of().parseHex(hex)))))
                .isEqualTo(number);
    }
}
