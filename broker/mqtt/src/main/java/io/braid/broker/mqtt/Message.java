package io.braid.broker.mqtt;

import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.text.Utf8;
import io.netty.handler.codec.mqtt.MqttProperties;
import java.nio.ByteBuffer;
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
    static final long MAX_EXPIRY_SECONDS = 0xFFFF_FFFFL;
    private static final byte[] EMPTY = {};

    final Source source;

    final String name;
    final byte[] nameBytes;
    final byte[] payload;
    int qos = 2;
    boolean retain;
    long expiresMs = Long.MAX_VALUE;

    /** The encoded properties that are the same for all subscribers. */
    final byte[] properties;

    private byte[] publisher = EMPTY;
    private byte[] owner = EMPTY;

    /** @param payload null for a tombstone */
    Message(Source source, String name, long timestampMs, byte[] payload, List<Header> headers) {
        this.source = source;
        this.name = name;
        this.nameBytes = Utils.utf8(name);
        this.payload = payload == null ? EMPTY : payload;
        Properties encoded = new Properties();
        for (Header header : headers) {
            if (header.value() != null && header.value().length <= MAX_STRING_BYTES) {
                add(header.key(), header.value(), timestampMs, encoded);
            }
        }
        this.properties = encoded.out == null ? EMPTY : encoded.out.toByteArray();
    }

    /** Encodes properties. Only a user property may occur twice. */
    private static final class Properties {
        ByteWriter out;
        long added;

        boolean start(int id) {
            if (id != MqttProperties.USER_PROPERTY && (added & (1L << id)) != 0) {
                return false;
            }
            added |= 1L << id;
            out = out == null ? new ByteWriter() : out;
            out.writeByte(id);
            return true;
        }

        void add(int id, byte[]... fields) {
            if (start(id)) {
                for (byte[] field : fields) {
                    out.writeInt16((short) field.length);
                    out.writeRaw(field);
                }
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
    private void add(String key, byte[] value, long timestampMs, Properties encoded) {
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
                if (isDigit(value, '1') && encoded.start(MqttProperties.PAYLOAD_FORMAT_INDICATOR)) {
                    encoded.out.writeByte(1);
                }
            }
            case MessageHeaders.CONTENT_TYPE ->
                text(value).ifPresent(valid -> encoded.add(MqttProperties.CONTENT_TYPE, value));
            case MessageHeaders.RESPONSE_TOPIC ->
                text(value)
                        .filter(TopicFilter::isName)
                        .ifPresent(valid -> encoded.add(MqttProperties.RESPONSE_TOPIC, value));
            case MessageHeaders.CORRELATION_DATA -> encoded.add(MqttProperties.CORRELATION_DATA, value);
            default -> {
                boolean escaped = key.startsWith(MessageHeaders.ESCAPED);
                byte[] property = Utils.utf8(escaped ? key.substring(MessageHeaders.ESCAPED.length()) : key);
                if ((escaped || !key.startsWith(MessageHeaders.PREFIX))
                        && property.length <= MAX_STRING_BYTES
                        && text(property).isPresent()
                        && text(value).isPresent()) {
                    encoded.add(MqttProperties.USER_PROPERTY, property, value);
                }
            }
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
                + 2 * nameBytes.length
                + payload.length
                + publisher.length
                + owner.length
                + properties.length;
    }
}
