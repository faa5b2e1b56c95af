package io.braid.broker.mqtt;

import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.text.Utf8;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttProperties;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/** A record as subscribers receive it. They share it, and it retains no page. Unchanged after its construction. */
final class Message {
    private static final int MAX_STRING_BYTES = 65_535;
    private static final int OBJECT_BYTES = 200;
    private static final int PROPERTY_OBJECT_BYTES = 150;
    private static final long MAX_EXPIRY_SECONDS = 0xFFFF_FFFFL;
    private static final byte[] EMPTY = {};

    final Source source;

    final String name;
    final int nameBytes;
    final byte[] payload;
    int qos = 2;
    boolean retain;
    long expiresMs = Long.MAX_VALUE;

    /** The properties that are the same for all subscribers, and their encoded size. */
    final List<MqttProperties.MqttProperty<?>> properties = new ArrayList<>(0);

    int propertyBytes;
    private byte[] publisher = EMPTY;
    private byte[] owner = EMPTY;

    /** @param payload null for a tombstone */
    Message(Source source, String name, long timestampMs, byte[] payload, List<Header> headers) {
        this.source = source;
        this.name = name;
        this.nameBytes = ByteBufUtil.utf8Bytes(name);
        this.payload = payload == null ? EMPTY : payload;
        for (Header header : headers) {
            if (header.value() != null && header.value().length <= MAX_STRING_BYTES) {
                add(header.key(), header.value(), timestampMs);
            }
        }
    }

    static Message of(TopicImage topic, int partition, int epoch, String name, Record record) {
        return new Message(
                new Source(topic.name(), topic.id(), partition, record.offset(), epoch),
                name,
                record.timestamp(),
                Utils.toNullableArray(record.value()),
                Arrays.asList(record.headers()));
    }

    static Message of(TopicImage topic, String name, KeyRecord record) {
        return new Message(
                new Source(topic.name(), topic.id(), record.partition(), record.offset(), record.leaderEpoch()),
                name,
                record.timestampMs(),
                record.value(),
                record.headers());
    }

    /** Returns the name that a key stands for, or null if it is none. */
    static String nameOf(ByteBuffer key) {
        return key == null || key.remaining() > MAX_STRING_BYTES
                ? null
                : Utf8.decode(key).filter(TopicFilter::isName).orElse(null);
    }

    /** Ignores a value that a subscriber would have to treat as malformed, because any producer can write headers. */
    private void add(String key, byte[] value, long timestampMs) {
        switch (key) {
            case MessageHeaders.CLIENT_ID -> publisher = value;
            case MessageHeaders.OWNER -> owner = value;
            case MessageHeaders.QOS -> qos = isDigit(value, '0') ? 0 : isDigit(value, '1') ? 1 : 2;
            case MessageHeaders.RETAIN -> retain = isDigit(value, '1');
            case MessageHeaders.EXPIRY ->
                text(value)
                        .filter(seconds -> seconds.matches("[0-9]{1,10}"))
                        .ifPresent(seconds ->
                                expiresMs = timestampMs + 1000 * Math.min(MAX_EXPIRY_SECONDS, Long.parseLong(seconds)));
            case MessageHeaders.UTF8 -> {
                if (isDigit(value, '1')) {
                    add(new MqttProperties.IntegerProperty(MqttProperties.PAYLOAD_FORMAT_INDICATOR, 1), 2);
                }
            }
            case MessageHeaders.CONTENT_TYPE -> addString(MqttProperties.CONTENT_TYPE, text(value), value.length);
            case MessageHeaders.RESPONSE_TOPIC ->
                addString(MqttProperties.RESPONSE_TOPIC, text(value).filter(TopicFilter::isName), value.length);
            case MessageHeaders.CORRELATION_DATA ->
                add(new MqttProperties.BinaryProperty(MqttProperties.CORRELATION_DATA, value), 3 + value.length);
            default -> {
                if (key.startsWith(MessageHeaders.ESCAPED)) {
                    addPair(key.substring(MessageHeaders.ESCAPED.length()), value);
                } else if (!key.startsWith(MessageHeaders.PREFIX)) {
                    addPair(key, value);
                }
            }
        }
    }

    private void addString(int id, Optional<String> value, int sizeBytes) {
        value.ifPresent(text -> add(new MqttProperties.StringProperty(id, text), 3 + sizeBytes));
    }

    private void addPair(String key, byte[] value) {
        int keyBytes = ByteBufUtil.utf8Bytes(key);
        if (keyBytes <= MAX_STRING_BYTES && key.indexOf('\0') < 0) {
            text(value).ifPresent(text -> add(new MqttProperties.UserProperty(key, text), 5 + keyBytes + value.length));
        }
    }

    private void add(MqttProperties.MqttProperty<?> property, int sizeBytes) {
        int id = property.propertyId();
        if (id == MqttProperties.USER_PROPERTY || properties.stream().noneMatch(known -> known.propertyId() == id)) {
            properties.add(property);
            propertyBytes += sizeBytes;
        }
    }

    private static boolean isDigit(byte[] value, char digit) {
        return value.length == 1 && value[0] == digit;
    }

    private static Optional<String> text(byte[] value) {
        return Utf8.decode(ByteBuffer.wrap(value)).filter(text -> text.indexOf('\0') < 0);
    }

    boolean isFrom(Connection client) {
        return Utils.utf8(publisher).equals(client.clientId)
                && (owner.length == 0 ? Access.ANONYMOUS : Utils.utf8(owner)).equals(client.access.owner());
    }

    int heapBytes() {
        return OBJECT_BYTES
                + nameBytes
                + payload.length
                + publisher.length
                + owner.length
                + propertyBytes
                + PROPERTY_OBJECT_BYTES * properties.size();
    }
}
