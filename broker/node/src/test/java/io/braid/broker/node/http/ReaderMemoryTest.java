package io.braid.broker.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.Waits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Concurrent readers of records that expand need several times the node's heap. Each is served or rejected. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class ReaderMemoryTest {
    private static final int READERS = 60;
    private static final String EVENTS = "accept: text/event-stream\r\n";

    private final List<Socket> sockets = new ArrayList<>();
    private NodeProcess node;
    private TestHttpClient http;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        node = NodeProcess.startWithHeap("384m", data, "stream.listener", "127.0.0.1:0");
        http = new TestHttpClient(node.streamAddress());
        TestHttpClient admin = new TestHttpClient(node.adminAddress());
        admin.post("/v1/topics", "{'name':'large','partitions':1,'settings':{'key.index':'true'}}");
        admin.post("/v1/topics", "{'name':'wide','partitions':300,'settings':{'max.message.bytes':'8000000'}}");
        http.send("PUT", "/v1/stream/zeros", "[]");
        produce("large", "lz4", "abc".repeat(2_300_000).getBytes(UTF_8));
        produce("wide", "none", new byte[7_000_000]);
        produce("zeros", "gzip", new byte[8_000_000]);
    }

    private void produce(String topic, String compression, byte[] value) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + node.port(),
                        "max.request.size",
                        "10000000",
                        "compression.type",
                        compression),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>(topic, "k".getBytes(UTF_8), value))
                    .get();
        }
    }

    @AfterEach
    void nodeSurvives() throws Exception {
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
        assertThat(node.isAlive()).isTrue();
        Waits.await("a large read succeeds")
                .until(() -> http.get("/v1/stream/large").text().length() == 6_900_000);
    }

    @AfterAll
    void stop() throws InterruptedException {
        node.kill();
    }

    private List<BufferedReader> read(int readers, String path, String headers) throws IOException {
        List<BufferedReader> responses = new ArrayList<>();
        for (int i = 0; i < readers; i++) {
            Socket socket = new Socket(
                    InetAddress.getLoopbackAddress(),
                    Integer.parseInt(node.streamAddress().replaceAll(".*:", "")));
            sockets.add(socket);
            socket.setSoTimeout(120_000);
            socket.getOutputStream().write(("GET " + path + " HTTP/1.0\r\n" + headers + "\r\n").getBytes(UTF_8));
            responses.add(new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)));
        }
        return responses;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "stream/large",
                "stream/zeros",
                "stream/large?offset=-1&live=sse",
                "topics/large/records",
                "topics/large/keys/k"
            })
    void readersThatNeverReadTheirResponses(String path) throws Exception {
        List<String> statuses = new ArrayList<>();
        for (BufferedReader response : read(READERS, "/v1/" + path, "")) {
            statuses.add(response.readLine());
        }

        assertThat(statuses).contains("HTTP/1.1 200 OK").allMatch(line -> line.matches("HTTP/1.1 (200|503|504) .*"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"large/records", "large/records?key=k", "wide/records"})
    void everyAdmittedEventStreamReceivesTheRecord(String path) throws Exception {
        List<Callable<String>> readers = new ArrayList<>();
        for (BufferedReader events : read(READERS, "/v1/topics/" + path, EVENTS)) {
            readers.add(() -> {
                try (events) {
                    return events.lines()
                            .filter(line -> line.matches("event: record|HTTP/1.1 50[34] .*"))
                            .findFirst()
                            .orElseThrow();
                }
            });
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        List<String> results = new ArrayList<>();
        try {
            for (Future<String> result : threads.invokeAll(readers)) {
                results.add(result.get());
            }
        } finally {
            threads.shutdownNow();
        }

        assertThat(results).contains("event: record");
    }

    @Test
    void liveReadersReceiveAnAppendOfShortLines() throws Exception {
        int lines = 4_000_000;
        assertThat(http.send("PUT", "/v1/stream/lines", "", "content-type", "text/plain")
                        .status())
                .isEqualTo(201);
        List<BufferedReader> readers = read(6, "/v1/stream/lines?offset=now&live=sse", "");
        for (BufferedReader events : readers) {
            assertThat(events.lines().anyMatch(line -> line.startsWith("id:"))).isTrue();
        }

        assertThat(http.post("/v1/stream/lines", "\n".repeat(lines), "content-type", "text/plain")
                        .status())
                .isEqualTo(204);

        for (BufferedReader events : readers) {
            assertThat(events.lines()
                            .takeWhile(line -> !line.startsWith("id:"))
                            .filter("data:"::equals)
                            .count())
                    .isEqualTo(lines + 1);
        }
    }
}
