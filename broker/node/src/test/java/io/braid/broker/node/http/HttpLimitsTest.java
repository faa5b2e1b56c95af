package io.braid.broker.node.http;

import static io.braid.broker.node.Limit.Kind.INPUT;
import static io.braid.broker.node.Limit.Kind.RESPONSE;
import static io.braid.broker.node.Limit.Kind.SHARED;
import static io.braid.broker.node.Waits.awaitLong;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.http.AdminServer;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.MetricsLogin;
import io.braid.broker.http.api.JsonInput;
import io.braid.broker.http.record.write.RecordParser;
import io.braid.broker.node.Limit;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.protocol.network.ListenerSecurity;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

/** Exceeds each limit of the HTTP listener on a node with a small heap. After each test the node must serve its administrator. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class HttpLimitsTest {
    private static final String RECORDS = "/v1/topics/t/records";
    private static final String FOLLOW = "Accept: text/event-stream";

    private final List<Socket> sockets = new ArrayList<>();
    private NodeProcess node;
    private TestHttpClient http;
    private int port;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        Path users = Files.writeString(
                data.resolve("users"),
                Stream.of("admin", "alice", "bob", "nobody")
                        .map(user -> user + "=SCRAM-SHA-256=[password=secret]\n")
                        .collect(Collectors.joining()));
        node = NodeProcess.startWithHeap(
                "256m",
                data.resolve("node"),
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-256",
                "sasl.initial.users.file",
                users.toString(),
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:admin;User:alice;User:bob");
        http = new TestHttpClient(node.adminAddress());
        port = Integer.parseInt(node.adminAddress().replaceAll(".*:", ""));
        assertServes();
    }

    @AfterEach
    void servesWhileTheLimitIsReached() throws Exception {
        try {
            assertServes();
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
            sockets.clear();
        }
    }

    @AfterAll
    void stop() throws InterruptedException {
        node.kill();
    }

    /** Checks that the node serves new connections, regardless of what the existing ones do. */
    private void assertServes() throws Exception {
        http = new TestHttpClient(node.adminAddress());
        assertThat(post(RECORDS, "{'value': 1}").status()).isEqualTo(200);
        assertThat(get(RECORDS + "?from=last:1").json().get("records")).hasSize(1);
        assertThat(http.get("/healthz").status()).isEqualTo(200);
        assertThat(http.get("/metrics").status()).isEqualTo(200);
    }

    // ---- requests

    @Test
    @Limit(
            kind = INPUT,
            of = "HTTP request line",
            value = HttpLimits.MAX_LINE_BYTES,
            unit = "bytes",
            error = "HTTP 414")
    @Limit(
            kind = INPUT,
            of = "HTTP request headers",
            value = HttpLimits.MAX_HEADER_BYTES,
            unit = "bytes",
            error = "HTTP 431")
    @Limit(
            kind = INPUT,
            of = "HTTP header fields of a request",
            value = HttpLimits.MAX_HEADER_FIELDS,
            unit = "fields",
            error = "HTTP 431")
    void longRequestLinesAndHeadersAreRejected() throws Exception {
        assertThat(readAll(send("GET /" + "a/".repeat(500_000) + " HTTP/1.1\r\n\r\n")))
                .startsWith("HTTP/1.1 414 ")
                .contains(HttpLimits.MAX_LINE_BYTES + " bytes");
        assertThat(readAll(send("GET / HTTP/1.1\r\nA: " + "a".repeat(HttpLimits.MAX_HEADER_BYTES) + "\r\n\r\n")))
                .startsWith("HTTP/1.1 431 ")
                .contains(HttpLimits.MAX_HEADER_BYTES + " bytes");
        assertThat(readAll(send("GET / HTTP/1.1\r\n" + "A: a\r\n".repeat(HttpLimits.MAX_HEADER_FIELDS + 1) + "\r\n")))
                .startsWith("HTTP/1.1 431 ")
                .contains(HttpLimits.MAX_HEADER_FIELDS + " fields");
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "HTTP request body",
            value = HttpLimits.MAX_BODY_BYTES,
            unit = "bytes",
            error = "HTTP 413")
    void largeBodyIsRejectedWhetherItsLengthIsAnnouncedOrNot() throws Exception {
        int size = HttpLimits.MAX_BODY_BYTES + 1;
        String chunked = head("admin", "POST", RECORDS, "Transfer-Encoding: chunked");
        for (String request : List.of(
                head("admin", "POST", RECORDS, "Content-Length: " + size),
                head("admin", "POST", RECORDS, "Content-Length: " + Long.MAX_VALUE),
                chunked + Integer.toHexString(size) + "\r\n" + " ".repeat(size))) {
            assertThat(readAll(send(request)))
                    .startsWith("HTTP/1.1 413 ")
                    .contains(HttpLimits.MAX_BODY_BYTES + " bytes");
        }
        assertThat(readHead(send(chunked + "9\r\n{\"value\":\r\n2\r\n1}\r\n0\r\n\r\n")))
                .startsWith("HTTP/1.1 200 ");
    }

    @Test
    void bodyIsNotRequestedBeforeAuthorization() throws Exception {
        for (String path : List.of(RECORDS, "/v1/topics", "/v1/groups/g/offsets")) {
            assertThat(readHead(send(upload("nobody", path, HttpLimits.MAX_BODY_BYTES))))
                    .startsWith("HTTP/1.1 403 ");
        }
        String anonymous = upload("nobody", RECORDS, HttpLimits.MAX_BODY_BYTES).replace("Authorization", "Other");
        assertThat(readHead(send(anonymous))).startsWith("HTTP/1.1 401 ");

        Socket reused = send(head("nobody", "POST", RECORDS, "Content-Length: 100000") + " ".repeat(100_000)
                + "GET /healthz HTTP/1.1\r\nConnection: close\r\n\r\n");
        assertThat(readAll(reused)).startsWith("HTTP/1.1 403 ").endsWith("\r\n\r\nok\n");
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Nesting of JSON in an HTTP request",
            value = JsonInput.MAX_DEPTH,
            unit = "levels",
            error = "HTTP 400")
    @Limit(
            kind = INPUT,
            of = "JSON in an HTTP request other than records",
            value = JsonInput.MAX_TREE_TOKENS,
            unit = "tokens",
            error = "HTTP 400")
    @Limit(
            kind = INPUT,
            of = "JSON string in an HTTP request other than records",
            value = JsonInput.MAX_TREE_STRING_BYTES,
            unit = "bytes",
            error = "HTTP 400")
    void jsonThatWouldBecomeALargeTreeIsStreamedOrRejected() throws Exception {
        String nested = "[" + repeat("{'':".repeat(50) + "0" + "}".repeat(50), 31_000) + "]";
        assertRejected(whenAdmitted(() -> post(RECORDS, "{'value':" + nested + "}")), 413, "MESSAGE_TOO_LARGE");
        assertRejected(
                post("/v1/topics", "{'name':[" + repeat("{}", 5000) + "]}"),
                400,
                JsonInput.MAX_TREE_TOKENS + " tokens");
        assertRejected(post(RECORDS, "{'value':" + "[".repeat(20_000)), 400, JsonInput.MAX_DEPTH + " levels");
        assertRejected(
                post("/v1/topics", "{'name':'" + "ä".repeat(20_000) + "'}"),
                400,
                JsonInput.MAX_TREE_STRING_BYTES + " bytes");
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Records in an HTTP request",
            value = RecordParser.MAX_RECORDS,
            unit = "records",
            error = "HTTP 400")
    @Limit(
            kind = INPUT,
            of = "Record headers in an HTTP request",
            value = RecordParser.MAX_HEADERS,
            unit = "headers",
            error = "HTTP 400")
    void tooManyRecordsOrHeadersAreRejected() throws Exception {
        String records = "{'records':[" + repeat("{'value':0}", RecordParser.MAX_RECORDS + 1) + "]}";
        assertRejected(whenAdmitted(() -> post(RECORDS, records)), 400, "1 to " + RecordParser.MAX_RECORDS);
        String headers = "{'value':0,'headers':{" + repeat("'a':''", RecordParser.MAX_HEADERS + 1) + "}}";
        assertRejected(whenAdmitted(() -> post(RECORDS, headers)), 400, RecordParser.MAX_HEADERS + " headers");
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Partitions that an HTTP request reads by offset",
            value = HttpLimits.MAX_READ_PARTITIONS,
            unit = "partitions",
            error = "HTTP 400; a scan omits further moved partitions, with a warning")
    @Limit(
            kind = INPUT,
            of = "Partitions whose offsets an HTTP request resets, or whose records it deletes",
            value = HttpLimits.MAX_RESET_PARTITIONS,
            unit = "partitions",
            error = "HTTP 400")
    @Limit(
            kind = INPUT,
            of = "Bytes of log that an HTTP read scans (`maxBytes`)",
            value = HttpLimits.MAX_SCAN_BYTES,
            unit = "bytes",
            error = "HTTP 400")
    @Limit(
            kind = RESPONSE,
            of = "Elements or records in an HTTP page (`limit`)",
            value = HttpLimits.MAX_PAGE_ELEMENTS,
            unit = "elements",
            error = "HTTP 400")
    @Limit(
            kind = INPUT,
            of = "Topic names that an HTTP search scans (`maxScanned`)",
            value = HttpLimits.MAX_SCANNED_TOPICS,
            unit = "topics",
            error = "HTTP 400; the page ends early, with `scanned` and `next`")
    void requestsForTooMuchAreRejected() throws Exception {
        assertRejected(
                get("/v1/topics?contains=a&maxScanned=" + (HttpLimits.MAX_SCANNED_TOPICS + 1)),
                400,
                "to " + HttpLimits.MAX_SCANNED_TOPICS);
        post("/v1/topics", "{'name':'wide','partitions':" + (HttpLimits.MAX_RESET_PARTITIONS + 1) + "}");
        assertRejected(get("/v1/topics/wide/records?from=0:0"), 400, "up to " + HttpLimits.MAX_READ_PARTITIONS);
        assertRejected(
                post("/v1/groups/g/offsets", "{'topic':'wide','to':'latest'}"),
                400,
                HttpLimits.MAX_RESET_PARTITIONS + " partitions");
        assertRejected(
                get(RECORDS + "?maxBytes=" + (HttpLimits.MAX_SCAN_BYTES + 1)), 400, "to " + HttpLimits.MAX_SCAN_BYTES);
        for (String list : List.of("/v1/topics", RECORDS)) {
            assertRejected(
                    get(list + "?limit=" + (HttpLimits.MAX_PAGE_ELEMENTS + 1)),
                    400,
                    "to " + HttpLimits.MAX_PAGE_ELEMENTS);
        }
    }

    // ---- responses

    @Test
    @Limit(
            kind = RESPONSE,
            of = "HTTP response",
            value = HttpLimits.MAX_RESPONSE_BYTES,
            unit = "bytes",
            error = "HTTP 413")
    @Limit(
            kind = RESPONSE,
            of = "Records in an HTTP page",
            value = HttpLimits.MAX_PAGE_BYTES,
            unit = "bytes",
            error = "The page ends early, with a `cursor`")
    @Limit(
            kind = RESPONSE,
            of = "Batch or record returned over HTTP",
            value = HttpLimits.MAX_RECORD_BYTES,
            unit = "bytes",
            error = "`truncated` in a page, HTTP 413 for one record")
    void largeRecordsDoNotCauseLargeResponses() throws Exception {
        post("/v1/topics", "{'name':'large','partitions':3,'settings':{'max.message.bytes':20000000}}");
        try (KafkaProducer<byte[], byte[]> producer = producer()) {
            producer.send(new ProducerRecord<>("large", 0, null, new byte[HttpLimits.MAX_RECORD_BYTES + 1]))
                    .get();
            ProducerRecord<byte[], byte[]> escaped = new ProducerRecord<>("large", 1, null, null);
            // Six bytes each in JSON.
            escaped.headers().add("\1".repeat(HttpLimits.MAX_RESPONSE_BYTES / 6 + 10_000), null);
            producer.send(escaped).get();
            for (int i = 0; i < 6; i++) {
                producer.send(new ProducerRecord<>("large", 2, null, new byte[HttpLimits.MAX_PAGE_BYTES / 4]))
                        .get();
            }
        }
        String path = "/v1/topics/large/records";
        assertThat(get(path + "?partition=0").json().at("/records/0/truncated").asBoolean())
                .isTrue();
        assertRejected(get(path + "/0/0"), 413, HttpLimits.MAX_RECORD_BYTES + " bytes");
        assertRejected(get(path + "/1/0"), 413, HttpLimits.MAX_RESPONSE_BYTES + " bytes");
        assertThat(get(path + "?partition=1").json().at("/records/0/truncated").asBoolean())
                .isTrue();
        Socket stream = send(head("admin", "GET", path + "?partition=1", FOLLOW));
        readUntil(stream, "event: record\n");
        assertThat(readUntil(stream, "\n")).contains("\"truncated\":true");
        JsonNode page =
                whenAdmitted(() -> get(path + "?partition=2&maxValue=1048576")).json();
        assertThat(page.get("records")).hasSize(4);
        assertThat(page.get("end").asBoolean()).isFalse();
    }

    @Test
    @Limit(
            kind = SHARED,
            of = "Unsent metrics and console files, beyond four responses",
            value = HttpLimits.MAX_PUBLIC_RESPONSE_BYTES,
            unit = "bytes",
            error = "The connection of the slowest reader is closed")
    void scrapersThatDoNotReadAreDisconnected() throws Exception {
        String metrics = "#".repeat(2 * HttpLimits.MAX_PUBLIC_RESPONSE_BYTES); // more than socket buffers hold
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (AdminServer server = AdminServer.start(
                NodeRuntime.SYSTEM,
                anyPort,
                out -> out.write(metrics),
                MetricsLogin.NONE,
                Optional::empty,
                Optional::empty,
                ListenerSecurity.NONE)) {
            for (int i = 0; i < 5; i++) {
                readHead(send(server.localAddress().getPort(), "GET /metrics HTTP/1.0\r\n\r\n"));
            }
            // A fast reader could let the last write complete at once. This response shows that the write has returned.
            readHead(send(server.localAddress().getPort(), "GET /absent HTTP/1.0\r\n\r\n"));
            assertThat(readAll(sockets.get(4)).length()).isEqualTo(metrics.length());
            assertThat(readAll(sockets.get(0)).length()).isLessThan(metrics.length());
        }
    }

    @Test
    void pipelinedRequestsAllGetResponses() throws Exception {
        Socket client = send("");
        FutureTask<String> responses = new FutureTask<>(() -> readAll(client));
        new Thread(responses).start();
        client.getOutputStream().write(("PUT / HTTP/1.1\n\n".repeat(3000) + "PUT / HTTP/1.0\n\n").getBytes(ISO_8859_1));
        assertThat(responses.get().split("HTTP/1.1 405 ", -1).length - 1).isEqualTo(3001);
    }

    // ---- shared capacity

    @Test
    @Limit(
            kind = SHARED,
            of = "HTTP requests in flight",
            value = HttpLimits.MAX_REQUESTS,
            unit = "requests",
            error = "HTTP 503")
    @Limit(
            kind = SHARED,
            of = "HTTP requests in flight of one user",
            value = HttpLimits.MAX_REQUESTS * HttpLimits.USER_PERCENT / 100,
            unit = "requests",
            error = "HTTP 429")
    void busyUsersLeaveRequestSlots() throws Exception {
        fill(
                upload("alice", RECORDS, 10),
                HttpLimits.MAX_REQUESTS / 2,
                429,
                HttpLimits.MAX_REQUESTS / 2 + " HTTP requests");
        fill(upload("bob", RECORDS, 10), HttpLimits.MAX_REQUESTS / 4, 503, HttpLimits.MAX_REQUESTS + " HTTP requests");
    }

    @Test
    @Limit(
            kind = SHARED,
            of = "HTTP event streams",
            value = HttpLimits.MAX_STREAMS,
            unit = "streams",
            error = "HTTP 503")
    @Limit(
            kind = SHARED,
            of = "HTTP event streams of one user",
            value = HttpLimits.MAX_STREAMS * HttpLimits.USER_PERCENT / 100,
            unit = "streams",
            error = "HTTP 429")
    void busyUsersLeaveStreams() throws Exception {
        String path = RECORDS + "?from=latest";
        fill(
                head("alice", "GET", path, FOLLOW),
                HttpLimits.MAX_STREAMS / 2,
                429,
                HttpLimits.MAX_STREAMS / 2 + " event streams");
        fill(
                head("bob", "GET", path, FOLLOW),
                HttpLimits.MAX_STREAMS / 4,
                503,
                HttpLimits.MAX_STREAMS + " event streams");
        assertThat(readHead(send(head("admin", "GET", path, FOLLOW)))).startsWith("HTTP/1.1 200 ");
    }

    @Test
    @Limit(
            kind = SHARED,
            of = "HTTP request bodies and unsent responses (at least 32 MiB)",
            setting = "http.memory.percent",
            error = "HTTP 503")
    @Limit(
            kind = SHARED,
            of = "HTTP request bodies and unsent responses of one user",
            value = HttpLimits.USER_PERCENT,
            unit = "% of the HTTP memory",
            error = "HTTP 429")
    void busyUsersLeaveMemory() throws Exception {
        String value = "{'value':'" + "x".repeat(500_000) + "'}";
        assertThat(whenAdmitted(() -> post("/v1/topics/half/records", value)).status())
                .isEqualTo(200);
        fillMemory("alice", 2, 429);
        fillMemory("bob", 1, 503);

        String record = "/v1/topics/half/records/0/0";
        assertRejected(http.get(record, "authorization", basic("alice")), 429, "http.memory.percent");
        assertThat(whenAdmitted(() -> get(record)).status()).isEqualTo(200);

        Socket stream = send(head("alice", "GET", "/v1/topics/half/records?maxValue=500000", FOLLOW));
        readUntil(stream, "event: position");
        for (Socket upload : sockets.subList(0, sockets.size() - 1)) {
            upload.close();
        }
        assertThat(readUntil(stream, "\"offset\":0"))
                .as("the record that had to wait")
                .contains("event: record");
    }

    @Test
    @Limit(
            kind = SHARED,
            of = "HTTP connections",
            value = HttpLimits.MAX_CONNECTIONS,
            unit = "connections",
            error = "The oldest connection without an authenticated request is closed")
    void idleConnectionsMakeRoomForNewOnes() throws Exception {
        Socket working = admitted(upload("alice", RECORDS, 11));
        Socket oldest = send("");
        for (int i = 0; i < HttpLimits.MAX_CONNECTIONS; i++) {
            send("");
        }
        assertThat(readAll(oldest)).isEmpty();
        working.getOutputStream().write("{\"value\":1}".getBytes(ISO_8859_1));
        assertThat(readHead(working)).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void stalledUploadsHoldOnlyTheMemoryOfTheirBytes() throws Exception {
        String body = "{\"value\":1}" + " ".repeat(HttpLimits.MAX_BODY_BYTES - 11);
        List<Socket> uploads = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            Socket upload = i % 2 == 0
                    ? send(head("alice", "POST", RECORDS, "Content-Length: " + body.length()))
                    : admitted(upload("alice", RECORDS, body.length()));
            upload.getOutputStream().write(body.substring(0, 5).getBytes(ISO_8859_1));
            uploads.add(upload);
        }
        assertServes();
        for (Socket upload : uploads) {
            upload.getOutputStream().write(body.substring(5).getBytes(ISO_8859_1));
            assertThat(readHead(upload)).startsWith("HTTP/1.1 200 ");
        }
    }

    // ---- clients

    private static String repeat(String element, int count) {
        return String.join(",", Collections.nCopies(count, element));
    }

    private static void assertRejected(Reply reply, int status, String reason) {
        assertThat(reply.text()).contains(reason);
        assertThat(reply.status()).isEqualTo(status);
    }

    private static String basic(String user) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":secret").getBytes(ISO_8859_1));
    }

    private Reply get(String path) throws Exception {
        return http.get(path, "authorization", basic("admin"));
    }

    private Reply post(String path, String json) throws Exception {
        return http.post(path, json, "authorization", basic("admin"));
    }

    /** Retries while the node still counts connections that an earlier test has closed. */
    private static Reply whenAdmitted(Callable<Reply> request) {
        return awaitLong("the request is admitted")
                .until(request, reply -> reply.status() != 429 && reply.status() != 503);
    }

    /** Retries in the same way for a request that stays in flight. */
    private Socket admitted(String request) {
        return awaitLong("the request is admitted")
                .until(
                        () -> {
                            Socket socket = send(request);
                            String response = readHead(socket);
                            if (response.startsWith("HTTP/1.1 429 ") || response.startsWith("HTTP/1.1 503 ")) {
                                socket.close();
                            } else {
                                assertThat(response).containsPattern("^HTTP/1.1 [12]00 ");
                            }
                            return socket;
                        },
                        socket -> !socket.isClosed());
    }

    /** Keeps a number of requests in flight, and checks that the node rejects one more. */
    private void fill(String request, int count, int status, String reason) throws IOException {
        for (int i = 0; i < count; i++) {
            admitted(request);
        }
        Socket rejected = send(request);
        assertThat(readHead(rejected)).startsWith("HTTP/1.1 " + status + " ").contains("retry-after");
        assertThat(readUntil(rejected, "\n")).contains(reason);
    }

    /** Keeps a number of the largest bodies one byte short of their end, and checks that the node rejects one more. */
    private void fillMemory(String user, int count, int status) throws IOException {
        List<Socket> uploads = new ArrayList<>();
        for (int i = 0; i <= count; i++) {
            uploads.add(admitted(upload(user, RECORDS, HttpLimits.MAX_BODY_BYTES)));
            uploads.get(i).getOutputStream().write(new byte[HttpLimits.MAX_BODY_BYTES - 1]);
        }
        Socket rejected = awaitLong("an upload is rejected")
                .until(() -> withResponse(uploads), Optional::isPresent)
                .get();
        assertThat(readHead(rejected)).startsWith("HTTP/1.1 " + status + " ").contains("retry-after");
        assertThat(readUntil(rejected, "\n")).contains("http.memory.percent");
    }

    private static Optional<Socket> withResponse(List<Socket> candidates) throws IOException {
        for (Socket socket : candidates) {
            if (socket.getInputStream().available() > 0) {
                return Optional.of(socket);
            }
        }
        return Optional.empty();
    }

    private static String head(String user, String method, String path, String headers) {
        return method + " " + path + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: " + basic(user)
                + "\r\nContent-Type: application/json\r\n" + headers + "\r\n\r\n";
    }

    /** Announces a body. The node responds with 100 Continue when it has reserved a slot. */
    private static String upload(String user, String path, int bytes) {
        return head(user, "POST", path, "Expect: 100-continue\r\nContent-Length: " + bytes);
    }

    private Socket send(String text) throws IOException {
        return send(port, text);
    }

    private Socket send(int to, String text) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), to);
        sockets.add(socket);
        socket.setSoTimeout(120_000);
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        return socket;
    }

    private static String readHead(Socket socket) throws IOException {
        return readUntil(socket, "\r\n\r\n");
    }

    private static String readUntil(Socket socket, String end) throws IOException {
        InputStream in = socket.getInputStream();
        StringBuilder text = new StringBuilder();
        while (text.indexOf(end, text.length() - end.length()) < 0) {
            int next = in.read();
            assertThat(next).as("the byte after %s", text).isNotNegative();
            text.append((char) next);
        }
        return text.toString();
    }

    private static String readAll(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }

    private KafkaProducer<byte[], byte[]> producer() {
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers", "127.0.0.1:" + node.port(),
                        "max.request.size", "20000000",
                        "security.protocol", "SASL_PLAINTEXT",
                        "sasl.mechanism", "SCRAM-SHA-256",
                        "sasl.jaas.config",
                                "org.apache.kafka.common.security.scram.ScramLoginModule required username=admin password=secret;"),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }
}
