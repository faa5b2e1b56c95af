package io.braid.broker.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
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

/**
 * Creates the packets for one client, within the limits of its CONNECT. It writes messages and their replies itself, because
 * Netty's encoder needs a buffer for each packet. Owned by the client's event loop.
 */
final class Packets {
    /** The number of topic aliases in each direction. */
    static final int MAX_ALIASES = 16;

    private static final int ALIAS_BYTES = 3;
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
        return new MqttFixedHeader(type, false, MqttQoS.AT_MOST_ONCE, false, 0);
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

    /** Writes a successful PUBACK, PUBREC, PUBREL or PUBCOMP. */
    static void writeReply(ByteBuf out, MqttMessageType type, int packetId) {
        int flags = type == MqttMessageType.PUBREL ? 2 : 0;
        out.writeInt((type.value() << 28) | (flags << 24) | (Short.BYTES << 16) | packetId);
    }

    MqttMessage reply(MqttMessageType type, int packetId, Rejection cause) {
        return new MqttMessage(
                header(type),
                new MqttPubReplyMessageVariableHeader(
                        packetId, (byte) cause.reason.code, explain(cause, wantsProblems)));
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

    /** Writes the PUBLISH of a delivery. Returns false if the client accepts no packet of its size. */
    boolean writePublish(ByteBuf out, Delivery delivery, long nowMs) {
        Message message = delivery.message;
        boolean expires = message.expiresMs != Long.MAX_VALUE;
        int propertyBytes = message.properties.length + (expires ? 1 + Integer.BYTES : 0);
        for (int id : delivery.ids) {
            propertyBytes += 1 + ByteUtils.sizeOfUnsignedVarint(id);
        }
        int nameBytes = message.nameBytes.length;
        if (!fits(length(delivery, nameBytes, propertyBytes))) {
            return false;
        }
        int alias = 0;
        if (maxAliases > 0
                && nameBytes <= MAX_ALIASED_BYTES
                && fits(length(delivery, nameBytes, propertyBytes + ALIAS_BYTES))) {
            nameBytes = aliases.containsKey(message.name) ? 0 : nameBytes;
            alias = aliasOf(message.name);
            propertyBytes += alias > 0 ? ALIAS_BYTES : 0;
        }
        out.writeByte((MqttMessageType.PUBLISH.value() << 4)
                | (delivery.repeated ? 8 : 0)
                | (delivery.qos << 1)
                | (delivery.retain ? 1 : 0));
        writeVarint(out, length(delivery, nameBytes, propertyBytes));
        out.writeShort(nameBytes).writeBytes(message.nameBytes, 0, nameBytes);
        if (delivery.qos > 0) {
            out.writeShort(delivery.packetId);
        }
        if (version5) {
            writeVarint(out, propertyBytes);
            out.writeBytes(message.properties);
            if (expires) {
                out.writeByte(MqttProperties.PUBLICATION_EXPIRY_INTERVAL).writeInt((int)
                        Math.min(Message.MAX_EXPIRY_SECONDS, Math.max(0, message.expiresMs - nowMs + 999) / 1000));
            }
            delivery.ids.forEach(id -> writeVarint(out.writeByte(MqttProperties.SUBSCRIPTION_IDENTIFIER), id));
            if (alias > 0) {
                out.writeByte(MqttProperties.TOPIC_ALIAS).writeShort(alias);
            }
        }
        out.writeBytes(message.payload);
        return true;
    }

    /** Returns the alias of a name, or 0. The first names get one. */
    private int aliasOf(String name) {
        if (aliases.size() < maxAliases) {
            aliases = aliases.isEmpty() ? new HashMap<>() : aliases;
            aliases.putIfAbsent(name, aliases.size() + 1);
        }
        return aliases.getOrDefault(name, 0);
    }

    /** Returns the size of a PUBLISH without its fixed header. */
    private int length(Delivery delivery, int nameBytes, int propertyBytes) {
        return Short.BYTES
                + nameBytes
                + (delivery.qos > 0 ? Short.BYTES : 0)
                + (version5 ? ByteUtils.sizeOfUnsignedVarint(propertyBytes) + propertyBytes : 0)
                + delivery.message.payload.length;
    }

    private boolean fits(int length) {
        return 1 + ByteUtils.sizeOfUnsignedVarint(length) + length <= maxPacketBytes;
    }

    private static void writeVarint(ByteBuf out, int value) {
        int rest = value;
        for (; rest > 0x7F; rest >>>= 7) {
            out.writeByte(rest | 0x80);
        }
        out.writeByte(rest);
    }
}
