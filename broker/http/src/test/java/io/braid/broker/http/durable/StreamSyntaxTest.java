package io.braid.broker.http.durable;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.braid.broker.http.api.HttpError;
import io.braid.protocol.cursor.Position;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the protocol's parsers and encoders with examples, and fuzzes them against independent decoders. */
class StreamSyntaxTest {
    private static final int ROUNDS = Integer.getInteger("braid.stream.rounds", 10_000);
    private static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    private static final StreamOffset OFFSET = new StreamOffset(new Position(1234567, 10), new Uuid(1, -2));

    private final Random random = new Random(Long.getLong("braid.stream.seed", 1));

    @ParameterizedTest
    @CsvSource({
        "chat/42,chat.42",
        "a_b-c--d,a_b-c--d",
        "a.b,a--2Eb",
        "a%2Fb,a--2Fb",
        "%41+%C3%A9,A--2B--C3--A9",
        "a--2Eb,a--2D-2Eb"
    })
    void mapsPathsToTopics(String path, String topic) {
        assertThat(StreamPath.topic(path)).isEqualTo(topic);
    }

    @ParameterizedTest
    @CsvSource({
        "'',empty",
        "a/,empty",
        "a/%2E./b,segment",
        "a%4,percent",
        "__consumer_offsets,reserved",
        "__ds/jwks.json,webhooks"
    })
    void explainsInvalidPaths(String path, String cause) {
        assertThatThrownBy(() -> StreamPath.topic(path))
                .isInstanceOf(HttpError.class)
                .hasMessageContaining(cause);
    }

    @Test
    void everyTopicNameDecodesToItsPath() {
        Pattern escape = Pattern.compile("--([0-9A-F]{2})");
        fuzz(
                () -> combine("-", "--", "2D", "2", "E", "/", ".", "_", "%2F", "%2d", "%", "é", "%00", "x".repeat(124)),
                path -> {
                    String topic = StreamPath.topic(path);
                    Topic.validate(topic);
                    assertThat(segments(escape.matcher(topic.replace('.', '/')).replaceAll("%$1")))
                            .isEqualTo(segments(path));
                });
    }

    private static List<String> segments(String path) {
        return Stream.of(path.split("/", -1))
                .map(segment -> URLDecoder.decode(segment, ISO_8859_1))
                .toList();
    }

    @Test
    void offsetsHaveOneSpellingThatSortsLikeTheirNumber() {
        assertThat(OFFSET).hasToString("0000000000001234567_AAAAAAAAAAH__________g_0000000a");
        fuzz(() -> mutate(OFFSET.toString()), text -> {
            StreamOffset parsed = StreamOffset.parse("offset", text);
            assertThat(parsed).hasToString(text);
            assertThat(new StreamOffset(Position.at(parsed.offset() + 1 + random.nextInt(1000)), parsed.topicId())
                            .toString())
                    .isGreaterThan(text);
        });
    }

    @Test
    void acceptedHeadersAndParametersAreWithinTheirRanges() {
        Map<String, String> valid = new TreeMap<>(Map.of(
                "Content-Type",
                "text/plain; charset=utf-8",
                "Stream-Expires-At",
                "2030-01-31t12:00:00.5+01:00",
                "Stream-Seq",
                "a",
                "Producer-Id",
                "p",
                "Producer-Epoch",
                "0",
                "Producer-Seq",
                "9007199254740991",
                "live",
                "sse",
                "offset",
                "-1",
                "cursor",
                "999999999999999999"));
        fuzz(
                () -> {
                    Map<String, String> values = new TreeMap<>(valid);
                    values.replaceAll((name, value) -> random.nextInt(5) == 0 ? mutate(value) : value);
                    values.keySet().removeIf(name -> random.nextInt(20) == 0);
                    return values;
                },
                values -> {
                    StreamHeaders headers = new StreamHeaders(name -> Optional.ofNullable(values.get(name)));
                    assertThat(headers.contentType().orElse("")).matches("[\t -~]*");
                    assertThat(headers.expiresAtMs().orElse(0)).isNotNegative();
                    headers.producer()
                            .ifPresent(
                                    producer -> assertThat(producer.sequence()).isBetween(0L, (1L << 53) - 1));
                    headers.streamSequence()
                            .ifPresent(sequence -> assertThat(sequence).isNotEmpty());
                    ReadRequest request = ReadRequest.parse(headers.values(), Optional.empty());
                    assertThat(request.nextCursor(0)).isGreaterThan(request.cursor());
                });
    }

    @Test
    void jsonMessagesKeepTheirBytes() {
        List<String> messages =
                List.of("1.10", "-0", "1e400", "\"é\\u00e9🙂\"", "{ \"a\":1,\r\n\"a\":2 }", "[[ ]]", "null");
        byte[] body = ("\uFEFF [" + String.join(" ,\r\n", messages) + "]\n").getBytes(UTF_8);

        assertThat(JsonMessages.split(body))
                .map(value -> new String(value, UTF_8))
                .isEqualTo(messages);
    }

    @Test
    void jsonBodiesHaveLimits() {
        assertThatThrownBy(() -> JsonMessages.split("[".repeat(100_000).getBytes(UTF_8)))
                .hasMessageContaining("exceeds a limit");
        assertThatThrownBy(
                        () -> JsonMessages.split(("[" + "1,".repeat(JsonMessages.MAX_MESSAGES) + "1]").getBytes(UTF_8)))
                .hasMessageContaining("split the append");
    }

