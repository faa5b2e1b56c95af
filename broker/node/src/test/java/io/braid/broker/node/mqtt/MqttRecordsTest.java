package io.braid.broker.node.mqtt;

import static io.braid.broker.node.mqtt.Packets.clean;
import static io.braid.broker.node.mqtt.Packets.message;
import static io.braid.broker.node.mqtt.Packets.number;
import static io.braid.broker.node.mqtt.Packets.persistent;
import static io.braid.broker.node.mqtt.Packets.properties;
import static io.braid.broker.node.mqtt.Packets.withWill;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.WillKeys;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.node.mqtt.Device.Delivery;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that MQTT messages are ordinary records, for Kafka clients, HTTP, schemas, retention and erasures. */
class MqttRecordsTest extends MqttNodeCases {
    private static final String TOPIC = "mqtt.messages";
    private static final String RETAINED = "__mqtt_retained." + TOPIC;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        startNode(
                data,
                "mqtt.routes",
                "fleet/+/secret=,fleet/#=fleet,typed/#=typed,trimmed/#=trimmed,deleted/#=deleted,grown/#=grown,small/#=small,full/#=full",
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

    /** Disconnects after the search for retained messages, which the next connection would otherwise repeat. */
    private static void leave(Device device, String prefix) throws IOException {
        device.subscribe(prefix + "#").publish(prefix + "marker", "end").receiveUntilEnd();
        device.disconnect();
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
        try (var producer = node.producer()) {
            ConsumerRecord<byte[], byte[]> copy = records(RETAINED).stream()
                    .filter(one -> text(one.key()).equals("future/state"))
                    .findFirst()
                    .orElseThrow();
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
        leave(connect(persistent("erased")), "erased/");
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
                .until(() -> history(RETAINED, "erased/ann").isEmpty());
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
    void erasureCancelsOnlyTheEarlierWillsOfItsNamesAndRemovesTheirBytes() throws Exception {
        Device watcher = connect().subscribe("last/#");
        connect(withWill(persistent("last-a"), "last/a", "private words")).disconnect();
        Device connected = connect(withWill(persistent("last-a"), "last/a", "private words"));
        Device leaving = connect(withWill(clean("last-b"), "last/b", "private words"));
        Device other = connect(withWill(clean("last-c"), "last/c", "end"));

        administer("POST", "/v1/erasures", "{'topic': '" + TOPIC + "', 'keys': ['last/a', 'last/b']}");

        assertThat(List.of(records("__mqtt_sessions"), records(RETAINED)))
                .flatMap(all -> all)
                .map(record -> text(record.key()) + text(record.value()))
                .anyMatch(text -> text.contains("last/c"))
                .noneMatch(text -> text.matches("(?s).*(private words|last/a|last/b).*"));
        leaving.close();
        connected.close();
        connect(clean("last-b"));
        connect(withWill(persistent("last-a"), "last/a", "new")).close();
        assertThat(watcher.receive().payload()).isEqualTo("new");
        other.close();
        assertThat(watcher.receiveUntilEnd()).isEmpty();
    }

    private List<ConsumerRecord<byte[], byte[]>> records(String topic) {
        return records(node, topic);
    }

    private static List<ConsumerRecord<byte[], byte[]>> records(TestNode from, String topic) {
        List<ConsumerRecord<byte[], byte[]>> found = new ArrayList<>();
        try (var consumer = from.consumer()) {
            var ends = consumer.endOffsets(consumer.partitionsFor(topic).stream()
                    .map(one -> new TopicPartition(topic, one.partition()))
                    .toList());
            consumer.assign(ends.keySet());
            Waits.await("the consumer has read " + topic).until(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(found::add);
                return ends.keySet().stream().allMatch(one -> consumer.position(one) >= ends.get(one));
            });
        }
        return found;
    }

    private static String text(byte[] bytes) {
        return bytes == null ? "" : new String(bytes, UTF_8);
    }

    @Test
    void onlyTheOldMessagesOfEndedWillsAreDeleted(@TempDir Path data) throws Exception {
        try (TestNode before = startRouting(data, "");
                var producer = before.producer()) {
            keep(new Device(before.mqttPort()))
                    .connect(withWill(clean(""), "ended", "x"))
                    .disconnect();
            keep(new Device(before.mqttPort()))
                    .connect(withWill(persistent("delayed"), "waiting", "x")
                            .willProperties(number(MqttProperties.WILL_DELAY_INTERVAL, 3000)));
            for (var will : records(before, RETAINED)) {
                producer.send(new ProducerRecord<>(RETAINED, 0, 1L, will.key(), will.value()))
                        .get();
            }
            keep(new Device(before.mqttPort()))
                    .connect(withWill(clean(""), "recent", "x"))
                    .disconnect();
        }

        try (TestNode after = startRouting(data, "")) {
            Waits.await("the sweeper has deleted a will")
                    .untilAsserted(() -> assertThat(records(after, RETAINED))
                            .filteredOn(record -> record.value() == null)
                            .map(record -> text(WillKeys.nameOf(record.key())))
                            .containsOnly("ended"));
        }
    }

    @ParameterizedTest
    @CsvSource({"none, 1", "lz4, 1", "gzip, 2000000"})
    void onlyTheListenerNamesAnOwner(String codec, int valueBytes) throws Exception {
        try (var producer = node.producer("compression.type", codec, "max.request.size", "4000000")) {
            for (String topic : List.of("typed", TOPIC, "derived")) {
                var record = record(topic, "forged", "1".repeat(topic.equals("typed") ? 1 : valueBytes));
                record.headers().add("mqtt.owner", "device:other".getBytes(UTF_8));
                Future<?> sent = producer.send(record);
                if (topic.equals("derived")) {
                    sent.get();
                } else {
                    assertThatThrownBy(sent::get).isInstanceOf(ExecutionException.class);
                }
            }
        }
        TestHttpClient.Reply reply = http.send(
                "POST",
                "/v1/topics/" + TOPIC + "/keys",
                "{'key': 'forged', 'value': 'x', 'headers': {'mqtt.owner': 'device:other'}}");

        assertThat(reply.text()).contains("only the MQTT listener may set the header mqtt.owner");
        assertThat(history(TOPIC, "forged")).isEmpty();
    }

    @Test
    void rejectedMessageIsNotRetained() throws Exception {
        Device device = connect().publish(message("full/a", "kept").retained(true));
        MqttProperties invalid = properties(new UserProperty("braid.deliver.after", "never"));

        for (String name : List.of("full/a", "full/b")) {
            assertThat(device.tryPublish(message(name, "invalid").retained(true).properties(invalid)))
                    .isEqualTo(Packets.INVALID_PAYLOAD);
        }
        administer("PATCH", "/v1/quotas", "{'entity': {'topic-prefix': 'full'}, 'limits': {'stored_bytes': 1}}");
        Waits.await("the quota applies").until(() -> device.tryPublish(message("full/c", "x")) != 0);
        assertThat(device.tryPublish(message("full/a", "blocked").retained(true)))
                .isGreaterThanOrEqualTo(Packets.FAILURE);

        assertThat(records("__mqtt_retained.full"))
                .map(copy -> text(copy.value()))
                .containsExactly("kept");
        assertThat(device.subscribe("full/#", "done").publish("done", "end").receiveUntilEnd())
                .containsExactly("kept");
    }

    @Test
    void subscriptionDuringAValidatedRetainedMessageReceivesIt() throws Exception {
        Device publisher = connect();
        Device subscriber = connect();
        for (int i = 0; i < 50; i++) {
            String name = "typed/race/" + i;
            MqttPublishMessage retained = message(name, "1").retained(true).build();
            int packetId = retained.variableHeader().packetId();
            publisher.send(retained);
            subscriber.subscribe(name);
            assertThat(publisher.awaitReply(MqttMessageType.PUBACK, packetId)).isZero();
            publisher.publish(name, "2");

            assertThat(subscriber.receive().payload()).isEqualTo("1");
            Waits.await("the later message arrives")
                    .until(() -> subscriber.receive().payload().equals("2"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"typed/rivals/", "rivals/"})
    void lastRecordOfConcurrentPublishersIsRetained(String prefix) throws Exception {
        List<Device> publishers = List.of(connect(), connect());
        Device subscriber = connect();
        for (int round = 1; round <= 40; round++) {
            String name = prefix + round;
            for (int i = 0; i < publishers.size(); i++) {
                publishers
                        .get(i)
                        .send(message(name, "" + i)
                                .retained(true)
                                .messageId(round)
                                .build());
            }
            for (Device publisher : publishers) {
                assertThat(publisher.awaitReply(MqttMessageType.PUBACK, round)).isZero();
            }

            assertThat(history(prefix.startsWith("typed") ? "typed" : TOPIC, name))
                    .hasSize(2)
                    .endsWith(subscriber.subscribe(name).receive().payload());
        }
    }

    @Test
    void willThatTheSchemaRejectsFailsTheConnection() throws Exception {
        assertThat(open().tryConnect(withWill(clean(""), "typed/will", "offline")))
                .isEqualTo(Packets.INVALID_PAYLOAD);

        connect(withWill(clean(""), "typed/will", "0")).disconnect();
        assertThat(history("typed", "typed/will")).isEmpty();
    }

    @Test
    void subscriptionDuringATransactionReceivesNoEarlierMessage() throws Exception {
        try (var producer = node.producer("transactional.id", "open")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(record(TOPIC, "other", "open")).get();
            Device publisher = connect().publish("during", "earlier");
            Device online = connect().subscribe("during");
            connect(persistent("during")).subscribe("during").disconnect();
            Device resumed = connect(persistent("during"));
            publisher.publish("during", "later", "end");
            producer.commitTransaction();

            assertThat(online.receiveUntilEnd()).containsExactly("later");
            assertThat(resumed.receiveUntilEnd()).containsExactly("later");
        }
    }

    @Test
    void messagesWithQos2ShareAppendsAndAreStoredOnce() throws Exception {
        String[] payloads = IntStream.rangeClosed(1, 50).mapToObj(id -> "" + id).toArray(String[]::new);

        assertThat(publishTogether(connect(persistent("burst")), "burst", payloads))
                .containsOnly(0);

        assertThat(history(TOPIC, "burst")).containsExactly(payloads);
        assertThat(history(RETAINED, "burst")).hasSizeLessThan(25).endsWith("50");
    }

    /** Restores the session's record from before the append, as if its node had failed before the acknowledgments. */
    @Test
    void repeatedMessagesOfASharedAppendAreNotStoredAgain() throws Exception {
        Device first = connect(persistent("again"));
        assertThat(publishTogether(first, "again", "1", "2", "3")).containsOnly(0);
        first.disconnect();
        ConsumerRecord<byte[], byte[]> numbered = records("__mqtt_sessions").stream()
                .filter(one -> text(one.key()).endsWith("/again"))
                .toList()
                .get(1);
        try (var producer = node.producer()) {
            producer.send(new ProducerRecord<>(numbered.topic(), numbered.key(), numbered.value()))
                    .get();
        }

        assertThat(publishTogether(connect(persistent("again")), "again", "1", "2", "3"))
                .containsOnly(0);

        assertThat(history(TOPIC, "again")).containsExactly("1", "2", "3");
    }

    @Test
    void invalidMessageOfASharedAppendFailsAlone() throws Exception {
        assertThat(publishTogether(connect(persistent("mixed")), "typed/m", "1", "x", "3"))
                .containsExactly(0, Packets.INVALID_PAYLOAD, 0);

        assertThat(history("typed", "typed/m")).containsExactly("1", "3");
    }

    /** Sends retained messages with QoS 2 in one write, and returns the codes of their PUBRECs. */
    private static List<Integer> publishTogether(Device device, String name, String... payloads) throws IOException {
        device.send(IntStream.range(0, payloads.length)
                .mapToObj(i -> message(name, payloads[i])
                        .qos(MqttQoS.EXACTLY_ONCE)
                        .retained(true)
                        .messageId(i + 1)
                        .build())
                .toArray(MqttMessage[]::new));
        List<Integer> codes = new ArrayList<>();
        while (codes.size() < payloads.length) {
            codes.add(device.awaitReply(PUBREC, codes.size() + 1));
        }
        return codes;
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
            leave(keep(new Device(before.mqttPort())).connect(persistent("moved")), "moved/");
            keep(new Device(before.mqttPort()))
                    .connect(clean(""))
                    .publish("moved/a", "1", "2")
                    .publish(message("moved/b", "retained").retained(true))
                    .publish(message("moved/c", "deleted").retained(true));
        }

        try (TestNode after = startRouting(data, "moved/#=second");
                var producer = after.producer()) {
            Device fresh = keep(new Device(after.mqttPort())).connect(clean("")).subscribe("moved/#");
            assertThat(List.of(fresh.receive(), fresh.receive()))
                    .map(Delivery::payload)
                    .containsExactly("retained", "deleted");
            Device publisher = keep(new Device(after.mqttPort()))
                    .connect(clean(""))
                    .publish(message("moved/c", "").retained(true));
            Device resumed = keep(new Device(after.mqttPort())).connect(persistent("moved"));
            publisher.publish("moved/a", "end");

            assertThat(resumed.receiveUntilEnd()).containsExactly("1", "2", "retained", "deleted", "");
            producer.send(record("first", "moved/a", "from a broker with the former routes"))
                    .get();
            assertThat(resumed.receive().payload()).contains("former");
            publisher.publish("moved/a", "end");
            assertThat(fresh.receiveUntilEnd()).containsExactly("");
            assertThat(fresh.receiveUntilEnd()).isEmpty();
        }

        try (TestNode back = startRouting(data, "moved/#=first")) {
            assertThat(keep(new Device(back.mqttPort()))
                            .connect(clean(""))
                            .subscribe("moved/#")
                            .publish("moved/a", "end")
                            .receiveUntilEnd())
                    .containsExactly("retained");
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
