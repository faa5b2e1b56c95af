package io.braid.broker.mqtt;

import io.braid.broker.access.Caller;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.image.TopicImage;
import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectPayload;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** A validated CONNECT, with the values that the broker grants. Immutable. */
final class ConnectRequest {
    private static final int MAX_CLIENT_ID_BYTES = 1_024;
    private static final int MAX_KEEP_ALIVE_SECONDS = 65_535;
    private static final int HEADER_OBJECT_BYTES = 150;

    final String clientId;
    final long expirySeconds;
    final int keepAliveSeconds;

    /** The number of unacknowledged messages that the client may receive. */
    final int window;

    private final MqttConnectVariableHeader header;
    private final MqttConnectPayload payload;
    private final ConfigValues values;
    private final long requestedExpirySeconds;

    /** Throws a {@link Rejection} for an invalid packet. */
    ConnectRequest(MqttConnectMessage packet, ConfigValues values, NodeRuntime runtime) {
        this.header = packet.variableHeader();
        this.payload = packet.payload();
        this.values = values;
        MqttProperties properties = header.properties();
        boolean version5 = header.version() == 5;
        validate(version5, properties);
        clientId = payload.clientIdentifier().isEmpty() ? runtime.randomUuid().toString() : payload.clientIdentifier();
        requestedExpirySeconds = version5 || header.isCleanSession()
                ? Packets.number(properties, MqttProperties.SESSION_EXPIRY_INTERVAL, 0)
                : SessionStore.FOREVER;
        expirySeconds = Math.min(requestedExpirySeconds, values.get(MqttKeys.MAX_SESSION_EXPIRY_SECONDS));
        int asked = header.keepAliveTimeSeconds();
        int limit = values.get(MqttKeys.MAX_KEEP_ALIVE_SECONDS);
        keepAliveSeconds = version5 && (asked == 0 ? MAX_KEEP_ALIVE_SECONDS : asked) > limit ? limit : asked;
        window = (int) Math.min(
                values.get(MqttKeys.MAX_INFLIGHT),
                Packets.number(properties, MqttProperties.RECEIVE_MAXIMUM, Integer.MAX_VALUE));
    }

    private void validate(boolean version5, MqttProperties properties) {
        String id = payload.clientIdentifier();
        if (header.version() < 4) {
            throw Reason.UNSUPPORTED_VERSION.because("MQTT 3.1 is not supported; use 3.1.1 or 5");
        } else if (header.isWillFlag() ? header.willQos() > 2 : header.willQos() > 0 || header.isWillRetain()) {
            throw Reason.MALFORMED.because("the will's flags are invalid");
        } else if (!version5 && header.hasPassword() && !header.hasUserName()) {
            throw Reason.MALFORMED.because("in MQTT 3.1.1, a password needs a user name");
        } else if (header.isWillFlag() && (payload.willTopic() == null || !TopicFilter.isName(payload.willTopic()))) {
            throw Reason.INVALID_NAME.because("the will's topic is empty, too long or has a wildcard");
        } else if (Packets.number(properties, MqttProperties.RECEIVE_MAXIMUM, 1) == 0
                || Packets.number(properties, MqttProperties.MAXIMUM_PACKET_SIZE, 1) == 0) {
            throw Reason.PROTOCOL_ERROR.because("Receive Maximum and Maximum Packet Size must not be 0");
        } else if (Packets.value(properties, MqttProperties.AUTHENTICATION_METHOD) != null) {
            throw Reason.BAD_AUTHENTICATION_METHOD.because(
                    "enhanced authentication is not supported; send a token or password, or a certificate");
        } else if (id.isEmpty() && !version5 && !header.isCleanSession()) {
            throw Reason.INVALID_CLIENT_ID.because("a persistent session needs a client id");
        } else if (ByteBufUtil.utf8Bytes(id) > MAX_CLIENT_ID_BYTES) {
            throw Reason.INVALID_CLIENT_ID.because("the client id has more than " + MAX_CLIENT_ID_BYTES + " bytes");
        }
    }

    long willObjectBytes() {
        return (long) HEADER_OBJECT_BYTES
                * payload.willProperties()
                        .getProperties(MqttProperties.USER_PROPERTY)
                        .size();
    }

    /** Stores the will, and fails if the client may not publish it. */
    CompletableFuture<Optional<Will>> will(Worker worker, Access access) {
        if (!header.isWillFlag()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        access.checkName(payload.willTopic());
        TopicImage topic = worker.messages.topicOf(payload.willTopic());
        Caller caller = access.authorize(worker.services.authorizer(), AclOperation.WRITE, topic);
        Principal user = caller.principal();
        Header[] willHeaders = new MessageHeaders(clientId, access.owner())
                .of(header.willQos(), header.isWillRetain(), payload.willProperties());
        byte[] name = Utils.utf8(payload.willTopic());
        SimpleRecord message =
                new SimpleRecord(worker.runtime.wallMs(), name, payload.willMessageInBytes(), willHeaders);
        long id = worker.runtime.random().nextLong();
        return (header.isWillRetain() && message.value().hasRemaining()
                        ? worker.messages.checkRetainedLimit(access, topic, payload.willTopic())
                        : Worker.done())
                .thenCompose(allowed -> worker.messages.checkWill(
                        worker.sender(caller), topic, new MessageStore.Entry(message, header.isWillRetain())))
                .thenCompose(valid -> worker.wills.store(id, topic, message))
                .thenApply(stored -> Optional.of(new Will(
                        id,
                        user.type(),
                        user.name(),
                        access.address().getAddress().getAddress(),
                        Packets.number(payload.willProperties(), MqttProperties.WILL_DELAY_INTERVAL, 0),
                        stored,
                        topic.keyPlacement().partitionOf(name),
                        header.isWillRetain())));
    }

    MqttMessage connAck(boolean sessionPresent) {
        MqttProperties granted = new MqttProperties();
        Packets.put(granted, MqttProperties.RECEIVE_MAXIMUM, values.get(MqttKeys.MAX_INFLIGHT));
        Packets.put(granted, MqttProperties.MAXIMUM_PACKET_SIZE, values.get(MqttKeys.MAX_PACKET_BYTES));
        Packets.put(granted, MqttProperties.TOPIC_ALIAS_MAXIMUM, Packets.MAX_ALIASES);
        if (expirySeconds != requestedExpirySeconds) {
            Packets.put(granted, MqttProperties.SESSION_EXPIRY_INTERVAL, expirySeconds);
        }
        if (keepAliveSeconds != header.keepAliveTimeSeconds()) {
            Packets.put(granted, MqttProperties.SERVER_KEEP_ALIVE, keepAliveSeconds);
        }
        if (payload.clientIdentifier().isEmpty()) {
            granted.add(new MqttProperties.StringProperty(MqttProperties.ASSIGNED_CLIENT_IDENTIFIER, clientId));
        }
        return Packets.connAck(MqttConnectReturnCode.CONNECTION_ACCEPTED, sessionPresent, granted);
    }
}
