package io.braid.broker.mqtt;

import io.netty.handler.codec.mqtt.MqttProperties;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/** Converts the flags and properties of a client's messages to the headers that {@link Message} reads. Immutable. */
final class MessageHeaders {
    static final String PREFIX = "mqtt.";
    static final String CLIENT_ID = "mqtt.client.id";
    static final String OWNER = "mqtt.owner";
    static final String QOS = "mqtt.qos";
    static final String RETAIN = "mqtt.retain";
    static final String EXPIRY = "mqtt.expiry";
    static final String CONTENT_TYPE = "mqtt.content.type";
    static final String RESPONSE_TOPIC = "mqtt.response.topic";
    static final String CORRELATION_DATA = "mqtt.correlation.data";
    static final String UTF8 = "mqtt.utf8";
    static final String ESCAPED = "mqtt.user.";

    /** The header of a retained message that ties it to one incarnation of its topic. */
    static final String TOPIC_ID = "mqtt.topic.id";

    /** The header of a retained message that names its {@link RetainedStore.Origin}. */
    static final String SESSION = "mqtt.session";

    private static final int MAX_USER_PROPERTIES = 1_000;
    private static final List<Header> QOS_HEADERS = List.of(text(QOS, "0"), text(QOS, "1"), text(QOS, "2"));

    /** The headers that identify the client. Only the owner is verified. */
    private final Header[] sender;

    MessageHeaders(String clientId, String owner) {
        Header id = text(CLIENT_ID, clientId);
        this.sender = owner.equals(Access.ANONYMOUS) ? new Header[] {id} : new Header[] {id, text(OWNER, owner)};
    }

    int senderBytes() {
        return sender[0].value().length + (sender.length > 1 ? sender[1].value().length : 0);
    }

    static Header text(String name, String value) {
        return new RecordHeader(name, value.getBytes(StandardCharsets.UTF_8));
    }

    Header[] of(int qos, boolean retain, MqttProperties properties) {
        Header[] basic = Arrays.copyOf(sender, sender.length + 1);
        basic[sender.length] = QOS_HEADERS.get(qos);
        if (!retain && properties.listAll().isEmpty()) {
            return basic;
        }
        List<Header> headers = new ArrayList<>(List.of(basic));
        if (retain) {
            headers.add(text(RETAIN, "1"));
        }
        long expiry = Packets.number(properties, MqttProperties.PUBLICATION_EXPIRY_INTERVAL, -1);
        if (expiry >= 0) {
            headers.add(text(EXPIRY, Long.toString(expiry)));
        }
        if (Packets.number(properties, MqttProperties.PAYLOAD_FORMAT_INDICATOR, 0) == 1) {
            headers.add(text(UTF8, "1"));
        }
        if (Packets.value(properties, MqttProperties.CONTENT_TYPE) instanceof String type) {
            headers.add(text(CONTENT_TYPE, type));
        }
        if (Packets.value(properties, MqttProperties.RESPONSE_TOPIC) instanceof String name) {
            if (!TopicFilter.isName(name)) {
                throw Reason.PROTOCOL_ERROR.because("the response topic '" + name + "' is empty or has a wildcard");
            }
            headers.add(text(RESPONSE_TOPIC, name));
        }
        if (Packets.value(properties, MqttProperties.CORRELATION_DATA) instanceof byte[] data) {
            headers.add(new RecordHeader(CORRELATION_DATA, data));
        }
        List<?> pairs = properties.getProperties(MqttProperties.USER_PROPERTY);
        if (pairs.size() > MAX_USER_PROPERTIES) {
            throw Reason.QUOTA_EXCEEDED.because(
                    "the message has " + pairs.size() + " user properties; send at most " + MAX_USER_PROPERTIES);
        }
        for (Object property : pairs) {
            MqttProperties.StringPair pair = ((MqttProperties.UserProperty) property).value();
            headers.add(text(pair.key.startsWith(PREFIX) ? ESCAPED + pair.key : pair.key, pair.value));
        }
        return headers.toArray(Header[]::new);
    }
}
