package io.braid.broker.node.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInstance;

/** Shares one node between the methods of a class, and checks after each that the node has released its connections. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MqttNodeCases {
    private final List<Device> devices = new ArrayList<>();
    TestNode node;
    TestHttpClient http;

    void startNode(Path data, String... settings) throws Exception {
        node = TestNode.start(
                data,
                Stream.concat(Stream.of("mqtt.listener", "127.0.0.1:0", "shards.per.pool", "2"), Stream.of(settings))
                        .toArray(String[]::new));
        http = new TestHttpClient(node.adminAddress());
    }

    @AfterEach
    void releasesTheConnections() throws Exception {
        for (Device device : devices) {
            device.close();
        }
        devices.clear();
        Waits.await("the node has released all connections")
                .untilAsserted(() -> assertThat(List.of("connections", "subscriptions", "memory_used_bytes"))
                        .map(this::metric)
                        .containsExactly(0.0, 0.0, 0.0));
    }

    @AfterAll
    void stop() {
        node.close();
    }

    /** Closes the device after the test. */
    Device keep(Device device) {
        devices.add(device);
        return device;
    }

    Device open() throws IOException {
        return keep(new Device(node.mqttPort()));
    }

    Device connect(ConnectBuilder connect) throws IOException {
        return open().connect(connect);
    }

    /** Connects with a clean session and an assigned client id. */
    Device connect() throws IOException {
        return connect(Packets.clean(""));
    }

    /** Returns the sum of the series whose names start with {@code braid_mqtt_NAME}. */
    double metric(String name) throws IOException, InterruptedException {
        return http.get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith("braid_mqtt_" + name))
                .map(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum)
                .orElseThrow();
    }

    List<String> history(String topic, String name) {
        return history(http, topic, name);
    }

    static List<String> history(TestHttpClient http, String topic, String name) {
        String path = "/v1/topics/" + topic + "/keys/" + URLEncoder.encode(name, StandardCharsets.UTF_8);
        TestHttpClient.Reply reply =
                Waits.await("the key index is readable").until(() -> http.get(path), one -> one.status() != 503);
        assertThat(reply.status()).as(reply.text()).isEqualTo(200);
        return reply.json()
                .get("records")
                .valueStream()
                .map(record -> record.get("value"))
                .map(value -> value.isTextual() ? value.asText() : value.toString())
                .toList();
    }
}
