package io.braid.protocol.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.protocol.message.MalformedException;
import io.braid.protocol.watch.MetadataWatchResponse.Broker;
import io.braid.protocol.watch.MetadataWatchResponse.Rule;
import io.braid.protocol.watch.MetadataWatchResponse.Shard;
import io.braid.protocol.watch.MetadataWatchResponse.Topic;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.junit.jupiter.api.Test;

/** The wire format of version 0, which clients of earlier releases send and expect. */
class WatchMessagesTest {
    private static final String REQUEST =
            "ffffffffffffffff" + "0000ea60" + "02" + "0161" + "056772c3bc6e" + "01" + "036e6577" + "00";
    private static final String RESPONSE = "0000" + "0000000200000000" + "01" + "07636c7573746572"
            + "02" + "00000003" + "04686f7374" + "00002384" + "0172" + "000000c8" + "026832" + "0000ffff" + "00"
            + "02" + "00000004" + "000001f4"
            + "01" + "00010001" + "ffffffff" + "00000007"
            + "02" + "0174" + "0000" + "00000000000000010000000000000002" + "e807" + "01" + "00010203ac02"
            + "0175" + "0003" + "00000000000000000000000000000000" + "00" + "00"
            + "00";

    @Test
    void requestIsWrittenAndRead() {
        var request = new MetadataWatchRequest(-1, 60_000, List.of("a", "grün"), List.of("new"));

        assertThat(hex(request)).isEqualTo(REQUEST);

        var read = new MetadataWatchRequest();
        read(read, REQUEST);
        assertThat(read).usingRecursiveComparison().isEqualTo(request);
    }

    @Test
    void responseIsWrittenAndRead() {
        var response = new MetadataWatchResponse(
                1L << 33,
                true,
                "cluster",
                List.of(new Broker(3, "host", 9092, "r"), new Broker(200, "h2", 65_535, "")),
                List.of(4, 500),
                List.of(new Shard(65_537, -1, 7)),
                List.of(
                        new Topic("t", Errors.NONE, new Uuid(1, 2), 1000, List.of(new Rule(0, 1, 2, 3, 300))),
                        Topic.failed("u", Errors.UNKNOWN_TOPIC_OR_PARTITION)));

        assertThat(hex(response)).isEqualTo(RESPONSE);

        var read = new MetadataWatchResponse();
        read(read, RESPONSE);
        assertThat(read).usingRecursiveComparison().isEqualTo(response);
    }

    @Test
    void fieldsOfNewerVersionsAreSkipped() {
        var read = new MetadataWatchRequest();

        read(read, REQUEST.substring(0, REQUEST.length() - 2) + "01" + "05" + "02" + "abcd");

        assertThat(read.added()).containsExactly("new");
    }

    @Test
    void listLongerThanTheDataIsRejected() {
        assertThatThrownBy(() -> read(new MetadataWatchRequest(), "ffffffffffffffff" + "0000ea60" + "ffffffff07"))
                .isInstanceOf(MalformedException.class);
    }

    private static String hex(ApiMessage message) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        MessageSizeAccumulator size = new MessageSizeAccumulator();
        message.addSize(size, cache, WatchApi.VERSION);
        ByteBuffer bytes = ByteBuffer.allocate(size.totalSize());
        message.write(new ByteBufferAccessor(bytes), cache, WatchApi.VERSION);
        return HexFormat.of().formatHex(bytes.array());
    }

    private static void read(ApiMessage message, String hex) {
        message.read(new ByteBufferAccessor(ByteBuffer.wrap(HexFormat.of().parseHex(hex))), WatchApi.VERSION);
    }
}
