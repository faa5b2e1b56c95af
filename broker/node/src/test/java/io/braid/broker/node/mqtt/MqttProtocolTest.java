package io.braid.broker.node.mqtt;

import static io.braid.broker.node.mqtt.Packets.clean;
import static io.braid.broker.node.mqtt.Packets.message;
import static io.braid.broker.node.mqtt.Packets.number;
import static io.braid.broker.node.mqtt.Packets.persistent;
import static io.braid.broker.node.mqtt.Packets.properties;
import static io.braid.broker.node.mqtt.Packets.reply;
import static io.braid.broker.node.mqtt.Packets.withWill;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBCOMP;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREC;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREL;
import static io.netty.handler.codec.mqtt.MqttQoS.AT_LEAST_ONCE;
import static io.netty.handler.codec.mqtt.MqttQoS.AT_MOST_ONCE;
import static io.netty.handler.codec.mqtt.MqttQoS.EXACTLY_ONCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.braid.broker.node.Waits;
import io.braid.broker.node.mqtt.Device.Delivery;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption.RetainedHandlingPolicy;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the rules of MQTT 3.1.1 and 5 on one node. */
class MqttProtocolTest extends MqttNodeCases {

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        startNode(data, "mqtt.routes", "second/#=second", "offsets.topic.num.partitions", "1");
    }

    @ParameterizedTest
    @EnumSource(names = {"MQTT_3_1_1", "MQTT_5"})
    void messageArrivesWithTheLowerOfBothQosLevels(MqttVersion version) throws Exception {
        Device device = connect(clean("levels").protocolVersion(version));
        for (int granted = 0; granted <= 2; granted++) {
            assertThat(device.trySubscribe("levels", granted)).isEqualTo(granted);
            for (int sent = 0; sent <= 2; sent++) {
                device.publish(message("levels", granted + "/" + sent).qos(MqttQoS.valueOf(sent)));

                assertThat(device.receive())
                        .extracting(Delivery::payload, Delivery::qos)
                        .containsExactly(granted + "/" + sent, Math.min(granted, sent));
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    a/#   | a a/ a/b a/b/c     | ab b/a /a
                    a/+   | a/ a/b             | a a/b/ A/b
                    +/x   | /x a/x é/x         | x $a/x a/b/x
                    $a/#  | $a $a/x            | a/x
                    a//+  | a// a//b           | a/b a/b/c
                    """)
    void filterMatchesWholeLevels(String filter, String matching, String others) throws Exception {
        Device device = connect().subscribe(filter, "marker");
        for (String name : (others + " " + matching).split(" ", -1)) {
            device.publish(name, name);
        }
        device.publish("marker", "end");

        assertThat(device.receiveUntilEnd()).containsExactly(matching.split(" ", -1));
    }

    @Test
    void overlappingSubscriptionsReceiveOneCopyWithAllTheirIdentifiers() throws Exception {
        Device device = connect();
        int identifier = MqttProperties.SUBSCRIPTION_IDENTIFIER;
        device.trySubscribe("overlap/#", MqttSubscriptionOption.onlyFromQos(AT_MOST_ONCE), number(identifier, 7));
        device.trySubscribe("overlap/+", MqttSubscriptionOption.onlyFromQos(AT_LEAST_ONCE), number(identifier, 300));

        Delivery delivery = device.publish("overlap/a", "both", "end").receive();

        assertThat(delivery.qos()).isEqualTo(1);
        assertThat(delivery.properties().getProperties(identifier))
                .<Object>map(property -> property.value())
                .containsExactlyInAnyOrder(7, 300);
        assertThat(device.receiveUntilEnd()).isEmpty();
    }

    @Test
    void subscriptionCoversOnlyTheMessagesUntilItsEnd() throws Exception {
        Device device = connect().subscribe("span/marker").publish("span/a", "before");
        device.subscribe("span/a").publish("span/a", "during");
        assertThat(device.receive().payload()).isEqualTo("during");

        device.unsubscribe("span/a");
        device.publish("span/a", "after").publish("span/marker", "end");

        assertThat(device.receiveUntilEnd()).isEmpty();
    }

    @Test
    void pipelinedMessagesToSeveralTopicsAreAcknowledgedAndDeliveredInOrder() throws Exception {
        Device subscriber = connect().subscribe("second/pipe");
        Device publisher = connect();

        publisher.send(IntStream.rangeClosed(1, 200)
                .mapToObj(id -> message(id % 2 == 0 ? "second/pipe" : "first/pipe", "" + id)
                        .messageId(id)
                        .build())
                .toArray(MqttMessage[]::new));

        for (int id = 1; id <= 200; id++) {
            assertThat(publisher.awaitReply(PUBACK, id)).isZero();
        }
        for (int id = 2; id <= 200; id += 2) {
            assertThat(subscriber.receive().payload()).isEqualTo("" + id);
        }
    }

    @Test
    void propertiesArriveUnchangedAndInOrder() throws Exception {
        MqttProperties sent = properties(
                new UserProperty("b", "1"),
                new UserProperty("mqtt.client.id", "another"),
                new UserProperty("b", ""),
                new StringProperty(MqttProperties.CONTENT_TYPE, "text/plain"),
                new StringProperty(MqttProperties.RESPONSE_TOPIC, "replies/1"),
                new IntegerProperty(MqttProperties.PAYLOAD_FORMAT_INDICATOR, 1),
                new BinaryProperty(MqttProperties.CORRELATION_DATA, new byte[] {0, -1}));

        Delivery delivery = connect()
                .subscribe("properties")
                .publish(message("properties", "🌻").properties(sent))
                .receive();

        assertThat(delivery.payload()).isEqualTo("🌻");
        assertThat(delivery.properties().listAll()).hasSameSizeAs(sent.listAll());
        sent.listAll()
                .forEach(property -> assertThat(delivery.properties()
                                .getProperty(property.propertyId())
                                .value())
                        .isEqualTo(property.value()));
    }

    @Test
    void aliasStandsForItsLastName() throws Exception {
        Device subscriber = connect().subscribe("alias/+");
        Device publisher = connect();
        for (String name : List.of("alias/a", "", "alias/b", "")) {
            publisher.publish(message(name, "x").properties(number(MqttProperties.TOPIC_ALIAS, 3)));
        }

        for (String name : List.of("alias/a", "alias/a", "alias/b", "alias/b")) {
            assertThat(subscriber.receive().name()).isEqualTo(name);
        }
    }

    @Test
    void subscriberSkipsItsOwnMessagesWithNoLocalAndThoseAboveItsPacketSize() throws Exception {
        Device device = connect(clean("picky").properties(number(MqttProperties.MAXIMUM_PACKET_SIZE, 200)));
        device.trySubscribe(
                "picky",
                new MqttSubscriptionOption(AT_LEAST_ONCE, true, false, RetainedHandlingPolicy.SEND_AT_SUBSCRIBE),
                MqttProperties.NO_PROPERTIES);

        device.publish("picky", "own");
        connect().publish("picky", "x".repeat(200), "small", "end");

        assertThat(device.receiveUntilEnd()).containsExactly("small");
    }

    @Test
    void deliveriesWaitAtTheReceiveMaximum() throws Exception {
        Device device = connect(clean("narrow").properties(number(MqttProperties.RECEIVE_MAXIMUM, 2)))
                .subscribe("narrow");
        connect().subscribe("narrow").publish("narrow", "1", "2", "end").receiveUntilEnd();
        Delivery first = device.take();
        device.take();
        assertThat(device.ping()).isZero();

        device.acknowledge(first);

        assertThat(device.take().payload()).isEqualTo("end");
    }

    @ParameterizedTest
    @EnumSource(names = {"MQTT_3_1_1", "MQTT_5"})
    void newSubscriberReceivesTheLatestRetainedMessages(MqttVersion version) throws Exception {
        String prefix = "retained/" + version;
        Device live = connect(clean("live").protocolVersion(version)).subscribe(prefix + "/deleted");
        live.publish(message(prefix + "/kept", "old").retained(true))
                .publish(message(prefix + "/kept", "new").retained(true))
                .publish(prefix + "/kept", "not retained")
                .publish(message(prefix + "/deleted", "gone").retained(true))
                .publish(message(prefix + "/deleted", "").retained(true));

        Device late = connect(clean("late").protocolVersion(version)).subscribe(prefix + "/+");
        late.publish(prefix + "/kept", "end");

        assertThat(List.of(live.receive(), live.receive(), late.receive(), late.receive()))
                .extracting(Delivery::payload, Delivery::retain)
                .containsExactly(tuple("gone", false), tuple("", false), tuple("new", true), tuple("end", false));
    }

    @Test
    void subscriptionOptionsSelectRetainedMessagesAndKeepTheirFlag() throws Exception {
        Device device = connect().publish(message("options/a", "stored").retained(true));
        var ifNew = new MqttSubscriptionOption(
                AT_LEAST_ONCE, false, true, RetainedHandlingPolicy.SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS);
        var never =
                new MqttSubscriptionOption(AT_LEAST_ONCE, false, true, RetainedHandlingPolicy.DONT_SEND_AT_SUBSCRIBE);
        device.trySubscribe("options/a", ifNew, MqttProperties.NO_PROPERTIES);
        assertThat(device.receive().payload()).isEqualTo("stored");

        device.trySubscribe("options/a", ifNew, MqttProperties.NO_PROPERTIES);
        device.trySubscribe("options/+", never, MqttProperties.NO_PROPERTIES);
        device.publish(message("options/a", "live").retained(true));

        assertThat(device.receive())
                .extracting(Delivery::payload, Delivery::retain)
                .containsExactly("live", true);
    }

    @ParameterizedTest
    @EnumSource(names = {"MQTT_3_1_1", "MQTT_5"})
    void willFollowsEveryEndExceptADisconnect(MqttVersion version) throws Exception {
        Device watcher = connect().subscribe("will");

        connect(withWill(clean("polite").protocolVersion(version), "will", "polite"))
                .disconnect();
        connect(withWill(clean("dropped").protocolVersion(version), "will", "dropped"))
                .close();
        Device silent = connect(withWill(clean("silent").protocolVersion(version), "will", "silent")
                .keepAlive(1));

        assertThat(silent.awaitClosed())
                .isEqualTo(version == MqttVersion.MQTT_5 ? Packets.KEEP_ALIVE_TIMEOUT : Device.NO_REASON);
        assertThat(List.of(watcher.receive().payload(), watcher.receive().payload()))
                .containsExactlyInAnyOrder("dropped", "silent");
        assertThat(watcher.publish("will", "end").receiveUntilEnd()).isEmpty();
    }

    @Test
    void delayedWillIsCanceledByAResumedSessionAndSentWhenTheSessionExpires() throws Exception {
        Device watcher = connect().subscribe("delayed");
        MqttProperties anHour = number(MqttProperties.WILL_DELAY_INTERVAL, 3600);
        connect(withWill(persistent("delayed"), "delayed", "canceled").willProperties(anHour))
                .close();

        connect(withWill(persistent("delayed"), "delayed", "expired")
                        .willProperties(anHour)
                        .properties(number(MqttProperties.SESSION_EXPIRY_INTERVAL, 1)))
                .close();

        assertThat(watcher.receive().payload()).isEqualTo("expired");
        assertThat(connect(persistent("delayed")).resumed()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"MQTT_3_1_1", "MQTT_5"})
    void resumedSessionResendsWithTheOriginalPacketIdAndThenCatchesUp(MqttVersion version) throws Exception {
        String id = "resumed-" + version;
        Device publisher = connect();
        Device first = connect(persistent(id).protocolVersion(version)).subscribe(id + "/#");
        publisher.publish(id + "/a", "acknowledged", "unacknowledged");
        first.receive();
        Delivery open = first.take();
        first.disconnect();
        publisher.publish(id + "/b", "1").publish(id + "/a", "2").publish(id + "/c", "end");

        Device second = connect(persistent(id).protocolVersion(version));

        assertThat(List.of(first.resumed(), second.resumed())).containsExactly(false, true);
        assertThat(second.receive())
                .extracting(Delivery::payload, Delivery::packetId, Delivery::dup)
                .containsExactly("unacknowledged", open.packetId(), true);
        assertThat(second.receiveUntilEnd()).containsExactly("1", "2");
    }

    @Test
    void cleanStartDiscardsTheSession() throws Exception {
        connect(persistent("discarded")).subscribe("discarded/old").disconnect();
        connect().publish("discarded/old", "offline");

        Device device = connect(clean("discarded")).subscribe("discarded/new");
        device.publish("discarded/old", "online").publish("discarded/new", "end");

        assertThat(device.resumed()).isFalse();
        assertThat(device.receiveUntilEnd()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repeatedQos2MessageIsStoredOnceUntilItsPacketIdIsReleased(boolean reconnects) throws Exception {
        String id = "once-" + reconnects;
        Device device = connect(reconnects ? persistent(id) : clean(id));
        device.send(message(id, "first").qos(EXACTLY_ONCE).build());
        device.awaitReply(PUBREC, 1);
        if (reconnects) {
            device.close();
            device = connect(persistent(id));
        }

        device.publish(message(id, "first").qos(EXACTLY_ONCE));
        device.publish(message(id, "second").qos(EXACTLY_ONCE));

        assertThat(history("mqtt.messages", id)).containsExactly("first", "second");
    }

    @Test
    void receivedQos2MessageResumesWithItsRelease() throws Exception {
        Device first = connect(persistent("released"));
        first.trySubscribe("released", 2);
        Device publisher = connect().publish(message("released", "once").qos(EXACTLY_ONCE));
        int packetId = first.take().packetId();
        first.send(reply(PUBREC, packetId));
        first.awaitReply(PUBREL, packetId);
        first.close();

        Device second = connect(persistent("released"));

        second.awaitReply(PUBREL, packetId);
        second.send(reply(PUBCOMP, packetId));
        publisher.publish("released", "end");
        assertThat(second.receiveUntilEnd()).isEmpty();
    }

    @Test
    void sharedSubscriptionGivesEachMessageToOneMember() throws Exception {
        List<Device> members = List.of(
                connect().subscribe("$share/all/second/jobs/+"), connect().subscribe("$share/all/second/jobs/+"));
        String[] jobs = IntStream.range(0, 20).mapToObj(Integer::toString).toArray(String[]::new);

        connect().publish("second/other", "no job").publish("second/jobs/a", jobs);

        List<String> received = new ArrayList<>();
        Waits.await("the members have received all jobs").until(() -> {
            for (Device member : members) {
                for (int waiting = member.ping(); waiting > 0; waiting--) {
                    received.add(member.receive().payload());
                }
            }
            return received.size() >= jobs.length;
        });
        assertThat(received).containsExactlyInAnyOrder(jobs);
    }

    @Test
    void unacknowledgedSharedMessageGoesToAnotherMember() throws Exception {
        Device failing = connect().subscribe("$share/retry/second/retry");
        connect().publish("second/retry", "job");
        failing.take();
        Device other = connect().subscribe("$share/retry/second/retry");

        failing.close();

        assertThat(other.receive().payload()).isEqualTo("job");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "ws"})
    void pahoPublishesAndReceives(String scheme) throws Exception {
        byte[] large = "x".repeat(200_000).getBytes(UTF_8);

        assertThat(Paho.echo(scheme + "://127.0.0.1:" + node.mqttPort(), options -> {}, "paho", large))
                .isEqualTo(large);
    }
}
