package io.braid.broker.node.schema;

import static io.braid.broker.node.Limit.Kind.INPUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.node.Limit;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.schema.MockRegistry;
import io.braid.protocol.json.Json;
import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.SchemaRegistryRequest;
import io.braid.protocol.page.SchemaRegistryResponse;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Writes and reads records with built-in schemas over HTTP, and calls the registry on a Kafka connection. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class BuiltInSchemaRecordsTest {
    private static final String TEA = "{'value':{'item':'tea','count':3}}";

    private TestNode node;
    private TestHttpClient http;
    private int orderId;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        Path users = Files.writeString(
                data.resolve("users"),
                "admin=SCRAM-SHA-256=[password=secret]\nguest=SCRAM-SHA-256=[password=secret]\n");
        node = TestNode.start(
                data.resolve("node"),
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-256",
                "sasl.initial.users.file",
                users.toString(),
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:admin");
        http = new TestHttpClient(node.adminAddress());
        orderId = register("orders-value", "AVRO", MockRegistry.ORDER);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    /** Sends a POST, or a GET if the body is empty. */
    private TestHttpClient.Reply send(String user, String path, String body) throws Exception {
        String credentials = Base64.getEncoder().encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8));
        return http.send(body.isEmpty() ? "GET" : "POST", path, body, "authorization", "Basic " + credentials);
    }

    private JsonNode succeed(String path, String body) throws Exception {
        TestHttpClient.Reply reply = send("admin", path, body);
        assertThat(reply.status()).as(reply.text()).isLessThan(300);
        return reply.json();
    }

    private int register(String subject, String type, String schema) throws Exception {
        return succeed(
                        "/subjects/" + subject + "/versions",
                        Json.of(Map.of("schemaType", type, "schema", schema.replace('\'', '"'))))
                .get("id")
                .asInt();
    }

    @Test
    void jsonIsEncodedAndDecodedWhileBinaryDataAndTombstonesAreUnchanged() throws Exception {
        String path = "/v1/topics/orders/records";
        String encoding = path + "?valueSchema=latest";

        succeed(
                encoding,
                "{'records':[" + TEA + ",{'value':{'base64':'MQ=='}},{'value':null},{'value':{'base64':'AAAAAGM='}}]}");

        JsonNode records = succeed(path, "").get("records");
        assertThat(records.at("/0/decodedValue/content/item").asText()).isEqualTo("tea");
        assertThat(records.findValues("decodedValue")).hasSize(1);
        assertThat(succeed(path + "?decode=true", "").toString()).contains("does not have schema 99");
        assertThat(send("admin", encoding, "{'records':[" + TEA + ",{'value':{'item':'tea'}}]}")
                        .text())
                .contains("INVALID_RECORD", "records[1].value", "count");
        assertThat(send("admin", path + "?valueSchema=orders-value:9", TEA).error())
                .isEqualTo("SCHEMA_NOT_FOUND");
        assertThat(succeed(path, "").get("records")).hasSize(4);
    }

    @Test
    void defaultEncodesOnlyIfTheTopicRejectsPlainJson() throws Exception {
        for (String validation : List.of("none", "id", "payload")) {
            register(validation + "-value", "JSON", "{'type':'object'}");
            succeed("/v1/topics", "{'name':'%s','settings':{'value.schema.validation':'%1$s'}}".formatted(validation));
            String path = "/v1/topics/" + validation + "/records";

            succeed(path, TEA);

            assertThat(succeed(path, "").at("/records/0").has("decodedValue")).isEqualTo(validation.equals("id"));
        }
    }

    @Test
    void recordsDoNotRevealTheSchemaOfAnotherTopic() throws Exception {
        succeed("/v1/acls", "{'principal':'User:guest','resourceType':'topic','name':'guests','operation':'all'}");
        String path = "/v1/topics/guests/records";
        succeed(path + "?valueSchema=" + orderId, TEA);

        assertThat(send("guest", path, "").text()).contains("requires DESCRIBE").doesNotContain("item");
        assertThat(send("guest", path, TEA).status()).isEqualTo(200);
        assertThat(send("guest", path + "?valueSchema=" + orderId, TEA).status())
                .isEqualTo(403);
        assertThat(send("guest", path + "?valueSchema=orders-value:1", TEA).status())
                .isEqualTo(403);
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Keys and values that one HTTP request encodes with schemas, within 5 s",
            value = HttpLimits.MAX_BODY_BYTES,
            unit = "bytes",
            error = "413")
    void encodedRecordsAreBounded() throws Exception {
        register(
                "padded-value",
                "AVRO",
                "{'type':'record','name':'P','fields':[{'name':'p','type':'string','default':'%s'}]}"
                        .formatted("x".repeat(10_000)));

        assertThat(send(
                                "admin",
                                "/v1/topics/padded/records?valueSchema=latest",
                                "{'records':" + Collections.nCopies(1000, "{'value':{}}") + "}")
                        .text())
                .contains("MESSAGE_TOO_LARGE", "encoding the records");
    }

    @Test
    void kafkaConnectionReachesOnlyTheRegistryWithItsOwnPermissions() throws Exception {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ProtocolClient anonymous = ProtocolClient.connect("127.0.0.1", node.port(), PageApis.CATALOG, group)
                .get()) {
            assertThat(call(anonymous, "GET", "/subjects").body()).asString().isEqualTo("[]\n");
            assertThat(call(anonymous, "GET", "/schemas/ids/" + orderId).status())
                    .isEqualTo(403);
            assertThat(call(anonymous, "DELETE", "/subjects/orders-value").status())
                    .isEqualTo(403);
            assertThat(call(anonymous, "GET", "/subjects/../v1/topics").status())
                    .isEqualTo(404);
            assertThat(call(anonymous, "GET", "/v1/topics").error()).isEqualTo(Errors.INVALID_REQUEST);
        } finally {
            var unused = group.shutdownGracefully();
        }
    }

    private static SchemaRegistryResponse call(ProtocolClient client, String method, String path) throws Exception {
        return (SchemaRegistryResponse) client.send(
                        PageApis.SCHEMA_REGISTRY,
                        PageApis.VERSION,
                        new SchemaRegistryRequest(method, path, new byte[0]),
                        Duration.ofMinutes(1))
                .get();
    }
}
