package io.braid.broker.node;

import io.braid.broker.BraidNode;
import io.braid.broker.NodePlatform;
import io.braid.broker.config.NodeConfig;
import io.braid.log.store.ObjectStore;
import io.braid.protocol.runtime.NodeClock;
import io.braid.protocol.runtime.NodeRuntime;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A node in this JVM on free ports of the loopback interface, with real clients for it. */
public final class TestNode implements AutoCloseable {
    private final BraidNode node;

    private TestNode(BraidNode node) {
        this.node = node;
    }

    /**
     * Starts a single node.
     *
     * @param settings alternating keys and values that override the test defaults
     */
    public static TestNode start(Path data, String... settings) throws Exception {
        return new TestNode(BraidNode.start(NodeConfig.parse(config(data, settings))));
    }

    /** Starts a single node with another clock. */
    public static TestNode start(NodeClock clock, Path data, String... settings) throws Exception {
        return start(NodeRuntime.SYSTEM.withClock(clock), data, settings);
    }

    public static TestNode start(NodeRuntime runtime, Path data, String... settings) throws Exception {
        return start(runtime, UnaryOperator.identity(), data, settings);
    }

    /** Starts a single node whose object store is wrapped by {@code stores}. */
    public static TestNode start(NodeRuntime runtime, UnaryOperator<ObjectStore> stores, Path data, String... settings)
            throws Exception {
        NodePlatform real = NodePlatform.SYSTEM;
        NodePlatform platform = new NodePlatform(
                runtime,
                real.files(),
                real.disk(),
                real.memory(),
                real.stores().andThen(stores),
                real.logSizes(),
                real.raft(),
                real.descriptors());
        return new TestNode(BraidNode.start(NodeConfig.parse(config(data, settings)), platform));
    }

    public static Map<String, String> config(Path data, String... settings) {
        Map<String, String> texts = new HashMap<>(Map.of(
                "log.dirs", data.toString(),
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "controller.listener", "127.0.0.1:0",
                "raft.listener", "127.0.0.1:0",
                "inter.broker.listener", "127.0.0.1:0",
                "admin.listener", "127.0.0.1:0"));
        for (int i = 0; i < settings.length; i += 2) {
            texts.put(settings[i], settings[i + 1]);
        }
        return texts;
    }

    public String bootstrap() {
        return bootstrap(0);
    }

    /** Returns the address of a listener, by zero-based index. */
    public String bootstrap(int listener) {
        var at = node.kafkaAddresses().get(listener);
        return at.getAddress().getHostAddress() + ":" + at.getPort();
    }

    public int port() {
        return node.kafkaAddresses().get(0).getPort();
    }

    public int controllerPort() {
        return port("controller");
    }

    public int interBrokerPort() {
        return port("inter-broker");
    }

    private int port(String of) {
        return Integer.parseInt(node.readyLine(0).replaceAll(".* " + of + "=[^ ]*:(\\d+) .*", "$1"));
    }

    /** Returns the address of the HTTP interface, which serves the metrics. */
    public String adminAddress() {
        return node.readyLine(0).replaceAll(".* admin=([^ ]*) .*", "$1");
    }

    /** Returns the address of {@code stream.listener}. */
    public String streamAddress() {
        return "127.0.0.1:" + port("stream");
    }

    public int mqttPort() {
        return port("mqtt");
    }

    public BraidNode node() {
        return node;
    }

    public Admin admin() {
        return Admin.create(properties());
    }

    public KafkaProducer<byte[], byte[]> producer(String... settings) {
        Properties p = properties(settings);
        return new KafkaProducer<>(p, new ByteArraySerializer(), new ByteArraySerializer());
    }

    public KafkaConsumer<byte[], byte[]> consumer(String... settings) {
        Properties p = properties(settings);
        p.putIfAbsent("auto.offset.reset", "earliest");
        p.putIfAbsent("fetch.max.wait.ms", "50"); // closing waits for the fetch response
        return new KafkaConsumer<>(p, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private Properties properties(String... settings) {
        Properties p = new Properties();
        p.put("bootstrap.servers", bootstrap());
        for (int i = 0; i < settings.length; i += 2) {
            p.put(settings[i], settings[i + 1]);
        }
        return p;
    }

    @Override
    public void close() {
        node.close();
    }
}
