package io.braid.broker.http.record.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.braid.broker.http.ResponseBuffer;
import io.braid.broker.http.record.format.StoredRecord.Bytes;
import io.braid.protocol.text.Utf8;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class JsonSyntaxTest {
    private static final List<String> VALID = List.of(
            "{\"a\": [1, -0.5e+3, 2E7, true, false, null], \"b\\u00e4\\n\": {\"c\": \"ü€😀\\\\\"}, \"d\": []}",
            " [ {} ,\r\n\t\"x\" , 0 ] ",
            "{\"base64\": \"AA==\"}",
            "-10.25",
            "\"\"");
    private static final byte[] NOISE = "{}[]\",:\\/ \n\t\0\177-+.019eEutfnaä€".getBytes(UTF_8);

    private static boolean parses(String text) {
        try (JsonParser parser = ValueFormat.PARSERS.createParser(text)) {
            JsonToken first = parser.nextToken();
            parser.finishToken();
            return first != null && parser.skipChildren().nextToken() == null;
        } catch (IOException e) {
            return false;
        }
    }

    private static byte[] mutated(Random random) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        byte[] valid = VALID.get(random.nextInt(VALID.size())).getBytes(UTF_8);
        for (byte next : valid) {
            int choice = random.nextInt(2 * valid.length);
            if (choice < 2) {
                bytes.write(NOISE[random.nextInt(NOISE.length)]);
            }
            if (choice != 1 && choice != 2) {
                bytes.write(next);
            }
        }
        return bytes.toByteArray();
    }

    @Test
    void acceptsExactlyTheTextsThatAParserAccepts() {
        Random random = new Random(1);
        for (int i = 0; i < 30_000; i++) {
            byte[] bytes = mutated(random);
            String text = new String(bytes, UTF_8);
            assertThat(new JsonSyntax(bytes).isValid()).as(text).isEqualTo(parses(text));
        }
    }

    @Test
    void everyValueBecomesOneLineOfValidJson() {
        Random random = new Random(2);
        List<ValueFormat> formats = List.of(ValueFormat.values());
        for (int i = 0; i < 10_000; i++) {
            ValueFormat format = formats.get(i % formats.size());
            var value = Bytes.of(ByteBuffer.wrap(mutated(random)), random.nextInt(300));
            ResponseBuffer json = new ResponseBuffer();
            format.write(json, value);

            assertThat(Utf8.decode(ByteBuffer.wrap(json.toByteArray())).orElseThrow())
                    .doesNotContain("\n", "\r")
                    .matches(JsonSyntaxTest::parses);
        }
    }

    @Test
    void skippingPlainTextStopsAtTheFirstOtherByte() {
        for (int value = 0; value < 256; value++) {
            boolean plain = value >= ' ' && value < 0x7f && value != '"' && value != '\\';
            for (int at = 0; at < 19; at++) {
                byte[] text = " ~!#[] ~!#[] ~!#[] ".getBytes(UTF_8);
                text[at] = (byte) value;
                assertThat(JsonSyntax.skipPlain(text, 0))
                        .as("%d at %d", value, at)
                        .isEqualTo(plain ? text.length : at);
            }
        }
    }

    @Test
    void stringsAndBinaryDataOfAnyLengthAreWrittenAsByAGenerator() {
        Random random = new Random(3);
        for (int length = 0; length < 100_000; length += 1 + length / 8) {
            StringBuilder text = new StringBuilder();
            random.ints(length, 0, 0x180).forEach(text::appendCodePoint);
            byte[] bytes = text.toString().getBytes(UTF_8);
            ResponseBuffer string = new ResponseBuffer();
            ValueFormat.writeString(string, bytes, bytes.length);
            ResponseBuffer binary = new ResponseBuffer();
            ValueFormat.BASE64.write(binary, Optional.of(new Bytes(bytes, false)));

            assertThat(string.toByteArray())
                    .isEqualTo(new ResponseBuffer().putJson(text).toByteArray());
            assertThat(new String(binary.toByteArray(), UTF_8))
                    .isEqualTo("{\"base64\":\"" + Base64.getEncoder().encodeToString(bytes) + "\"}");
        }
    }

    @Test
    void valuesBeyondTheLimitsOfAParserAreNotEmbedded() {
        for (int excess = 0; excess <= 1; excess++) {
            for (String text : List.of(
                    "[".repeat(1000 + excess) + "]".repeat(1000 + excess),
                    "[" + "1".repeat(1000 + excess) + "]",
                    "{\"" + "a".repeat(50_000 + excess) + "\": 1}")) {
                assertThat(ValueFormat.AUTO.isJson(text))
                        .isEqualTo(parses(text))
                        .isEqualTo(excess == 0);
            }
        }
    }

    @Test
    void objectThatLooksLikeBinaryDataIsNotEmbedded() {
        assertThat(List.of("{\"base64\":\"AA==\"}", " { \"base\\u00364\" : \"\" } "))
                .noneMatch(ValueFormat.AUTO::isJson);
        assertThat(List.of("{\"base64\":1}", "{\"base64\":\"\",\"a\":1}", "{\"base6\":\"\"}", "{}", "[\"base64\"]"))
                .allMatch(ValueFormat.AUTO::isJson);
    }
}
