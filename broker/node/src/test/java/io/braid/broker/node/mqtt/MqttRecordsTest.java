package io.braid.broker.node.mqtt;

import static io.braid.broker.node.mqtt.Packets.clean;
import static io.braid.broker.node.mqtt.Packets.message;
import static io.braid.broker.node.mqtt.Packets.number;
import static io.braid.broker.node.mqtt.Packets.persistent;
import static io.braid.broker.node.mqtt.Packets.properties;
import static io.braid.broker.node.mqtt.Packets.withWill;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBACK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.node.mqtt.Device.Delivery;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that MQTT messages are ordinary records, for Kafka clients, HTTP, schemas, retention and erasures. */
class MqttRecordsTest extends MqttNodeCases {
    private static final String TOPIC = "mqtt.messages";

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        startNode(
                data,
                "mqtt.routes",
                "fleet/+/secret=,fleet/#=fleet,typed/#=typed,trimmed/#=trimmed,deleted/#=deleted,grown/#=grown,small/#=small",
                "transaction.state.log.num.partitions",
                "1");
        connect().disconnect(); // waits until the topics exist
        administer(
                "POST",
                "/subjects/typed-value/versions",
                "{'schemaType': 'JSON', 'schema': '{\\'type\\': \\'integer\\'}'}");
        administer("PATCH", "/v1/topics/typed", "{'settings': {'value.schema.validation': 'payload'}}");
    }

    private static ProducerRecord<byte[], byte[]> record(String topic, String name, String value) {
        return new ProducerRecord<>(topic, name.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    private void administer(String method, String path, String json) throws Exception {
        TestHttpClient.Reply reply = http.send(method, path, json);
        assertThat(reply.status()).as(reply.text()).isBetween(200, 204);
    }

    @Test
    void kafkaConsumerReceivesAllDevicesAndHttpReturnsOneHistory() throws Exception {
        connect(clean("d1"))
                .publish(message("fleet/d1", "cold").properties(properties(new UserProperty("unit", "celsius"))))
                .publish("fleet/d1", "warm");
        connect(clean("d2").protocolVersion(MqttVersion.MQTT_3_1_1)).publish("fleet/d2", "hot");

        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        try (var consumer = node.consumer()) {
            consumer.assign(List.of(new TopicPartition("fleet", 0)));
            Waits.await("three records have arrived").until(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(records::add);
                return records.size() >= 3;
            });
        }
        assertThat(records)
                .map(record -> new String(record.key(), UTF_8) + "=" + new String(record.value(), UTF_8))
                .containsExactly("fleet/d1=cold", "fleet/d1=warm", "fleet/d2=hot");
        assertThat(records.get(0).headers())
                .map(header -> header.key() + "=" + new String(header.value(), UTF_8))
                .containsExactlyInAnyOrder("mqtt.client.id=d1", "mqtt.qos=1", "unit=celsius");
        assertThat(history("fleet", "fleet/d1")).containsExactly("cold", "warm");
        assertThat(history(TOPIC, "fleet/d1")).isEmpty();
    }

    /** After a restore, a retained message can name a later offset than the one at which its session is claimed again. */
    @Test
    void ownerOfASessionReplacesARetainedMessageFromItsFuture() throws Exception {
        Device device = connect(clean("future"))
                .publish(message("future/state", "first").retained(true));
        List<ConsumerRecord<byte[], byte[]>> found = new ArrayList<>();
        try (var consumer = node.consumer();
                var producer = node.producer()) {
            consumer.assign(consumer.partitionsFor("__mqtt_retained." + TOPIC).stream()
                    .map(one -> new TopicPartition(one.topic(), one.partition()))
                    .toList());
            Waits.await("the retained copy has arrived").until(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(found::add);
                found.removeIf(copy -> !new String(copy.key(), UTF_8).equals("future/state"));
                return !found.isEmpty();
            });
            ConsumerRecord<byte[], byte[]> copy = found.get(0);
            ByteBuffer.wrap(copy.headers().lastHeader("mqtt.session").value()).putLong(Long.BYTES, Long.MAX_VALUE);
            producer.send(new ProducerRecord<>(
                            copy.topic(), copy.partition(), copy.key(), copy.value(), copy.headers()))
                    .get();
        }

        device.publish(message("future/state", "second").retained(true));

        assertThat(connect().subscribe("future/state").receive().payload()).isEqualTo("second");
    }

    @Test
    void concurrentRetainedMessagesOfOneNameAreAllAccepted() throws Exception {
        List<Callable<Device>> publishers = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            Device device = connect();
            publishers.add(() -> device.publish(message("crowd/state", "busy").retained(true)));
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Device> acknowledged : threads.invokeAll(publishers)) {
                var unused = acknowledged.get();
            }
        } finally {
            threads.shutdownNow();
        }
        connect().publish(message("crowd/state", "last").retained(true));

        assertThat(history(TOPIC, "crowd/state")).hasSize(31);
        assertThat(connect().subscribe("crowd/state").receive().payload()).isEqualTo("last");
    }

    @Test
    void routeWithoutATopicRejectsItsNames() throws Exception {
        Device device = connect();
        Device old = connect(clean("old").protocolVersion(MqttVersion.MQTT_3_1_1));

        assertThat(device.tryPublish(message("fleet/d1/secret", "x"))).isGreaterThanOrEqualTo(Packets.FAILURE);
        assertThat(device.trySubscribe("fleet/+/secret", 1)).isGreaterThanOrEqualTo(Packets.FAILURE);
        assertThatIOException().isThrownBy(() -> old.tryPublish(message("fleet/d1/secret", "x")));
        assertThat(history("fleet", "fleet/d1/secret")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"exact/commands", "prefix/#", "+/commands"})
    void recordsOfAnyProducerReachAnOfflineDeviceAndThenAConnectedOne(String filter) throws Exception {
        String name = filter.replace("#", "commands").replace("+", "any");
        connect(persistent(name)).subscribe(filter).disconnect();
        try (var producer = node.producer("compression.type", "lz4")) {
            ProducerRecord<byte[], byte[]> command = record(TOPIC, name, "kafka");
            command.headers().add("by", "operator".getBytes(UTF_8));
            producer.send(command).get();
            producer.send(new ProducerRecord<>(TOPIC, "no key".getBytes(UTF_8))).get();
            administer("POST", "/v1/topics/" + TOPIC + "/keys", "{'key': '" + name + "', 'value': 'http'}");

            Device device = connect(persistent(name));
            Delivery first = device.receive();
            producer.send(record(TOPIC, name, "end")).get();

            assertThat(first).extracting(Delivery::payload, Delivery::qos).containsExactly("kafka", 1);
            assertThat(first.properties()
                            .getProperty(MqttProperties.USER_PROPERTY)
                            .value())
                    .isEqualTo(List.of(new StringPair("by", "operator")));
            assertThat(device.receiveUntilEnd()).containsExactly("http");
        }
    }

    @Test
    void oddHeadersOfAProducerStopNoSubscriber() throws Exception {
        Device device = connect().subscribe("odd/#");
        List<String> names = List.of("qos", "retain", "expiry", "content.type", "response.topic", "utf8", "user.", "");
        try (var producer = node.producer("linger.ms", "0")) {
            for (String text : List.of("", "-1", "3", "9".repeat(30), "\0", "#", "x".repeat(70_000))) {
                for (String name : names) {
                    ProducerRecord<byte[], byte[]> record = record(TOPIC, "odd/a", "odd");
                    record.headers().add("mqtt." + name, text.getBytes(UTF_8)).add(text, null);
                    var unused = producer.send(record);
                }
                var unused = producer.send(record(TOPIC, "odd/" + text, "odd"));
            }
            producer.send(record(TOPIC, "odd/a", "end")).get();
        }

        assertThat(device.receiveUntilEnd()).containsOnly("odd");
    }

    @Test
    void abortedRecordsReachNoDevice() throws Exception {
        Device online = connect().subscribe("transaction");
        Device member = connect().subscribe("$share/committed/transaction");
        connect(persistent("transaction")).subscribe("transaction").disconnect();

        try (var producer = node.producer("transactional.id", "commands")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(record(TOPIC, "transaction", "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(record(TOPIC, "transaction", "end")).get();
            producer.commitTransaction();
        }

        assertThat(online.receiveUntilEnd()).isEmpty();
        assertThat(member.receiveUntilEnd()).isEmpty();
        assertThat(connect(persistent("transaction")).receiveUntilEnd()).isEmpty();
    }

    @Test
    void expiredMessageIsSkippedAndALaterOneLosesItsWaitingTime() throws Exception {
        connect(persistent("expiry")).subscribe("expiry").disconnect();
        long aMinuteAgo = System.currentTimeMillis() - 60_000;
        try (var producer = node.producer()) {
            for (String seconds : List.of("30", "3600")) {
                var record = new ProducerRecord<>(TOPIC, 0, aMinuteAgo, "expiry".getBytes(UTF_8), new byte[0]);
                record.headers().add("mqtt.expiry", seconds.getBytes(UTF_8));
                producer.send(record).get();
            }
        }
        connect().publish(message("expiry", "").properties(number(MqttProperties.PUBLICATION_EXPIRY_INTERVAL, 900)));

        Device device = connect(persistent("expiry"));

        assertThat(remainingSeconds(device.receive())).isBetween(3000, 3540);
        assertThat(remainingSeconds(device.receive())).isBetween(600, 900);
    }

    private static int remainingSeconds(Delivery delivery) {
        return (Integer) delivery.properties()
                .getProperty(MqttProperties.PUBLICATION_EXPIRY_INTERVAL)
                .value();
    }

    @Test
    void invalidMessageFailsAloneAndIsNotRetained() throws Exception {
        Device valid = connect();
        Device faulty = connect();

        for (int id = 1; id <= 40; id++) {
            valid.send(message("typed/valid", "" + id).messageId(id).build());
            faulty.send(message("typed/faulty", id % 2 == 0 ? "" + id : "text")
                    .messageId(id)
                    .build());
        }

        for (int id = 1; id <= 40; id++) {
            assertThat(valid.awaitReply(PUBACK, id)).isZero();
            assertThat(faulty.awaitReply(PUBACK, id)).isEqualTo(id % 2 == 0 ? 0 : Packets.INVALID_PAYLOAD);
        }
        assertThat(history("typed", "typed/valid")).hasSize(40);
        assertThat(history("typed", "typed/faulty")).hasSize(20).doesNotContain("text");
        assertThat(faulty.tryPublish(message("typed/faulty", "text").retained(true)))
                .isEqualTo(Packets.INVALID_PAYLOAD);
        assertThat(faulty.subscribe("typed/faulty")
                        .publish("typed/faulty", "7")
                        .receive()
                        .payload())
                .isEqualTo("7");
    }

    @Test
    void retainedMessageOfAValidatedTopicCanBeDeleted() throws Exception {
        Device device = connect().publish(message("typed/state", "1").retained(true));

        device.publish(message("typed/state", "").retained(true));

        assertThat(device.subscribe("typed/state")
                        .publish("typed/state", "2")
                        .receive()
                        .payload())
                .isEqualTo("2");
    }

    @Test
    void erasureRemovesTheHistoryTheRetainedMessageAndTheOfflineMessages() throws Exception {
        connect(persistent("erased")).subscribe("erased/#").disconnect();
        Device publisher = connect()
                .publish(message("erased/ann", "private").retained(true))
                .publish(message("erased/bob", "kept").retained(true));

        administer("POST", "/v1/erasures", "{'topic': '" + TOPIC + "', 'keys': ['erased/ann']}");

        Device late = connect().subscribe("erased/#");
        publisher.publish("erased/bob", "end");
        assertThat(late.receiveUntilEnd()).containsExactly("kept");
        assertThat(connect(persistent("erased")).receiveUntilEnd()).containsExactly("kept");
        assertThat(history(TOPIC, "erased/ann")).isEmpty();
        Waits.await("the retained copy is erased")
                .until(() -> history("__mqtt_retained." + TOPIC, "erased/ann").isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void erasedSessionEndsAndItsClientStartsANewOne(boolean waits) throws Exception {
        String id = "forgotten-" + waits;
        Device first = connect(withWill(persistent(id), id, "will"));

        administer("POST", "/v1/erasures", "{'topic': '__mqtt_sessions', 'keys': ['user:ANONYMOUS/" + id + "']}");

        if (waits) {
            assertThat(first.awaitClosed()).isEqualTo(Packets.TAKEN_OVER);
        }
        Device second = connect(persistent(id));
        assertThat(second.resumed()).isFalse();
        assertThat(second.subscribe(id).publish(id, "end").receiveUntilEnd()).isEmpty();
        assertThat(history(TOPIC, id)).containsExactly("end");
    }

    @Test
    void erasureCancelsOnlyTheEarlierWillsOfItsNames() throws Exception {
        Device watcher = connect().subscribe("last/#");
        Device connected = connect(withWill(persistent("last-a"), "last/a", "erased"));
        Device leaving = connect(withWill(clean("last-b"), "last/b", "erased"));
        Device other = connect(withWill(clean("last-c"), "last/c", "end"));

        administer("POST", "/v1/erasures", "{'topic': '" + TOPIC + "', 'keys': ['last/a', 'last/b']}");

        leaving.close();
        connected.awaitClosed();
        connect(clean("last-b"));
        connect(withWill(persistent("last-a"), "last/a", "new")).close();
        assertThat(watcher.receive().payload()).isEqualTo("new");
        other.close();
        assertThat(watcher.receiveUntilEnd()).isEmpty();
    }

    @Test
    void reservedNamesAndOversizedWillsAreRejected() throws Exception {
        Device device = connect();
        administer("PATCH", "/v1/topics/small", "{'settings': {'max.message.bytes': '300'}}");

        for (String name : List.of("$SYS", "$SYS/x", "$share/g/x")) {
            assertThat(device.tryPublish(message(name, "x"))).isGreaterThanOrEqualTo(Packets.FAILURE);
            assertThat(open().tryConnect(withWill(clean(""), name, "x"))).isGreaterThanOrEqualTo(Packets.FAILURE);
        }
        device.publish("$SYSTEM/x", "x");
        assertThat(open().tryConnect(withWill(clean(""), "small/a", "x".repeat(300))))
                .isGreaterThanOrEqualTo(Packets.FAILURE);
        connect(withWill(clean(""), "small/a", "x")).disconnect();
    }

    @Test
    void sessionFollowsItsNamesToAnotherTopic(@TempDir Path data) throws Exception {
        try (TestNode before = startRouting(data, "moved/#=first,other/#=second")) {
            try (var producer = before.producer()) {
                keep(new Device(before.mqttPort())).connect(clean("")).disconnect(); // waits until the topics exist
                producer.send(new ProducerRecord<>(
                                "second",
                                0,
                                System.currentTimeMillis() - 60_000,
                                "moved/a".getBytes(UTF_8),
                                "old".getBytes(UTF_8)))
                        .get();
            }
            keep(new Device(before.mqttPort()))
                    .connect(persistent("moved"))
                    .subscribe("moved/#")
                    .disconnect();
        }

        try (TestNode after = startRouting(data, "moved/#=second")) {
            Device publisher =
                    keep(new Device(after.mqttPort())).connect(clean("")).publish("moved/a", "offline");
            Device resumed = keep(new Device(after.mqttPort())).connect(persistent("moved"));
            publisher.publish("moved/a", "end");

            assertThat(resumed.receiveUntilEnd()).containsExactly("offline");
        }
    }

    private static TestNode startRouting(Path data, String routes) throws Exception {
        return TestNode.start(data, "mqtt.listener", "127.0.0.1:0", "shards.per.pool", "1", "mqtt.routes", routes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"trimmed/a", "+/a"})
    void sessionContinuesAfterDeletedRecords(String filter) throws Exception {
        connect(persistent(filter)).subscribe(filter).disconnect();
        Device publisher = connect().publish("trimmed/a", "deleted");
        try (Admin admin = node.admin()) {
            admin.deleteRecords(Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(-1)))
                    .all()
                    .get();
        }
        publisher.publish("trimmed/a", "kept", "end");

        assertThat(connect(persistent(filter)).receiveUntilEnd()).containsExactly("kept");
    }

    @Test
    void subscribersReceiveTheRecordsOfAddedPartitions() throws Exception {
        Device online = connect().subscribe("grown/#");
        connect(persistent("grown")).subscribe("grown/#").disconnect();
        try (Admin admin = node.admin()) {
            Map<String, NewPartitions> growth = Map.of("grown", NewPartitions.increaseTo(3));
            assertThatThrownBy(() -> admin.createPartitions(growth).all().get())
                    .hasMessageContaining("key.partitioner");
            administer("PATCH", "/v1/topics/grown", "{'settings': {'key.partitioner': 'none'}}");
            admin.createPartitions(growth).all().get();
        }

        try (var producer = node.producer()) {
            producer.send(new ProducerRecord<>("grown", 2, "grown/a".getBytes(UTF_8), "new".getBytes(UTF_8)))
                    .get();
        }

        assertThat(online.receive().payload()).isEqualTo("new");
        assertThat(connect(persistent("grown")).receive().payload()).isEqualTo("new");
    }

    @Test
    void nothingOfADeletedTopicReachesTheSubscribersOfItsSuccessor() throws Exception {
        Device first = connect(persistent("deleted")).subscribe("deleted/#");
        first.publish(message("deleted/a", "old").retained(true)).receive();

        administer("DELETE", "/v1/topics/deleted", "");

        first.awaitClosed();
        Waits.await("the brokers have created the topic again")
                .until(() -> http.get("/v1/topics/deleted").status() == 200);
        Device late = connect().subscribe("deleted/#").publish("deleted/a", "new", "end");
        assertThat(late.receiveUntilEnd()).containsExactly("new");
        assertThat(connect(persistent("deleted")).receiveUntilEnd()).containsExactly("new");
    }
}
