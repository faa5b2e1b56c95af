package io.braid.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.feed.FeedApis;
import io.braid.broker.operator.OperatorApis;
import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.FrameReadable;
import io.braid.protocol.MessageEncoder;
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
import org.junit.jupiter.api.Test;

/**
 * Pins the wire format of Braid's own messages. Each line of messages.txt has an API key, "request" or "response", the API's
 * name, a body in hexadecimal, and the values that the body decodes to. Never change the bytes of a released message.
 */
class MessageFixturesTest {
    private static final Path FIXTURES = Path.of("src/test/resources/messages.txt");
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
    }

    @Test
    void pinnedBytesDecodeToThePinnedValues() throws IOException {
        for (Fixture fixture : fixtures()) {
            assertThat(fixture.values())
                    .as(fixture.name())
                    .isSubsetOf(MessageSamples.values(fixture.side().decode(fixture.hex())));
        }
    }

    @Test
    void decodedMessagesEncodeToThePinnedBytes() throws IOException {
        for (Fixture fixture : fixtures()) {
            Side side = fixture.side();
            assertThat(side.encode(side.decode(fixture.hex())))
                    .as(fixture.name())
                    .isEqualTo(fixture.hex());
        }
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
    void everyMessageIsPinned() throws IOException {
        if (Boolean.getBoolean("braid.fixtures.add")) {
            Files.write(FIXTURES, unpinned().flatMap(MessageFixturesTest::lines).toList(), StandardOpenOption.APPEND);
        }
        assertThat(unpinned())
                .as("messages without a fixture; run this test with -Dbraid.fixtures.add=true")
                .isEmpty();
    }

    private static Stream<String> unpinned() throws IOException {
        Set<String> pinned = fixtures().stream().map(Fixture::name).collect(Collectors.toSet());
        return SIDES.keySet().stream().filter(name -> !pinned.contains(name));
    }

    private static Stream<String> lines(String name) {
        Side side = SIDES.get(name);
        return MessageSamples.of(side.empty()).stream()
                .map(side::encode)
                .map(hex -> side.encode(side.decode(hex))) // drops the fields that a message with an error omits
                .distinct()
                .map(hex ->
                        (name + " " + hex + " " + String.join(" ", MessageSamples.values(side.decode(hex)))).strip());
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
                        WatchApi.addTo(ApiCatalog.builder()).build())
                .flatMap(catalog -> catalog.apis().stream())
                .forEach(api -> {
                    sides.put(api.key() + " request " + api.name(), new Side(api, api::newRequest));
                    sides.put(api.key() + " response " + api.name(), new Side(api, api::newResponse));
                });
        return sides;
    }
}
