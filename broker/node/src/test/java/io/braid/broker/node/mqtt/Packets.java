package io.braid.broker.node.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.PublishBuilder;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.MqttProperty;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.util.stream.Stream;

/** Builds the packets of a {@link Device}, and names the reason codes of MQTT 5. */
public final class Packets {
    static final int FAILURE = 0x80;
    static final int BAD_PASSWORD = 0x86;
    static final int NOT_AUTHORIZED = 0x87;
    static final int KEEP_ALIVE_TIMEOUT = 0x8D;
    static final int TAKEN_OVER = 0x8E;
    static final int RECEIVE_MAXIMUM_EXCEEDED = 0x93;
    static final int QUOTA_EXCEEDED = 0x97;
    static final int INVALID_PAYLOAD = 0x99;

    private Packets() {}

    /** Starts a version 5 session that ends with its connection. */
    public static ConnectBuilder clean(String clientId) {
        return MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_5)
                .clientId(clientId)
                .cleanSession(true);
    }

    /** Starts or resumes a version 5 session that lasts for an hour without a connection. */
    public static ConnectBuilder persistent(String clientId) {
        return clean(clientId).cleanSession(false).properties(number(MqttProperties.SESSION_EXPIRY_INTERVAL, 3600));
    }

    public static ConnectBuilder withWill(ConnectBuilder connect, String name, String payload) {
        return connect.willFlag(true)
                .willQoS(MqttQoS.AT_LEAST_ONCE)
                .willTopic(name)
                .willMessage(payload.getBytes(UTF_8));
    }

    /** Starts a message with QoS 1. */
    public static PublishBuilder message(String name, String payload) {
        return MqttMessageBuilders.publish()
                .topicName(name)
                .qos(MqttQoS.AT_LEAST_ONCE)
                .messageId(1)
                .payload(Unpooled.copiedBuffer(payload, UTF_8));
    }

    /** Returns a PUBACK, PUBREC, PUBREL or PUBCOMP. */
    static MqttMessage reply(MqttMessageType type, int packetId) {
        MqttQoS flags = type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
        return new MqttMessage(
                new MqttFixedHeader(type, false, flags, false, 0), MqttMessageIdVariableHeader.from(packetId));
    }

    static MqttProperties number(int property, int value) {
        return properties(new IntegerProperty(property, value));
    }

    static MqttProperties properties(MqttProperty<?>... entries) {
        MqttProperties properties = new MqttProperties();
        Stream.of(entries).forEach(properties::add);
        return properties;
    }
}
