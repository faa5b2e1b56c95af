package io.braid.broker.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the event streams of the stream listener, which share the node's reader. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LiveReadersTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<Socket> sockets = new ArrayList<>();
    private TestNode node;
    private Admin admin;
    private TestHttpClient http;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        node = TestNode.start(data, "stream.listener", "127.0.0.1:0", "num.network.threads", "2");
        admin = node.admin();
        http = new TestHttpClient(node.adminAddress());
    }

    @AfterEach
    void disconnect() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @AfterAll
    void stop() {
        admin.close();
        node.close();
    }

    /** Reads events only on demand, so that it can stall. No chunk ends within a line, so the framing needs no parser. */
    private final class Events {
        private final BufferedReader lines;
        private String id = "";

        Events(String topic, String query) throws IOException {
            Socket socket = new Socket();
            sockets.add(socket);
            socket.setReceiveBufferSize(64 << 10);
            socket.setSoTimeout(30_000);
            socket.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(),
                    URI.create("http://" + node.streamAddress()).getPort()));
            socket.getOutputStream()
                    .write(("GET /v1/topics/" + topic + "/records?" + query
                                    + " HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n")
                            .getBytes(UTF_8));
            lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            assertThat(lines.readLine()).isEqualTo("HTTP/1.1 200 OK");
        }

        /** Returns the values of the next records and the codes of other events, without positions. */
        List<String> next(int count) throws IOException {
            List<String> events = new ArrayList<>();
            for (String type = ""; events.size() < count; ) {
                String line = lines.readLine();
                assertThat(line).as("the line after %d events", events.size()).isNotNull();
                id = line.startsWith("id: ") ? line.substring(4) : id;
                type = line.startsWith("event: ") ? line.substring(7) : type;
                if (line.startsWith("data: ") && !type.equals("position")) {
                    events.add(JSON.readTree(line.substring(6))
                            .findValue(type.equals("record") ? "value" : "code")
                            .asText());
                }
            }
            return events;
        }
    }

    private void create(String topic, int partitions, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
                .all()
                .get();
    }

    private void write(String topic, String key, String value) throws Exception {
        Reply reply = http.post("/v1/topics/" + topic + "/records", "{'key': '" + key + "', 'value': '" + value + "'}");
        assertThat(reply.status()).as(reply.text()).isEqualTo(200);
    }

    @Test
    void readersOfFutureTopicsShareOneFetchSession() throws Exception {
        List<Events> readers = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            readers.add(new Events("future" + i % 10, "from=latest"));
            assertThat(readers.get(i).next(1)).containsExactly("TOPIC_MISSING");
        }
        String beforeCreation = readers.get(0).id;
        for (String value : List.of("first", "second")) {
            for (int i = 0; i < 10; i++) {
                write("future" + i, "k", value + i);
            }
            for (int i = 0; i < readers.size(); i++) {
                assertThat(readers.get(i).next(1)).containsExactly(value + i % 10);
            }
        }
        Waits.await("the readers share one session")
                .untilAsserted(() -> assertThat(http.get("/metrics").text())
                        .containsPattern("(?m)^braid_fetch_sessions(\\{.*})? 1(\\.0)?$"));
        assertThat(new Events("future0", "from=latest&lastEventId=" + beforeCreation).next(2))
                .containsExactly("first0", "second0");
    }

    @Test
    void missingTopicIsStillAnErrorOnTheAdminListenerAndWithInvalidParameters() throws Exception {
        assertThat(http.get("/v1/topics/missing/records", "accept", "text/event-stream")
                        .status())
                .isEqualTo(404);
        assertThat(new TestHttpClient(node.streamAddress())
                        .get("/v1/topics/missing/records?from=soon", "accept", "text/event-stream")
                        .text())
                .contains("invalid from=soon");
    }

    @ParameterizedTest
    @CsvSource({"4, false, none", "4, true, none", "4, true, murmur2", "300, true, murmur2"})
    void eachReaderReceivesItsKeyAndResumes(int partitions, String index, String partitioner) throws Exception {
        String topic = "keys" + partitions + index + partitioner;
        create(topic, partitions, Map.of("key.index", index, "key.partitioner", partitioner));
        write(topic, "a", "a1");
        Events a = new Events(topic, "key=a");
        Events b = new Events(topic, "key=b");
        assertThat(a.next(1)).containsExactly("a1");
        for (String value : List.of("c1", "b1", "a2", "b2", "a3")) {
            write(topic, value.substring(0, 1), value);
        }
        assertThat(b.next(2)).containsExactly("b1", "b2");
        assertThat(a.next(1)).containsExactly("a2");
        assertThat(new Events(topic, "key=a&lastEventId=" + a.id).next(1)).containsExactly("a3");
    }

    @Test
    void readersWithDifferentFormatsDoNotShareEvents() throws Exception {
        create("formats", 1, Map.of());
        List<Events> readers = List.of(
                new Events("formats", ""), new Events("formats", "maxValue=2"), new Events("formats", "value=y"));
        write("formats", "k", "xxx");
        write("formats", "k", "yyy");
        assertThat(readers.get(0).next(2)).containsExactly("xxx", "yyy");
        assertThat(readers.get(1).next(2)).containsExactly("xx", "yy");
        assertThat(readers.get(2).next(1)).containsExactly("yyy");
    }

    @Test
    void stalledReaderFallsBehindAloneAndLearnsOfDeletedRecords() throws Exception {
        create("stalled", 1, Map.of());
        Events fast = new Events("stalled", "");
        Events slow = new Events("stalled", "");
        Events overtaken = new Events("stalled", "");
        List<String> values =
                IntStream.range(0, 40).mapToObj(i -> i + "x".repeat(400_000)).toList();
        for (String value : values) {
            write("stalled", "k", value);
            assertThat(fast.next(1).equals(List.of(value))).isTrue();
        }
        assertThat(slow.next(values.size()).equals(values)).isTrue();

        admin.deleteRecords(Map.of(new TopicPartition("stalled", 0), RecordsToDelete.beforeOffset(40)))
                .all()
                .get();
        write("stalled", "k", "last");
        String event = overtaken.next(1).get(0);
        for (int received = 0; !event.equals("RECORDS_DELETED"); received++) {
            assertThat(values.indexOf(event)).isEqualTo(received);
            event = overtaken.next(1).get(0);
        }
        for (Events reader : List.of(fast, slow, overtaken)) {
            assertThat(reader.next(1)).containsExactly("last");
        }
    }

    @Test
    void positionBeyondTheEndIsReported() throws Exception {
        write("short", "k", "old");
        Events reader = new Events("short", "lastEventId=0:9");
        assertThat(reader.next(1)).containsExactly("LOG_TRUNCATED");
        write("short", "k", "new");
        assertThat(reader.next(1)).containsExactly("new");
    }

    @Test
    void everyCopyOfASharedRecordCountsTowardTheQuota() throws Exception {
        write("metered", "k", "first");
        List<Events> readers = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            readers.add(new Events("metered", ""));
            assertThat(readers.get(i).next(1)).containsExactly("first");
        }
        String value = "x".repeat(50_000);
        setByteRate(100_000.0);
        try {
            long startNs = System.nanoTime();
            write("metered", "k", value);
            for (Events reader : readers) {
                assertThat(reader.next(1).equals(List.of(value))).isTrue();
            }
            // One copy would need no wait.
            assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isGreaterThan(Duration.ofSeconds(2));
        } finally {
            setByteRate(null);
        }
    }

    private void setByteRate(Double rate) throws Exception {
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "http")),
                        List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", rate)))))
                .all()
                .get();
    }

    @Test
    void onlyTheStreamListenerReturnsWholeValues() throws Exception {
        write("whole", "k", "x".repeat(20_000));
        String path = "/v1/topics/whole/records";
        assertThat(new TestHttpClient(node.streamAddress())
                        .get(path)
                        .json()
                        .at("/records/0/value")
                        .asText())
                .hasSize(20_000);
        assertThat(http.get(path).json().at("/records/0/value").asText()).hasSize(16 << 10);
    }

    @Test
    void readerLearnsOfDeletionAndRecreation() throws Exception {
        write("again", "k", "old");
        Events first = new Events("again", "");
        assertThat(first.next(1)).containsExactly("old");
        admin.deleteTopics(List.of("again")).all().get();
        assertThat(first.next(1)).containsExactly("UNKNOWN_TOPIC_ID");

        Events second = new Events("again", "lastEventId=" + first.id);
        write("again", "k", "new");
        assertThat(second.next(3)).containsExactly("TOPIC_MISSING", "TOPIC_RECREATED", "new");
    }

    @Test
    void topicAndViewDeliverOnlyCommittedRecordsOfCompressedBatches() throws Exception {
        create("orders", 1, Map.of("view.of", "order."));
        create("order.1", 1, Map.of());
        List<Events> readers = List.of(new Events("order.1", ""), new Events("orders", ""));
        List<String> values = IntStream.range(0, 3_000).mapToObj(i -> "v" + i).toList();
        try (KafkaProducer<byte[], byte[]> producer =
                node.producer("transactional.id", "t", "compression.type", "gzip")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("order.1", "aborted".getBytes(UTF_8)))
                    .get();
            producer.abortTransaction();
            producer.beginTransaction();
            for (String value : values) {
                var unused = producer.send(new ProducerRecord<>("order.1", value.getBytes(UTF_8)));
            }
            producer.commitTransaction();
        }
        for (Events reader : readers) {
            assertThat(reader.next(values.size())).isEqualTo(values);
        }
    }
}
