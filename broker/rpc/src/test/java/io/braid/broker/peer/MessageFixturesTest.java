package io.braid.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.feed.FeedApis;
import io.braid.broker.operator.OperatorApis;
import io.braid.protocol.Api;
import io.braid.protocol.FrameReadable;
import io.braid.protocol.MessageEncoder;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.watch.WatchApi;
import io.braid.quorum.message.VendorApis;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Pins the wire format of Braid's own messages. Each line of messages.txt has an API key, "request" or "response", the API's
 * name, a body in hexadecimal, and the values that the body decodes to. Never change or delete the lines of a released message.
 */
class MessageFixturesTest {
    private static final Path FIXTURES = Path.of("src/test/resources/messages.txt");
    private static final String HINT = "if older releases can read them, run this test with -Dbraid.fixtures.add=true";
    private static final int RESPONSE_HEADER_BYTES = 9;
    private static final Map<String, Side> SIDES = sides();

    private record Side(Api api, Supplier<ApiMessage> empty) {
        ApiMessage decode(String hex) {
            ApiMessage message = empty.get();
            message.read(
                    new FrameReadable(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), Integer.MAX_VALUE, true),
                    (short) 0);
            return message;
        }

        String encode(ApiMessage message) {
            MessageEncoder encoder = new MessageEncoder();
            encoder.encodeResponse(UnpooledByteBufAllocator.DEFAULT, api, (short) 0, 1, message);
            StringBuilder hex = new StringBuilder();
            for (Object piece : encoder.pieces()) {
                hex.append(ByteBufUtil.hexDump((ByteBuf) piece));
                ((ByteBuf) piece).release();
            }
            return hex.substring(2 * RESPONSE_HEADER_BYTES);
        }
    }

    private record Fixture(String name, String hex, List<String> values) {
        static Fixture parse(String line) {
            List<String> words = List.of(line.split(" ", -1));
            return new Fixture(String.join(" ", words.subList(0, 3)), words.get(3), words.subList(4, words.size()));
        }

        Side side() {
            assertThat(SIDES.keySet()).contains(name);
            return SIDES.get(name);
        }

        static Fixture of(String name, ApiMessage message) {
            Side side = SIDES.get(name);
            String hex = side.encode(message);
            return new Fixture(name, hex, MessageSamples.values(side.decode(hex)));
        }

        Fixture encodedAgain() {
            return of(name, side().decode(hex));
        }

        /** Names the message and each of its fields. */
        Stream<String> fields() {
            return Stream.concat(Stream.of(name), values.stream().map(value -> name + value.replaceAll("\\d|=.*", "")));
        }

        @Override
        public String toString() {
            return (name + " " + hex + " " + String.join(" ", values)).strip();
        }
    }

    @BeforeAll
    static void addFixturesOnRequest() throws IOException {
        if (Boolean.getBoolean("braid.fixtures.add")) {
            append(newSamples());
            append(changedEncodings());
        }
    }

    @Test
    void pinnedBytesDecodeToThePinnedValues() throws IOException {
        for (Fixture fixture : fixtures()) {
            assertThat(fixture.values())
                    .as(fixture.name())
                    .isSubsetOf(MessageSamples.values(fixture.side().decode(fixture.hex())));
        }
    }

    /** The bytes are the fixture's own, unless the message has since gained a tagged field that it always sends. */
    @Test
    void decodedMessagesEncodeToPinnedBytes() throws IOException {
        assertThat(changedEncodings()).as("changed encodings; " + HINT).isEmpty();
    }

    @Test
    void truncatedMessagesAreRejected() throws IOException {
        for (Fixture fixture : fixtures()) {
            Side side = fixture.side();
            String truncated = fixture.hex().substring(0, fixture.hex().length() - 2);
            assertThatThrownBy(() -> side.decode(truncated)).as(fixture.name()).isInstanceOf(RuntimeException.class);
        }
    }

    @Test
    void everyFieldOfEveryMessageIsPinned() throws IOException {
        assertThat(newSamples())
                .as("messages or fields without a fixture; " + HINT)
                .isEmpty();
    }

    private static List<Fixture> changedEncodings() throws IOException {
        Set<String> pinned =
                fixtures().stream().map(one -> one.name() + one.hex()).collect(Collectors.toSet());
        return fixtures().stream()
                .map(Fixture::encodedAgain)
                .filter(one -> !pinned.contains(one.name() + one.hex()))
                .distinct()
                .toList();
    }

    private static List<Fixture> newSamples() throws IOException {
        Set<String> pinned = fixtures().stream().flatMap(Fixture::fields).collect(Collectors.toSet());
        return SIDES.keySet().stream()
                .flatMap(name ->
                        MessageSamples.of(SIDES.get(name).empty()).stream().map(sample -> Fixture.of(name, sample)))
                .map(Fixture::encodedAgain) // drops the fields that a message with an error omits
                .filter(sample -> !sample.fields().allMatch(pinned::contains))
                .distinct()
                .toList();
    }

    private static void append(List<Fixture> added) throws IOException {
        Files.write(FIXTURES, added.stream().map(Fixture::toString).toList(), StandardOpenOption.APPEND);
    }

    private static List<Fixture> fixtures() throws IOException {
        return Files.readAllLines(FIXTURES).stream().map(Fixture::parse).toList();
    }

    private static Map<String, Side> sides() {
        Map<String, Side> sides = new TreeMap<>();
        Stream.of(
                        VendorApis.CATALOG,
                        ReplicationApis.CATALOG,
                        OperatorApis.CATALOG,
                        FeedApis.CATALOG,
                        PageApis.CATALOG,
                        ScanApis.CATALOG,
                        KeyApis.CATALOG,
                        WatchApi.CATALOG)
                .flatMap(catalog -> catalog.apis().stream())
                .forEach(api -> {
                    sides.put(api.key() + " request " + api.name(), new Side(api, api::newRequest));
                    sides.put(api.key() + " response " + api.name(), new Side(api, api::newResponse));
                });
        return sides;
    }
}
