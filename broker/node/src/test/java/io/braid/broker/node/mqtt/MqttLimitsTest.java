package io.braid.broker.node.mqtt;

import static io.braid.broker.node.mqtt.Packets.clean;
import static io.braid.broker.node.mqtt.Packets.message;
import static io.braid.broker.node.mqtt.Packets.persistent;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBACK;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.Limit;
import io.braid.broker.node.Waits;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a faulty, greedy or slow device affects only its own connection. */
class MqttLimitsTest extends MqttNodeCases {
    private static final int PACKET_BYTES = 200_000;
    private static final int IN_FLIGHT = 8;
    private static final int SUBSCRIPTIONS = 5;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        startNode(
                data,
                "mqtt.max.packet.bytes",
                "" + PACKET_BYTES,
                "mqtt.max.inflight",
                "" + IN_FLIGHT,
                "mqtt.max.subscriptions",
                "" + SUBSCRIPTIONS,
                "mqtt.max.keepalive.seconds",
                "600",
                "mqtt.max.session.expiry.seconds",
                "900",
                "mqtt.memory.percent",
                "1");
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }

    @Test
    void connackAnnouncesTheLimits() throws Exception {
        Device device = connect(persistent("announced").keepAlive(6000));

        assertThat(IntStream.of(
                                MqttProperties.MAXIMUM_PACKET_SIZE,
                                MqttProperties.RECEIVE_MAXIMUM,
                                MqttProperties.SERVER_KEEP_ALIVE,
                                MqttProperties.SESSION_EXPIRY_INTERVAL)
                        .mapToObj(device::connackProperty))
                .containsExactly(PACKET_BYTES, IN_FLIGHT, 600, 900);
    }

    /** The reason codes are hexadecimal: 81 is a malformed packet, and 82 a protocol error. The others are more specific. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
                    reserved packet type       | 00 00                                  | 81 82
                    length of five bytes       | 30 ff ff ff ff 01                      | 81
                    packet above the limit     | 30 ff ff 7f                            | 95
                    QoS 3                      | 36 06 0001 61 0001 00                  | 81
                    packet id 0                | 32 06 0001 61 0000 00                  | 81 82
                    name beyond the packet     | 30 04 0009 61 00                       | 81
                    invalid UTF-8              | 30 04 0001 ff 00                       | 81 90
                    null character             | 30 04 0001 00 00                       | 81 90
                    wildcard in a name         | 30 04 0001 23 00                       | 81 82 90
                    empty name                 | 30 03 0000 00                          | 82 90
                    alias 0                    | 30 07 0001 61 03 23 0000               | 82 94
                    alias above the maximum    | 30 07 0001 61 03 23 0011               | 94
                    unknown alias              | 30 06 0000 03 23 0001                  | 82 94
                    unknown property           | 30 06 0001 61 02 7f 00                 | 81
                    properties beyond packet   | 30 05 0001 61 7f 01                    | 81
                    identifier in a PUBLISH    | 30 06 0001 61 02 0b 01                 | 81 82
                    wildcard in response topic | 30 08 0001 61 04 08 0001 23            | 81 82 90
                    SUBSCRIBE without flags    | 80 07 0001 00 0001 61 01               | 81
                    SUBSCRIBE without a filter | 82 03 0001 00                          | 81 82
                    subscription identifier 0  | 82 09 0001 02 0b 00 0001 61 01         | 81 82
                    UNSUBSCRIBE without filter | a2 03 0001 00                          | 81 82
                    PINGREQ with a body        | c0 01 00                               | 81
                    CONNACK from a client      | 20 03 00 00 00                         | 81 82
                    AUTH without a method      | f0 00                                  | 81 82
                    second CONNECT             | 10 0e 0004 4d515454 05 02 0000 00 0001 61 | 82
                    """)
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "MQTT packet",
            setting = "mqtt.max.packet.bytes",
            error = "Packet too large, and the connection closes")
    void malformedPacketClosesOnlyItsConnection(String fault, String packet, String reasons) throws Exception {
        Device other = connect().subscribe("#");
        Device faulty = connect();

        faulty.send(bytes(packet));

        assertThat(Integer.toHexString(faulty.awaitClosed())).as(fault).isIn((Object[]) reasons.split(" ", -1));
        assertThat(other.publish("marker", "end").receiveUntilEnd()).isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
                    PUBLISH before CONNECT     | 30 03 0001 61
                    another protocol           | 10 0d 0004 4d515458 04 02 0000 0001 61
                    unknown version            | 10 0d 0004 4d515454 06 02 0000 0001 61
                    reserved flag              | 10 0d 0004 4d515454 04 03 0000 0001 61
                    will QoS without a will    | 10 0d 0004 4d515454 04 0a 0000 0001 61
                    wildcard in the will       | 10 12 0004 4d515454 04 06 0000 0001 61 0001 23 0000
                    persistent and without id  | 10 0c 0004 4d515454 04 00 0000 0000
                    CONNECT above its limit    | 10 80 80 0a
                    HTTP without an upgrade    | 474554202f20485454502f312e310d0a0d0a
                    """)
    void invalidFirstPacketIsNotAccepted(String fault, String packet) throws Exception {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.mqttPort())) {
            socket.setSoTimeout(90_000);
            socket.getOutputStream().write(bytes(packet));

            assertThat(HexFormat.of().formatHex(socket.getInputStream().readAllBytes()))
                    .as(fault)
                    .doesNotMatch("20..0[01]00.*");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a#", "a/#/b", "a+/b", "", "$share/group", "$share//a", "$share/+/a"})
    void invalidFilterIsRejected(String filter) throws Exception {
        Device device = connect();
        int code;
        try {
            code = device.trySubscribe(filter, 1);
        } catch (IOException closed) {
            code = device.awaitClosed();
        }

        assertThat(code).isIn(0x81, 0x82, 0x8F);
    }

    @Test
    @Limit(
            kind = Limit.Kind.STATE,
            of = "MQTT subscriptions of one session",
            setting = "mqtt.max.subscriptions",
            error = "Quota exceeded")
    void subscriptionsBeyondTheLimitAreRejectedUntilOneEnds() throws Exception {
        Device device = connect();
        for (int i = 0; i < SUBSCRIPTIONS; i++) {
            device.subscribe("many/" + i);
        }

        assertThat(device.trySubscribe("many/more", 1)).isEqualTo(Packets.QUOTA_EXCEEDED);
        device.subscribe("many/0").unsubscribe("many/1");
        assertThat(device.trySubscribe("many/more", 1)).isEqualTo(1);
    }

    @Test
    @Limit(
            kind = Limit.Kind.STATE,
            of = "MQTT messages in flight on one connection",
            setting = "mqtt.max.inflight",
            error = "Receive Maximum exceeded; a version 3.1.1 client waits")
    void version5PublisherBeyondTheReceiveMaximumIsDisconnected() throws Exception {
        Device device = connect();

        device.send(burst(IN_FLIGHT + 1, MqttQoS.EXACTLY_ONCE));

        assertThat(device.awaitClosed()).isEqualTo(Packets.RECEIVE_MAXIMUM_EXCEEDED);
    }

    @Test
    void version3PublisherBeyondTheLimitWaits() throws Exception {
        Device device = connect(clean("burst").protocolVersion(MqttVersion.MQTT_3_1_1));

        device.send(burst(20 * IN_FLIGHT, MqttQoS.AT_LEAST_ONCE));

        for (int id = 1; id <= 20 * IN_FLIGHT; id++) {
            device.awaitReply(PUBACK, id);
        }
    }

    private static MqttMessage[] burst(int count, MqttQoS qos) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> message("burst", "x").qos(qos).messageId(id).build())
                .toArray(MqttMessage[]::new);
    }

    /** The messages exceed the listener's memory and the socket buffers. */
    @Test
    void stalledSubscribersDelayNoOtherAndLoseNothing() throws Exception {
        int count = 300;
        String padding = " ".repeat(PACKET_BYTES - 1000);
        Device unread = connect();
        unread.trySubscribe("flood", 0);
        Device unacknowledged = connect().subscribe("flood");
        Device healthy = connect().subscribe("flood");
        Device unfinished = connect();
        unfinished.send(bytes("30 80 80 08 0005"));

        for (int i = 0; i < count; i++) {
            assertThat(healthy.publish("flood", i + padding).receive().payload().strip())
                    .isEqualTo("" + i);
        }

        assertThat(metric("memory_limit_bytes"))
                .isLessThan(1.0 * count * padding.length())
                .isGreaterThanOrEqualTo(metric("memory_used_bytes"));
        for (int i = 0; i < count; i++) {
            assertThat(unread.receive().payload().strip()).isEqualTo("" + i);
            assertThat(unacknowledged.receive().payload().strip()).isEqualTo("" + i);
        }
    }

    @Test
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "MQTT connections, subscriptions and messages in memory",
            setting = "mqtt.memory.percent",
            error = "Quota exceeded, and subscribers read from the log")
    void fullMemoryRejectsNewStateAndKeepsServingTheConnectedDevices() throws Exception {
        Device healthy = connect().subscribe("served");
        String large = "x".repeat(30_000);
        int code = 1;

        for (int i = 0; code == 1 && i < 2000; i++) {
            Device greedy = open();
            code = greedy.tryConnect(clean(""));
            for (int filter = 0; code <= 1 && filter < SUBSCRIPTIONS; filter++) {
                code = greedy.trySubscribe(filter + "/" + i + large, 1);
            }
        }

        assertThat(code).isEqualTo(Packets.QUOTA_EXCEEDED);
        assertThat(metric("memory_used_bytes")).isLessThanOrEqualTo(metric("memory_limit_bytes"));
        assertThat(healthy.publish("served", "end").receiveUntilEnd()).isEmpty();
    }

    @Test
    void reconnectingDeviceDelaysNoOtherAndKeepsOneConnection() throws Exception {
        Device healthy = connect().subscribe("steady");
        for (int i = 0; i < 50; i++) {
            open().send(persistent("restless").build());

            assertThat(healthy.publish("steady", "" + i).receive().payload()).isEqualTo("" + i);
        }

        Waits.await("one of the device's connections remains").until(() -> metric("connections") == 2);
    }
}
