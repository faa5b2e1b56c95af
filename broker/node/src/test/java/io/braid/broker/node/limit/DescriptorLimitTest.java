package io.braid.broker.node.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.broker.node.Limit;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leaks connections to a process with a small {@code ulimit -n}. */
class DescriptorLimitTest {
    private static final int DESCRIPTORS = 768;
    private static final int SHARDS = 16;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    Path directory;

    private final List<AutoCloseable> leaked = new ArrayList<>();
    private Process node;

    @AfterEach
    void stop() throws Exception {
        node.destroyForcibly().waitFor();
        for (AutoCloseable connection : leaked) {
            connection.close();
        }
    }

    @Test
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Connections to the client, HTTP, broker and controller listeners",
            value = 75,
            unit =
                    "% of the free [file descriptors](../guides/sizing.md#shards-and-file-descriptors), or all but 10,000",
            error = "The connection is closed")
    void leakedConnectionsLeaveDescriptorsForLogsPeersAndProbes() throws Exception {
        start();
        assertThat(log()).containsPattern("event=max_connections_lowered configured=5000 effective=\\d+ .*ulimit -n");

        leak("admin");
        RawConnection client;
        do {
            client = new RawConnection(port("kafka"));
            leaked.add(client);
        } while (!client.isClosedByPeer() && leaked.size() < 2 * DESCRIPTORS);
        assertThat(leaked.size() - DESCRIPTORS).as("client connections").isBetween(50, DESCRIPTORS - 200);
        assertThat(log()).contains("event=connections_rejected listener=PLAINTEXT");
        assertThat(metrics()).containsPattern("braid_connections_refused_total\\{listener=\"PLAINTEXT\",?} [1-9]");
        try (RawConnection peer = new RawConnection(port("controller"))) {
            assertThat(peer.isClosedByPeer()).isFalse();
        }

        for (AutoCloseable connection : leaked) {
            connection.close();
        }
        Map<String, Object> settings = Map.of("bootstrap.servers", "127.0.0.1:" + port("kafka"));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            write(producer, 1);
            for (String listener : List.of("kafka", "admin", "inter-broker", "controller")) {
                leak(listener);
            }
            write(producer, 8 * SHARDS); // the other shards now create their first files
        }
        assertThat(node.isAlive()).isTrue();
        assertThat(log()).doesNotContain("Too many open files");
    }

    private void start() throws IOException {
        List<String> command =
                new ArrayList<>(List.of("sh", "-c", "ulimit -n " + DESCRIPTORS + " && exec \"$@\"", "sh"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.matches("--add-.*|-Dchronicle.*|-Dio.netty.*"))
                .forEach(command::add);
        // Each event loop has descriptors, so their number must not follow the machine.
        command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:ActiveProcessorCount=2", "-cp"));
        command.add(System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
        command.add(NodeProcess.class.getName());
        TestNode.config(directory.resolve("data"), "max.connections", "5000", "num.partitions", "" + 8 * SHARDS)
                .forEach((key, value) -> command.add(key + "=" + value));
        node = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        await().atMost(TIMEOUT).until(() -> log().matches("(?s).*braid ready [^\n]*\n.*") || !node.isAlive());
        assertThat(log()).contains("braid ready ");
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("log"), StandardCharsets.ISO_8859_1);
    }

    private int port(String listener) throws IOException {
        return Integer.parseInt(log().replaceAll("(?s).*braid ready [^\n]* " + listener + "=[^ ]*:(\\d+) .*", "$1"));
    }

    /** Opens as many connections as the node has descriptors. */
    private void leak(String listener) throws IOException {
        int port = port(listener);
        for (int i = 0; i < DESCRIPTORS; i++) {
            leaked.add(new Socket(InetAddress.getLoopbackAddress(), port));
        }
    }

    private String metrics() throws IOException {
        try (InputStream body = URI.create("http://127.0.0.1:" + port("admin") + "/metrics")
                .toURL()
                .openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void write(KafkaProducer<String, String> producer, int partitions) throws Exception {
        List<Future<RecordMetadata>> sent = IntStream.range(0, partitions)
                .mapToObj(partition -> producer.send(new ProducerRecord<>("t", partition, "key", "value")))
                .toList();
        for (Future<RecordMetadata> one : sent) {
            one.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }
}
