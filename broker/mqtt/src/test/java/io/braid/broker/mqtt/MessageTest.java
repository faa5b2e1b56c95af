package io.braid.broker.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;

class MessageTest {
    private static final Source SOURCE = new Source("t", Uuid.ZERO_UUID, 0, 0, 0);

    private static Message stored(List<Header> headers, int payloadBytes) {
        return new Message(SOURCE, "a/é", 1_000, new byte[payloadBytes], headers);
    }

    private static MqttProperties allProperties() {
        MqttProperties properties = new MqttProperties();
        Packets.put(properties, MqttProperties.PUBLICATION_EXPIRY_INTERVAL, 0xFFFF_FFFFL);
        Packets.put(properties, MqttProperties.PAYLOAD_FORMAT_INDICATOR, 1);
        properties.add(new MqttProperties.StringProperty(MqttProperties.CONTENT_TYPE, "text/é"));
        properties.add(new MqttProperties.StringProperty(MqttProperties.RESPONSE_TOPIC, "replies"));
        properties.add(new MqttProperties.BinaryProperty(MqttProperties.CORRELATION_DATA, new byte[] {0, -1}));
        for (String name : List.of("b", "mqtt.qos", "b", "mqtt.user.x", "")) {
            properties.add(new MqttProperties.UserProperty(name, "0"));
        }
        return properties;
    }

    @Test
    void propertiesSurviveTheirHeadersAndCannotForgeOthers() {
        Header[] headers = new MessageHeaders("id", "device:d1").of(1, true, allProperties());

        Message message = stored(List.of(headers), 0);

        MqttProperties read = decode(encode(limitedTo(1 << 20), new Delivery(message)))
                .variableHeader()
                .properties();
        assertThat(message.qos).isEqualTo(1);
        assertThat(message.retain).isTrue();
        assertThat(message.expiresMs).isEqualTo(1_000 + 1_000 * 0xFFFF_FFFFL);
        for (int id : List.of(
                MqttProperties.PAYLOAD_FORMAT_INDICATOR,
                MqttProperties.CONTENT_TYPE,
                MqttProperties.RESPONSE_TOPIC,
                MqttProperties.CORRELATION_DATA,
                MqttProperties.USER_PROPERTY)) {
            assertThat(Packets.value(read, id)).isNotNull().isEqualTo(Packets.value(allProperties(), id));
        }
    }

    @Test
    void headersThatWouldMakeAMalformedPacketAreOmitted() {
        Message message = stored(
                List.of(
                        new RecordHeader("binary", new byte[] {-1}),
                        new RecordHeader("null", null),
                        new RecordHeader("long", "x".repeat(65_536).getBytes(StandardCharsets.UTF_8)),
                        MessageHeaders.text("zero", "\0"),
                        MessageHeaders.text(MessageHeaders.RESPONSE_TOPIC, "a/#"),
                        MessageHeaders.text(MessageHeaders.EXPIRY, "-1"),
                        MessageHeaders.text(MessageHeaders.CONTENT_TYPE, "first"),
                        MessageHeaders.text(MessageHeaders.CONTENT_TYPE, "second")),
                0);

        assertThat(message.properties).containsExactly(MqttProperties.CONTENT_TYPE, 0, 5, 'f', 'i', 'r', 's', 't');
        assertThat(message.expiresMs).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aMessageIsSentExactlyIfItsEncodingFitsTheClientsLimit() {
        List<Header> headers = List.of(new MessageHeaders("id", "o").of(1, false, allProperties()));
        for (int payloadBytes = 0; payloadBytes < 200; payloadBytes++) {
            Delivery delivery = new Delivery(stored(headers, payloadBytes))
                    .matching(new FilterOptions("#", payloadBytes % 2, false, false, 100 * payloadBytes));
            delivery.packetId = 1;
            ByteBuf encoded = encode(limitedTo(1 << 20), delivery);

            assertThat(encode(limitedTo(encoded.readableBytes()), delivery)).isEqualTo(encoded);
            assertThat(encode(limitedTo(encoded.readableBytes() - 1), delivery).readableBytes())
                    .isZero();
            MqttPublishMessage decoded = decode(encoded);
            assertThat(decoded.content().readableBytes()).isEqualTo(payloadBytes);
            assertThat(Packets.number(decoded.variableHeader().properties(), MqttProperties.SUBSCRIPTION_IDENTIFIER, 0))
                    .isEqualTo(100L * payloadBytes);
        }
    }

    @Test
    void anAliasReplacesItsNameFromTheSecondMessage() {
        MqttProperties connect = new MqttProperties();
        Packets.put(connect, MqttProperties.TOPIC_ALIAS_MAXIMUM, 1);
        Packets packets = new Packets(true, connect);

        assertThat(Stream.of("a", "b", "a", "b")
                        .map(name -> decode(
                                        encode(packets, new Delivery(new Message(SOURCE, name, 0, null, List.of()))))
                                .variableHeader())
                        .map(header -> header.topicName()
                                + Packets.number(header.properties(), MqttProperties.TOPIC_ALIAS, 0)))
                .containsExactly("a1", "b0", "1", "b0");
    }

    private static ByteBuf encode(Packets packets, Delivery delivery) {
        ByteBuf out = Unpooled.buffer();
        assertThat(packets.writePublish(out, delivery, 0)).isEqualTo(out.isReadable());
        return out;
    }

    /** Netty's decoder learns the version from a CONNECT. */
    private static MqttPublishMessage decode(ByteBuf packet) {
        EmbeddedChannel channel = new EmbeddedChannel(MqttEncoder.INSTANCE, new MqttDecoder());
        channel.writeOutbound(MqttMessageBuilders.connect()
                .clientId("c")
                .protocolVersion(MqttVersion.MQTT_5)
                .build());
        channel.releaseOutbound();
        channel.writeInbound(packet);
        return channel.readInbound();
    }

    private static Packets limitedTo(int bytes) {
        MqttProperties connect = new MqttProperties();
        Packets.put(connect, MqttProperties.MAXIMUM_PACKET_SIZE, bytes);
        return new Packets(true, connect);
    }

    @Test
    void everyReasonHasAValidConnAckOrNone() {
        assertThat(Reason.values())
                .allMatch(reason -> reason.inConnAck(false).stream().allMatch(code -> code.byteValue() <= 5));
        assertThat(Reason.TAKEN_OVER.inConnAck(true)).contains(MqttConnectReturnCode.CONNECTION_REFUSED_SERVER_BUSY);
    }
}
