package io.braid.broker.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.node.Limit;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Works on queues over HTTP, on a node that enforces ACLs. Each test's group has the name of its topic. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class HttpQueuesTest {
    private TestNode node;
    private TestHttpClient http;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        Path users = Files.writeString(data.resolve("users"), "admin=SCRAM-SHA-256=[password=secret]\n");
        node = TestNode.start(
                data.resolve("node"),
                "sasl.initial.users.file",
                users.toString(),
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:admin;User:ANONYMOUS");
        http = new TestHttpClient(node.adminAddress());
        ok("PUT", "users/viewer", "{'password': 'secret'}");
        ok("POST", "topics", "{'name': 'wide', 'partitions': 1001}");
        create("idle", "");
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void receiptsAcknowledgeReleaseAndExtendTheirRecords() throws Exception {
        create("jobs", ", 'share.retry.backoff.ms': 0");
        write("jobs", 3);
        JsonNode first = receive("jobs", 2);
        assertThat(first.findValuesAsText("value")).containsExactly("v0", "v1");
        assertThat(describe("jobs")).contains("\"backlog\":3,\"inFlight\":2", "\"backlogIsEstimate\":true");
        assertThat(settle("idle", "acknowledge", first).text()).contains("not a receipt of group idle");
        assertThat(settle("jobs", "extend", first).status()).isEqualTo(200);
        assertThat(settle("jobs", "release", first.get(0)).status()).isEqualTo(200);

        Reply partly = settle("jobs", "acknowledge", first);

        assertThat(partly.status()).isEqualTo(409);
        assertThat(partly.json().findValues("receipt")).containsExactly(first.at("/0/receipt"));
        assertThat(describe("jobs")).contains("\"backlog\":2,\"inFlight\":0");
        JsonNode second = receive("jobs", 10);
        assertThat(second.findValuesAsText("value")).containsExactly("v0", "v2");
        assertThat(second.findValuesAsText("deliveryCount")).containsExactly("2", "1");
        assertThat(http.get("/metrics").text()).containsPattern("braid_queue_records_total\\{event=\"renewed\",?} 2");
    }

    @Test
    void byDefaultAWorkerReceivesEarlierCommittedJobsOnTimeAndWithABackoff() throws Exception {
        ok("POST", "topics", "{'name': 'plain', 'partitions': 1}");
        try (var producer = node.producer("transactional.id", "plain")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("plain", new byte[1])).get();
            producer.abortTransaction();
        }
        ok("POST", "topics/plain/records", "{'value': 'later', 'headers': {'braid.deliver.after': '1h'}}");
        write("plain", 1);
        assertThat(settingsOf("plain")).containsEntry("share.auto.offset.reset", "latest");

        JsonNode first = receive("plain", 10);
        long releasedNs = System.nanoTime();
        settle("plain", "release", first);

        assertThat(first.findValuesAsText("value")).containsExactly("v0");
        assertThat(receive("plain", 10).findValuesAsText("value")).containsExactly("v0");
        assertThat(System.nanoTime() - releasedNs).isGreaterThan(990_000_000L);
        assertThat(settingsOf("plain")).containsEntry("share.auto.offset.reset", "earliest");
        ok("DELETE", "queues/plain", "");
        eventually(() -> assertThat(settingsOf("plain")).containsEntry("share.auto.offset.reset", "latest"));
    }

    private Map<String, String> settingsOf(String group) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        try (var admin = node.admin()) {
            return admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
                    .collect(Collectors.toMap(ConfigEntry::name, entry -> String.valueOf(entry.value())));
        }
    }

    @Test
    void deadLettersWaitForTheirTopicAndCanBeRedriven() throws Exception {
        create("failing", ", 'errors.deadletterqueue.topic.name': 'dlq.failing'");
        write("failing", 1);
        settle("failing", "reject", receive("failing", 1));
        eventually(() -> assertThat(describe("failing")).contains("\"pendingDeadLetters\":1", "dlq.failing"));
        allow("describe", "topic", "failing");
        allow("read", "group", "failing");
        assertThat(as("viewer", "GET", "queues/failing", "").text())
                .contains("requires READ")
                .doesNotContain("dlq.failing");
        ok("POST", "topics", "{'name': 'dlq.failing', 'settings': {'errors.deadletterqueue.group.enable': true}}");
        eventually(() -> assertThat(describe("failing")).contains("\"deadLetters\":1"));

        assertThat(as("viewer", "POST", "queues/failing/redrive", "{}").error())
                .isEqualTo("TOPIC_AUTHORIZATION_FAILED");
        assertThat(ok("POST", "queues/failing/redrive", "{}").text()).contains("\"records\":1");

        assertThat(receive("failing", 1).findValuesAsText("value")).containsExactly("v0");
    }

    @Test
    void stuckKeyCountsTheRecordsThatNoWorkerHasFetched() throws Exception {
        create("stuck", ", 'share.ordering': 'key'");
        write("stuck", 5);
        settle("stuck", "release", receive("stuck", 1));
        ok("POST", "topics/stuck/records", "{'key': 'other', 'value': 1}");
        write("stuck", 7);

        assertThat(describe("stuck")).contains("\"waiting\":11,").doesNotContain("waitingIsPartial");
    }

    @Test
    void stuckKeyInAViewCountsOnlyItsOwnTopic() throws Exception {
        ok("POST", "topics", "{'name': 'tenants', 'viewOf': 'tenant.'}");
        ok(
                "PATCH",
                "queues/tenants/settings",
                "{'settings': {'share.auto.offset.reset': 'earliest', 'share.ordering': 'key'}}");
        write("tenant.a", 5000);
        settle("tenants", "release", receive("tenants", 1));
        write("tenant.b", 3);
        write("tenant.a", 7);

        assertThat(describe("tenants")).contains("\"waiting\":5006,").doesNotContain("waitingIsPartial");
    }

    @Test
    void countsRequireDescribeAndKeysRequireRead() throws Exception {
        for (String name : List.of("own.a", "own.b", "own.c")) {
            create(name, ", 'share.ordering': 'key'");
            write(name, 2);
            settle(name, "release", receive(name, 1));
        }
        allow("describe", "group", "own.a");
        assertThat(as("viewer", "GET", "queues?prefix=own.&limit=1", "").text())
                .contains("own.a", "\"backlog\":0")
                .doesNotContain("next");
        assertThat(ok("GET", "queues?prefix=own.&limit=1&after=own.a", "").text())
                .contains("\"next\":\"own.b\"");
        assertThat(as("viewer", "GET", "queues/own.b", "").status()).isEqualTo(403);

        allow("describe", "topic", "own.a");
        assertThat(as("viewer", "GET", "queues/own.a", "").text())
                .contains("\"stuckKeys\":1")
                .doesNotContain("customer");

        allow("read", "topic", "own.a");
        assertThat(as("viewer", "GET", "queues/own.a", "").text())
                .containsPattern("\"waiting\":1,(\"retryInMs\":\\d+,)?\"key\":\"customer\"");
        for (String route : List.of("receive", "acknowledge", "redrive")) {
            assertThat(as("viewer", "POST", "queues/own.a/" + route, "{}").error())
                    .isEqualTo("GROUP_AUTHORIZATION_FAILED");
        }
    }

    @Test
    void workerThatDisconnectsUsesNoDelivery() throws Exception {
        create("abandoned", "");
        try (Socket worker = longPoll("abandoned")) {
            eventually(() -> assertThat(describe("abandoned")).contains("\"partitions\":1"));
            worker.shutdownOutput();
            assertThat(worker.getInputStream().read()).isEqualTo(-1);
        }

        write("abandoned", 1);

        assertThat(receive("abandoned", 1).findValuesAsText("deliveryCount")).containsExactly("1");
    }

    @Test
    void recordsBeyondAFullResponseAreReturnedAndMarkersAreSkipped() throws Exception {
        create("large", "");
        try (var producer = node.producer("transactional.id", "large", "compression.type", "zstd")) {
            producer.initTransactions();
            for (int i = 0; i < 6; i++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("large", new byte[1_000_000]))
                        .get();
                producer.commitTransaction();
            }
        }

        assertThat(receive("large", 20).size()).isEqualTo(5);

        assertThat(receive("large", 1).findValuesAsText("deliveryCount")).containsExactly("1");
    }

    @Test
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "HTTP requests that wait for a queue or a group; one user may have half",
            value = HttpLimits.MAX_LONG_POLLS,
            unit = "requests",
            error = "HTTP 503 or 429")
    void waitingWorkersDoNotBlockOtherRequests() throws Exception {
        create("busy", "");
        Callable<Reply> probe = () -> as("admin", "POST", "queues/busy/receive", "{'topic': 'busy', 'waitMs': 0}");
        List<Socket> workers = new ArrayList<>();
        try {
            while (!probe.call().text().contains("waiting receives")) {
                assertThat(workers).hasSizeLessThan(HttpLimits.MAX_LONG_POLLS);
                for (int i = 0; i < 10; i++) {
                    workers.add(longPoll("busy"));
                }
            }
            assertThat(workers).hasSizeGreaterThanOrEqualTo(HttpLimits.MAX_LONG_POLLS / 2);
            assertThat(as("admin", "POST", "groups/any/wait", "{'positions': []}")
                            .text())
                    .contains("waits for groups");
            assertThat(describe("busy")).contains("\"backlog\":0").doesNotContain("backlogIsEstimate");
        } finally {
            for (Socket worker : workers) {
                worker.close();
            }
        }
        eventually(() -> assertThat(probe.call().status()).isEqualTo(200));
    }

    @Test
    void consumerGroupIsNeitherUsedNorDeletedAsAQueue() throws Exception {
        ok("POST", "groups/readers/offsets", "{'topic': 'idle', 'to': 'earliest'}");

        assertThat(as("admin", "POST", "queues/readers/receive", "{'topic': 'idle'}")
                        .status())
                .isEqualTo(409);
        assertThat(as("admin", "DELETE", "queues/readers", "").status()).isEqualTo(409);
    }

    @ParameterizedTest
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Records of an HTTP receive, and receipts in one request",
            value = HttpLimits.MAX_RECEIPTS,
            unit = "records",
            error = "HTTP 400")
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Partitions of the topic of an HTTP receive",
            value = HttpLimits.MAX_RECEIVE_PARTITIONS,
            unit = "partitions",
            error = "HTTP 400")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    receive     | {}                                   | 400 | topic is required
                    receive     | {'topic': 'none'}                    | 404 | does not exist
                    receive     | {'topic': 'wide'}                    | 400 | more than 1000 partitions
                    receive     | {'topic': 'idle', 'maxRecords': 501} | 400 | from 1 to 500, not 501
                    receive     | {'topic': 'idle', 'waitMs': '1s'}    | 400 | waitMs must be an integer
                    acknowledge | {'receipts': 'a'}                    | 400 | must be an array
                    release     | {'receipts': ['AQ']}                 | 400 | receipts[0] is not a receipt
                    redrive     | {'topic': ''}                        | 400 | topic is empty
                    redrive     | {}                                   | 404 | has no queues
                    """)
    void invalidRequestIsExplained(String route, String body, int status, String message) throws Exception {
        Reply reply = as("admin", "POST", "queues/idle/" + route, body);

        assertThat(reply.text()).contains(message);
        assertThat(reply.status()).isEqualTo(status);
    }

    private void create(String name, String settings) throws Exception {
        ok("POST", "topics", "{'name': '" + name + "', 'partitions': 1}");
        ok(
                "PATCH",
                "queues/" + name + "/settings",
                "{'settings': {'share.auto.offset.reset': 'earliest'" + settings + "}}");
    }

    private void write(String topic, int count) throws Exception {
        List<String> records = IntStream.range(0, count)
                .mapToObj(i -> "{'key': 'customer', 'value': 'v" + i + "'}")
                .toList();
        ok("POST", "topics/" + topic + "/records", "{'records': " + records + "}");
    }

    private JsonNode receive(String name, int maxRecords) throws Exception {
        return ok(
                        "POST",
                        "queues/" + name + "/receive",
                        "{'topic': '" + name + "', 'waitMs': 20000, 'maxRecords': " + maxRecords + "}")
                .json()
                .get("records");
    }

    private Socket longPoll(String name) throws IOException {
        String body = "{\"topic\": \"" + name + "\", \"waitMs\": 30000}";
        String request = String.format(
                Locale.ROOT,
                "POST /v1/queues/%s/receive HTTP/1.1\r\nHost: localhost\r\nAuthorization: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s",
                name,
                basic("admin"),
                body.length(),
                body);
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                URI.create("http://" + node.adminAddress()).getPort());
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    private Reply settle(String name, String outcome, JsonNode records) throws Exception {
        return as(
                "admin",
                "POST",
                "queues/" + name + "/" + outcome,
                "{'receipts': " + records.findValues("receipt") + "}");
    }

    private String describe(String name) throws Exception {
        return ok("GET", "queues/" + name, "").text();
    }

    private void allow(String operation, String type, String name) throws Exception {
        ok(
                "POST",
                "acls",
                "{'principal': 'User:viewer', 'operation': '%s', 'resourceType': '%s', 'name': '%s'}"
                        .formatted(operation, type, name));
    }

    private Reply ok(String method, String path, String body) throws Exception {
        Reply reply = as("admin", method, path, body);
        assertThat(reply.status()).as(reply.text()).isBetween(200, 204);
        return reply;
    }

    private Reply as(String user, String method, String path, String body) throws Exception {
        return http.send(method, "/v1/" + path, body, "authorization", basic(user));
    }

    private static String basic(String user) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":secret").getBytes(UTF_8));
    }

    private static void eventually(ThrowingRunnable assertion) {
        Waits.await("the assertion holds").untilAsserted(assertion);
    }
}
