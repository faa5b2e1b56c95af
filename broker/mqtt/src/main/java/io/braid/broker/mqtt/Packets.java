package io.braid.broker.mqtt;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubAckPayload;
import io.netty.handler.codec.mqtt.MqttUnsubAckMessage;
import io.netty.handler.codec.mqtt.MqttUnsubAckPayload;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Creates the packets for one client, within the limits of its CONNECT. Owned by its event loop. */
final class Packets {
    /** The number of topic aliases in each direction. */
    static final int MAX_ALIASES = 16;

    private static final int MAX_ALIASED_BYTES = 256;
    private static final int MAX_PACKET_BYTES = (1 << 28) + 4;

    /** A client with a lower limit receives no reason strings, which could exceed it. */
    private static final int EXPLAINED_BYTES = 16 << 10;

    final boolean version5;
    private final long maxPacketBytes;
    private final long maxAliases;
    private final boolean wantsProblems;
    private Map<String, Integer> aliases = Map.of();

    Packets(boolean version5, MqttProperties connect) {
        this.version5 = version5;
        this.maxPacketBytes =
                Math.min(MAX_PACKET_BYTES, number(connect, MqttProperties.MAXIMUM_PACKET_SIZE, MAX_PACKET_BYTES));
        this.maxAliases = Math.min(MAX_ALIASES, number(connect, MqttProperties.TOPIC_ALIAS_MAXIMUM, 0));
        this.wantsProblems = number(connect, MqttProperties.REQUEST_PROBLEM_INFORMATION, 1) != 0;
    }

    /** Returns the value of a property, or null. */
    static Object value(MqttProperties properties, int id) {
        MqttProperties.MqttProperty<?> property = properties.getProperty(id);
        return property == null ? null : property.value();
    }

    static long number(MqttProperties properties, int id, long fallback) {
        return value(properties, id) instanceof Integer number ? Integer.toUnsignedLong(number) : fallback;
    }

    static void put(MqttProperties properties, int id, long number) {
        properties.add(new MqttProperties.IntegerProperty(id, (int) number));
    }

    /** Returns the most heap that the aliases can need. */
    long aliasBytes() {
        return maxAliases * (MAX_ALIASED_BYTES + 100);
    }

    private static MqttFixedHeader header(MqttMessageType type) {
        MqttQoS flags = type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
        return new MqttFixedHeader(type, false, flags, false, 0);
    }

    static MqttMessage connAck(MqttConnectReturnCode code, boolean sessionPresent, MqttProperties properties) {
        return new MqttConnAckMessage(
                header(MqttMessageType.CONNACK), new MqttConnAckVariableHeader(code, sessionPresent, properties));
    }

    /** Returns the last packet of a rejected connection, if the version has one. */
    Optional<MqttMessage> farewell(Rejection cause, boolean connected) {
        if (!connected) {
            return cause.reason.inConnAck(version5).map(code -> connAck(code, false, explain(cause, true)));
        }
        return Optional.of(new MqttMessage(
                        header(MqttMessageType.DISCONNECT),
                        new MqttReasonCodeAndPropertiesVariableHeader((byte) cause.reason.code, explain(cause, true))))
                .filter(any -> version5);
    }

    /** Returns a PUBACK, PUBREC, PUBREL or PUBCOMP. */
    static MqttMessage reply(MqttMessageType type, int packetId, int code) {
        return reply(type, packetId, code, MqttProperties.NO_PROPERTIES);
    }

    MqttMessage reply(MqttMessageType type, int packetId, Rejection cause) {
        return reply(type, packetId, cause.reason.code, explain(cause, wantsProblems));
    }

    private static MqttMessage reply(MqttMessageType type, int packetId, int code, MqttProperties properties) {
        return new MqttMessage(header(type), new MqttPubReplyMessageVariableHeader(packetId, (byte) code, properties));
    }

    /** @param cause one of the rejections among the codes, or null */
    MqttMessage subAck(int packetId, int[] codes, Rejection cause) {
        return new MqttSubAckMessage(
                header(MqttMessageType.SUBACK),
                new MqttMessageIdAndPropertiesVariableHeader(packetId, explain(cause, wantsProblems)),
                new MqttSubAckPayload(Arrays.stream(codes)
                        .map(code -> version5 ? code : Math.min(code, Reason.UNSPECIFIED.code))
                        .toArray()));
    }

    MqttMessage unsubAck(int packetId, short[] codes) {
        return new MqttUnsubAckMessage(
                header(MqttMessageType.UNSUBACK),
                new MqttMessageIdAndPropertiesVariableHeader(packetId, MqttProperties.NO_PROPERTIES),
                new MqttUnsubAckPayload(version5 ? codes : new short[0]));
    }

    private MqttProperties explain(Rejection cause, boolean wanted) {
        MqttProperties properties = new MqttProperties();
        if (cause != null && wanted && maxPacketBytes >= EXPLAINED_BYTES) {
            properties.add(new MqttProperties.StringProperty(MqttProperties.REASON_STRING, cause.summary()));
        }
        return properties;
    }

    /** Returns the PUBLISH of a delivery, or null if the client accepts no packet of its size. */
    MqttMessage publish(Delivery delivery, long nowMs) {
        Message message = delivery.message;
        String name = message.name;
        MqttProperties properties = MqttProperties.NO_PROPERTIES;
        if (version5) {
            properties = new MqttProperties();
            message.properties.forEach(properties::add);
            int propertyBytes = message.propertyBytes;
            if (message.expiresMs != Long.MAX_VALUE) {
                put(
                        properties,
                        MqttProperties.PUBLICATION_EXPIRY_INTERVAL,
                        Math.max(0, message.expiresMs - nowMs + 999) / 1000);
                propertyBytes += 5;
            }
            for (int id : delivery.ids) {
                put(properties, MqttProperties.SUBSCRIPTION_IDENTIFIER, id);
                propertyBytes += 1 + ByteUtils.sizeOfUnsignedVarint(id);
            }
            if (!fits(delivery, propertyBytes)) {
                return null;
            }
            Integer alias = aliases.get(name);
            if (maxAliases > 0 && message.nameBytes <= MAX_ALIASED_BYTES && fits(delivery, propertyBytes + 3)) {
                if (alias != null) {
                    put(properties, MqttProperties.TOPIC_ALIAS, alias);
                    name = "";
                } else if (aliases.size() < maxAliases) {
                    aliases = aliases.isEmpty() ? new HashMap<>() : aliases;
                    aliases.put(name, aliases.size() + 1);
                    put(properties, MqttProperties.TOPIC_ALIAS, aliases.size());
                }
            }
        }
        return new MqttPublishMessage(
                new MqttFixedHeader(
                        MqttMessageType.PUBLISH, delivery.repeated, MqttQoS.valueOf(delivery.qos), delivery.retain, 0),
                new MqttPublishVariableHeader(name, delivery.packetId, properties),
                Unpooled.wrappedBuffer(message.payload));
    }

    private boolean fits(Delivery delivery, int propertyBytes) {
        int length = 2
                + delivery.message.nameBytes
                + (delivery.qos > 0 ? 2 : 0)
                + ByteUtils.sizeOfUnsignedVarint(propertyBytes)
                + propertyBytes
                + delivery.message.payload.length;
        return 1 + ByteUtils.sizeOfUnsignedVarint(length) + length <= maxPacketBytes;
    }
}
