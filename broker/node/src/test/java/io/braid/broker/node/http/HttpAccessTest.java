package io.braid.broker.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestNode;
import io.braid.broker.tls.TestStores;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the HTTP interface with authentication, ACLs and TLS. It has the same users and permissions as the Kafka
 * listeners.
 */
@Timeout(180)
class HttpAccessTest {
    @TempDir
    Path data;

    private static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void usersHaveTheSamePermissionsAsInTheKafkaProtocol() throws Exception {
        Path users = Files.writeString(
                data.resolve("users"), "admin=SCRAM-SHA-256=[password=first]\nalice=SCRAM-SHA-512=[password=second]\n");
        TestStores stores = new TestStores(Files.createDirectory(data.resolve("stores")));
        try (TestNode node = TestNode.start(
                data.resolve("node"),
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0",
                "listener.security.protocol.map",
                "ADMIN:SSL",
                "listener.name.admin.ssl.keystore.type",
                "PEM",
                "listener.name.admin.ssl.keystore.location",
                stores.pem("node").toString(),
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-256,SCRAM-SHA-512",
                "sasl.initial.users.file",
                users.toString(),
                "connection.failed.authentication.delay.ms",
                "1",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:admin")) {
            TestHttpClient http = new TestHttpClient("https", node.adminAddress(), trusting(stores.authority()));
            Reply stranger = http.get("/v1/topics");
            assertThat(stranger.status()).isEqualTo(401);
            assertThat(stranger.header("www-authenticate")).startsWith("Basic");
            assertThat(http.get("/v1/topics", "authorization", basic("admin", "wrong"))
                            .status())
                    .isEqualTo(401);
            assertThat(http.get("/healthz").status()).isEqualTo(200);
            TestHttpClient withoutTls = new TestHttpClient(node.adminAddress());
            assertThat(withoutTls.get("/readyz").status()).isEqualTo(200);
            assertThat(withoutTls
                            .get("/v1/topics", "authorization", basic("admin", "first"))
                            .error())
                    .isEqualTo("TLS_REQUIRED");

            String admin = basic("admin", "first");
            assertThat(http.post("/v1/topics/secret/records", "{'value': 1}", "authorization", admin)
                            .status())
                    .isEqualTo(200);
            assertThat(http.get("/v1/topics", "authorization", admin).json().get("topics"))
                    .hasSize(1);

            assertThat(http.get("/v1/groups/none", "authorization", admin).status())
                    .as("before the first group")
                    .isEqualTo(404);

            String alice = basic("alice", "second");
            assertThat(http.get("/v1/topics", "authorization", alice).json().get("topics"))
                    .isEmpty();
            for (String path : new String[] {"/v1/topics/secret", "/v1/topics/secret/records", "/v1/overview"}) {
                assertThat(http.get(path, "authorization", alice).status())
                        .as(path)
                        .isEqualTo(403);
            }
            assertThat(http.post("/v1/topics/secret/records", "{'value': 2}", "authorization", alice)
                            .status())
                    .isEqualTo(403);

            http.post("/v1/topics", "{'name': 'wide', 'partitions': 300}", "authorization", admin);
            String describe =
                    "{'principal': 'User:alice', 'resourceType': 'topic', 'name': 'wide', 'operation': 'describe'}";
            http.post("/v1/acls", describe, "authorization", admin);
            assertThat(http.get("/v1/topics/wide/records", "authorization", alice)
                            .text())
                    .contains("TOPIC_AUTHORIZATION_FAILED", "cannot read topic wide");

            http.send("PATCH", "/v1/topics/wide", "{'settings': {'key.index': 'true'}}", "authorization", admin);
            for (Reply denied : List.of(
                    http.get("/v1/topics/wide/keys/a", "authorization", alice),
                    http.get("/v1/topics/wide/keys", "authorization", alice),
                    http.get("/v1/topics/wide/headers/type/a", "authorization", alice),
                    http.get("/v1/topics/wide/records?key=a", "authorization", alice),
                    http.post("/v1/topics/wide/latest", "{'keys': ['a']}", "authorization", alice),
                    http.post("/v1/topics/wide/keys/a", "{'value': 1}", "authorization", alice))) {
                assertThat(denied.error()).as(denied.text()).isEqualTo("TOPIC_AUTHORIZATION_FAILED");
            }
        }
    }

    private static HttpClient trusting(Path authority) throws Exception {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(TestStores.trusting(authority))
                .build();
    }
}
