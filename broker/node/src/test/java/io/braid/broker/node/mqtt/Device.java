package io.braid.broker.node.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.PublishBuilder;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * A blocking MQTT client that sends only the packets that a test chooses, so it can withhold, repeat or corrupt them. Every
 * method throws an {@link IOException} if the node has closed the connection. Owned by one thread.
 */
public final class Device implements AutoCloseable {
    /** The result of {@link #awaitClosed} if the node sent no reason code. */
    static final int NO_REASON = -1;

    private static final int TIMEOUT_MS = Integer.getInteger("braid.mqtt.timeout.ms", 90_000);

    private final Socket socket;
    private final EmbeddedChannel codec = new EmbeddedChannel(MqttEncoder.INSTANCE, new MqttDecoder(8 << 20));
    private final Queue<Delivery> deliveries = new ArrayDeque<>();
    private final Queue<MqttMessage> responses = new ArrayDeque<>();
    private final byte[] buffer = new byte[16 << 10];
    private MqttConnAckVariableHeader connack;

    record Delivery(
            String name,
            String payload,
            int qos,
            boolean retain,
            boolean dup,
            int packetId,
            MqttProperties properties) {}

    Device(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);
    }

    public Device(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /** Returns the CONNACK's code. */
    int tryConnect(ConnectBuilder connect) throws IOException {
        send(connect.build());
        connack = ((MqttConnAckMessage) expect(MqttMessageType.CONNACK)).variableHeader();
        return Byte.toUnsignedInt(connack.connectReturnCode().byteValue());
    }

    public Device connect(ConnectBuilder connect) throws IOException {
        assertThat(tryConnect(connect)).as("the code of %s", connack).isZero();
        return this;
    }

    boolean accepted() {
        return connack.connectReturnCode().byteValue() == 0;
    }

    boolean resumed() {
        return connack.isSessionPresent();
    }

    Object connackProperty(int id) {
        return connack.properties().getProperty(id).value();
    }

    /** Returns the granted QoS, or the reason for the rejection. */
    int trySubscribe(String filter, MqttSubscriptionOption options, MqttProperties properties) throws IOException {
        send(MqttMessageBuilders.subscribe()
                .messageId(1)
                .addSubscription(filter, options)
                .properties(properties)
                .build());
        return ((MqttSubAckMessage) expect(MqttMessageType.SUBACK))
                .payload()
                .reasonCodes()
                .get(0);
    }

    int trySubscribe(String filter, int qos) throws IOException {
        return trySubscribe(
                filter, MqttSubscriptionOption.onlyFromQos(MqttQoS.valueOf(qos)), MqttProperties.NO_PROPERTIES);
    }

    /** Subscribes with QoS 1. */
    public Device subscribe(String... filters) throws IOException {
        for (String filter : filters) {
            assertThat(trySubscribe(filter, 1)).as(filter).isEqualTo(1);
        }
        return this;
    }

    void unsubscribe(String filter) throws IOException {
        send(MqttMessageBuilders.unsubscribe()
                .messageId(1)
                .addTopicFilter(filter)
                .build());
        expect(MqttMessageType.UNSUBACK);
    }

    /** Completes the exchange that the message's QoS requires, and returns the reason code. */
    int tryPublish(PublishBuilder builder) throws IOException {
        MqttPublishMessage message = builder.build();
        int qos = message.fixedHeader().qosLevel().value();
        int packetId = message.variableHeader().packetId();
        send(message);
        int code = qos == 0 ? 0 : awaitReply(qos == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC, packetId);
        if (qos == 2 && code < Packets.FAILURE) {
            send(Packets.reply(MqttMessageType.PUBREL, packetId));
            return awaitReply(MqttMessageType.PUBCOMP, packetId);
        }
        return code;
    }

    public Device publish(PublishBuilder message) throws IOException {
        assertThat(tryPublish(message)).as("the reason code").isZero();
        return this;
    }

    public Device publish(String name, String... payloads) throws IOException {
        for (String payload : payloads) {
            publish(Packets.message(name, payload));
        }
        return this;
    }

    /** Returns the reason code of the next response, which must have this type and packet id. */
    int awaitReply(MqttMessageType type, int packetId) throws IOException {
        var reply = (MqttPubReplyMessageVariableHeader) expect(type).variableHeader();
        assertThat(reply.messageId()).as("the packet id of the %s", type).isEqualTo(packetId);
        return Byte.toUnsignedInt(reply.reasonCode());
    }

    /** Returns the next message without acknowledging it. */
    Delivery take() throws IOException {
        while (deliveries.isEmpty()) {
            read();
        }
        return deliveries.remove();
    }

    Delivery acknowledge(Delivery delivery) throws IOException {
        if (delivery.qos() == 1) {
            send(Packets.reply(MqttMessageType.PUBACK, delivery.packetId()));
        } else if (delivery.qos() == 2) {
            send(Packets.reply(MqttMessageType.PUBREC, delivery.packetId()));
            awaitReply(MqttMessageType.PUBREL, delivery.packetId());
            send(Packets.reply(MqttMessageType.PUBCOMP, delivery.packetId()));
        }
        return delivery;
    }

    Delivery receive() throws IOException {
        return acknowledge(take());
    }

    /** Returns the payloads before the next message with the payload {@code end}, which proves that no other is on its way. */
    public List<String> receiveUntilEnd() throws IOException {
        List<String> payloads = new ArrayList<>();
        for (String payload = receive().payload();
                !payload.equals("end");
                payload = receive().payload()) {
            payloads.add(payload);
        }
        return payloads;
    }

    /** Returns the number of untaken messages that arrived before the response to a PINGREQ. */
    int ping() throws IOException {
        send(MqttMessage.PINGREQ);
        expect(MqttMessageType.PINGRESP);
        return deliveries.size();
    }

    public void disconnect() throws IOException {
        send(MqttMessage.DISCONNECT);
        awaitClosed();
    }

    /** Waits until the node closes the connection, and returns the reason code of its DISCONNECT. */
    int awaitClosed() {
        try {
            while (true) {
                read();
            }
        } catch (IOException closed) {
            return responses.stream()
                    .filter(packet -> packet.fixedHeader().messageType() == MqttMessageType.DISCONNECT)
                    .map(packet -> (MqttReasonCodeAndPropertiesVariableHeader) packet.variableHeader())
                    .mapToInt(header -> Byte.toUnsignedInt(header.reasonCode()))
                    .findFirst()
                    .orElse(NO_REASON);
        }
    }

    /** Sends the packets in one write. */
    void send(MqttMessage... packets) throws IOException {
        codec.writeOutbound((Object[]) packets);
        ByteBuf bytes = Unpooled.wrappedBuffer(codec.outboundMessages().toArray(ByteBuf[]::new));
        codec.outboundMessages().clear();
        try {
            send(ByteBufUtil.getBytes(bytes));
        } finally {
            bytes.release();
        }
    }

    void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    private MqttMessage expect(MqttMessageType type) throws IOException {
        while (responses.isEmpty() || responses.element().fixedHeader().messageType() == MqttMessageType.DISCONNECT) {
            read();
        }
        assertThat(responses.element().fixedHeader().messageType())
                .as("%s", responses)
                .isEqualTo(type);
        return responses.remove();
    }

    private void read() throws IOException {
        int length;
        try {
            length = socket.getInputStream().read(buffer);
        } catch (SocketTimeoutException e) {
            throw new AssertionError("the node sent nothing more after " + responses + " and " + deliveries, e);
        }
        if (length < 0) {
            throw new EOFException("the node closed the connection after " + responses);
        }
        codec.writeInbound(Unpooled.copiedBuffer(buffer, 0, length));
        for (MqttMessage packet; (packet = codec.readInbound()) != null; ) {
            assertThat(packet.decoderResult().cause()).isNull();
            if (packet instanceof MqttPublishMessage message) {
                deliveries.add(new Delivery(
                        message.variableHeader().topicName(),
                        message.payload().toString(UTF_8),
                        message.fixedHeader().qosLevel().value(),
                        message.fixedHeader().isRetain(),
                        message.fixedHeader().isDup(),
                        message.variableHeader().packetId(),
                        message.variableHeader().properties()));
                message.release();
            } else {
                responses.add(packet);
            }
        }
    }

    /** Drops the connection without a DISCONNECT. */
    @Override
    public void close() throws IOException {
        socket.close();
        codec.finishAndReleaseAll();
    }
}