    @Test
    void acceptedJsonIsValidAndAnyRecordIsOneMessage() {
        fuzz(
                () -> mutate(pick("[1,\"a\\n\",{\"b\":[true]},[2]]", "{\"a\":null}", "\"text\"", "-1.5e3 ", "1],[2")),
                text -> {
                    byte[] body = text.getBytes(random.nextBoolean() ? UTF_8 : ISO_8859_1);
                    assertThat(tree(StreamFormat.JSON.join(Arrays.asList(ByteBuffer.wrap(body), null), size -> {})))
                            .hasSize(2);
                    List<JsonNode> messages = JsonMessages.split(body).stream()
                            .map(StreamSyntaxTest::tree)
                            .toList();
                    assertThat(messages)
                            .containsExactlyElementsOf(tree(body).isArray() ? tree(body) : List.of(tree(body)));
                });
    }

    @Test
    void textStaysInsideItsEvent() {
        fuzz(() -> combine("\n", "\r", " ", "event: control", "data:", "id:1", ":", "\0", "\u2028", "🙂"), text -> {
            byte[] encoded = new Chunk(text.getBytes(UTF_8), OFFSET, true, false, false)
                    .events(StreamFormat.TEXT, 1)
                    .next();
            List<String> lines = new String(encoded, UTF_8).lines().toList();
            assertThat(lines)
                    .filteredOn(line -> !line.startsWith("data:"))
                    .containsExactly("event: data", "id:" + OFFSET, "", "event: control", "");
            assertThat(lines.subList(1, lines.indexOf("") - 1))
                    .map(line -> line.replaceFirst("data: ?", ""))
                    .containsExactly(text.split("\r\n|\r|\n", -1));
        });
    }

    @Test
    void recognizesEveryIncompleteCharacter() {
        byte[] text = "aé✓🙂".getBytes(UTF_8);

        assertThat(IntStream.rangeClosed(0, text.length)
                        .filter(length -> !StreamFormat.TEXT.endsInsideCharacter(Arrays.copyOf(text, length))))
                .containsExactly(0, 1, 3, 6, 10);
    }

    /** Requires each input to pass the check or to be rejected with 400, and enough inputs to pass. */
    private <T> void fuzz(Supplier<T> inputs, Consumer<T> check) {
        int accepted = 0;
        for (int i = 0; i < ROUNDS; i++) {
            T input = inputs.get();
            try {
                check.accept(input);
                accepted++;
            } catch (HttpError e) {
                assertThat(e.status().code()).isEqualTo(400);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("input: " + input, e);
            }
        }
        assertThat(accepted).isGreaterThan(ROUNDS / 20);
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String combine(String... parts) {
        return Stream.generate(() -> pick(parts)).limit(1 + random.nextInt(8)).collect(Collectors.joining());
    }

    private String mutate(String text) {
        int at = random.nextInt(text.length() + 1);
        String inserted = random.nextBoolean()
                ? pick("", "9", "0", " ", ",", "]", "\"", "\\", "\r\n")
                : Character.toString(random.nextInt(256));
        String changed =
                text.substring(0, at) + inserted + text.substring(Math.min(text.length(), at + random.nextInt(2)));
        return random.nextInt(4) == 0 ? mutate(changed) : changed;
    }

    private static JsonNode tree(byte[] json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void slicesOfALargeChunkFormTheSameEvent() {
        for (int shift = 0; shift < 12; shift++) {
            String text = "x".repeat(StreamFormat.SLICE_BYTES - shift) + "\r\n \r 🙂\n\n y";
            assertThat(eventData(text, StreamFormat.TEXT))
                    .isEqualTo(text.replace("\r\n", "\n").replace('\r', '\n'));
            assertThat(Base64.getDecoder().decode(eventData(text, StreamFormat.BINARY)))
                    .isEqualTo(text.getBytes(UTF_8));
        }
    }

    private static String eventData(String body, StreamFormat format) {
        StringBuilder events = new StringBuilder();
        new Chunk(body.getBytes(UTF_8), OFFSET, true, false, false)
                .events(format, 1)
                .forEachRemaining(part -> events.append(new String(part, UTF_8)));
        return events.toString()
                .lines()
                .skip(1)
                .takeWhile(line -> line.startsWith("data:"))
                .map(line -> line.replaceFirst("^data: ?", ""))
                .collect(Collectors.joining("\n"));
    }

    @Test
    void bodyIsReservedAtItsExpandedSize() {
        String text = "\"\\\n\u001bé" + "x".repeat(20_000);
        List<ByteBuffer> values = Stream.of(text, "\0".repeat(100_000), "[" + "1,".repeat(20_000) + "1]", "")
                .map(value -> ByteBuffer.wrap(value.getBytes(UTF_8)))
                .toList();
        int[] reserved = {0};

        byte[] body = StreamFormat.JSON.join(values, size -> reserved[0] = size);

        assertThat(body).hasSize(reserved[0]);
        JsonNode messages = tree(body);
        assertThat(messages.get(0).textValue()).isEqualTo(text);
        assertThat(Base64.getDecoder().decode(messages.get(1).get("base64").textValue()))
                .isEqualTo(new byte[100_000]);
        assertThat(messages.get(2)).hasSize(20_001);
        assertThat(messages.get(3).textValue()).isEmpty();
    }
}
