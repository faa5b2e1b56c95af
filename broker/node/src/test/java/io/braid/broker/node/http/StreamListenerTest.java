package io.braid.broker.node.http;

import static io.braid.broker.node.Limit.Kind.INPUT;
import static io.braid.broker.node.Limit.Kind.SHARED;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.node.Limit;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.quota.HolderQuotas;
import io.braid.broker.tls.TestStores;
import io.braid.broker.token.IssuerKey;
import io.braid.broker.token.TokenVerifier;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jose4j.json.JsonUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Uses the stream listener of a secured node over TLS, with HTTP/1.1 and HTTP/2. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StreamListenerTest {
    private static final String ORIGIN = "https://app.example";
    private static final String SECRET = "0123456789abcdef0123456789abcdef";
    private static final String RECORDS = "/v1/topics/chat.1/records";
    private static final String READER = "{'topics':['chat.1'],'operations':['read']}";
    private static final String ADMIN =
            "Basic " + Base64.getEncoder().encodeToString("admin:secret".getBytes(StandardCharsets.UTF_8));

    private final Map<Version, TestHttpClient> clients = new EnumMap<>(Version.class);
    private final List<AutoCloseable> open = new ArrayList<>();
    private final PausableClock clock = new PausableClock();
    private TestNode node;
    private TestHttpClient admin;
    private TestHttpClient http;
    private SSLContext tls;
    private Path keys;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        TestStores stores = new TestStores(data);
        keys = Files.writeString(
                data.resolve("keys"),
                "app S admin\nold S admin\nalice S alice\nbob S bob\ncarol S carol\n".replace("S", SECRET));
        Path users = Files.writeString(
                data.resolve("users"),
                "admin=P\nalice=P\nbob=P\ncarol=P\n".replace("P", "SCRAM-SHA-256=[password=secret]"));
        node = TestNode.start(
                clock,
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
                "User:admin;User:bob;User:carol",
                "listener.security.protocol.map",
                "STREAM:SSL",
                "listener.name.stream.ssl.keystore.type",
                "PEM",
                "listener.name.stream.ssl.keystore.location",
                stores.pem("node").toString(),
                "stream.listener",
                "127.0.0.1:0",
                "stream.allowed.origins",
                "HTTPS://app.example:443/",
                "stream.memory.percent",
                "1",
                "stream.holder.topics.per.hour",
                "6",
                "stream.holder.bytes.per.hour",
                "2000000",
                "stream.token.keys.file",
                keys.toString());
        tls = TestStores.trusting(stores.authority());
        for (Version version : Version.values()) {
            clients.put(
                    version,
                    new TestHttpClient(
                            "https",
                            node.streamAddress(),
                            HttpClient.newBuilder()
                                    .version(version)
                                    .sslContext(tls)
                                    .build()));
        }
        http = clients.get(Version.HTTP_2);
        admin = new TestHttpClient(node.adminAddress());
        administer("POST", "/v1/topics", "{'name':'chat.1','partitions':1,'settings':{'key.index':'true'}}");
        administer("POST", RECORDS, "{'key':'a','value':'first'}");
        administer("POST", RECORDS, "{'key':'ab','value':'private'}");
        administer("POST", "/v1/topics/other/records", "{'value':'private'}");
    }

    @AfterEach
    void releasesAllMemory() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
        open.clear();
        Waits.await("the memory is released")
                .untilAsserted(() -> assertThat(admin.get("/metrics")
                                .text()
                                .lines()
                                .filter(line -> line.startsWith("braid_stream_memory_used_bytes")))
                        .singleElement()
                        .asString()
                        .matches(".* 0(\\.0)?"));
    }

    @AfterAll
    void stop() {
        node.close();
    }

    private void administer(String method, String path, String json) throws Exception {
        var reply = admin.send(method, path, json.replace('\'', '"'), "authorization", ADMIN);
        assertThat(reply.status()).as(reply.text()).isBetween(200, 204);
    }

    private static String token(String key, String json) throws Exception {
        Map<String, Object> claims = new HashMap<>(JsonUtil.parseJson(json.replace('\'', '"')));
        claims.putIfAbsent("exp", 4_000_000_000L);
        return new IssuerKey(key, SECRET, "any").sign(claims);
    }

    /** Opens an event stream, and reads it up to the first record. */
    private BufferedReader follow(Version version, String token) throws Exception {
        TestHttpClient client = clients.get(version);
        var response = client.client()
                .send(
                        client.request(
                                        RECORDS + "?access_token=" + token,
                                        "accept",
                                        "text/event-stream",
                                        "origin",
                                        ORIGIN)
                                .build(),
                        HttpResponse.BodyHandlers.ofInputStream());
        open.add(response.body());
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.version()).isEqualTo(version);
        assertThat(response.headers().firstValue("access-control-allow-origin")).contains(ORIGIN);
        BufferedReader events = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
        assertThat(events.lines().anyMatch(line -> line.contains("first"))).isTrue();
        return events;
    }

    private void assertEnds(BufferedReader events, String token, String reason) throws Exception {
        assertThat(CompletableFuture.supplyAsync(() -> events.lines().count())).succeedsWithin(Duration.ofSeconds(30));
        assertThat(http.get(RECORDS + "?access_token=" + token).text()).contains(reason);
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void readerReceivesAnAppendThatExceedsTheFlowControlWindow(Version version) throws Exception {
        BufferedReader events = follow(version, token("app", READER));

        var reply = clients.get(version)
                .post(RECORDS, "{\"value\":\"" + version + "x".repeat(200_000) + "\"}", "authorization", ADMIN);

        assertThat(reply.status()).isEqualTo(200);
        assertThat(events.lines().anyMatch(line -> line.contains(version + "xxx")))
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void servesOnlyDataAndOnlyToAllowedOrigins(Version version) throws Exception {
        TestHttpClient client = clients.get(version);
        for (String path : List.of("/", "/metrics", "/v1/topics", "/v1/users", "/subjects")) {
            assertThat(client.get(path, "authorization", ADMIN).status())
                    .as(path)
                    .isEqualTo(404);
        }
        var preflight = client.send(
                "OPTIONS", RECORDS, "", "origin", ORIGIN, "access-control-request-headers", "authorization");
        assertThat(preflight.status()).isEqualTo(204);
        assertThat(preflight.header("access-control-allow-headers")).isEqualTo("authorization");
        var anonymous = client.get(RECORDS, "origin", ORIGIN);
        assertThat(anonymous.error()).isEqualTo("TOKEN_REQUIRED");
        assertThat(anonymous.header("access-control-allow-origin")).isEqualTo(ORIGIN);
        assertThat(client.get(RECORDS, "authorization", ADMIN, "origin", ORIGIN + ".org")
                        .text())
                .contains("stream.allowed.origins");
        assertThat(client.post(RECORDS, "x".repeat(HttpLimits.MAX_BODY_BYTES + 1), "authorization", ADMIN)
                        .status())
                .isEqualTo(413);
        assertThat(admin.get(RECORDS, "authorization", "Bearer " + token("app", READER))
                        .status())
                .isEqualTo(401);
        assertThat(new TestHttpClient(node.streamAddress()).get(RECORDS).text()).contains("requires TLS");
    }

    /** Each line has the expected status, the method, the path below /v1/ and a body. */
    private void assertStatuses(String claims, String table) throws Exception {
        for (String line : table.lines().toList()) {
            String[] row = line.split(" ", 4);
            var reply = http.send(
                    row[1],
                    "/v1/" + row[2],
                    row.length > 3 ? row[3] : "",
                    "authorization",
                    "Bearer " + token("app", claims));
            assertThat(reply.status()).as("%s: %s", line, reply.text()).hasToString(row[0]);
        }
    }

    @Test
    void tokenCoversOnlyItsTopicsAndOperations() throws Exception {
        assertStatuses(READER, """
                200 GET topics/chat%2E1/records/0/0
                200 GET stream/chat/1
                403 GET stream/chat/1/2
                403 GET stream/chat.1
                403 HEAD stream/other
                403 POST stream/chat/1 1
                403 PUT stream/chat/1
                403 DELETE stream/chat/1
                200 POST topics/chat.1/history {"key":"a"}
                403 GET topics/chat.10/records
                403 GET topics/other/records/0/0
                403 POST topics/other/latest {"keys":["a"]}
                403 POST topics/chat.1/records {"value":1}
                403 POST queues/jobs/receive {"topic":"chat.1"}
                """);
        assertStatuses("{'prefix':'chat.','operations':['write']}", """
                200 POST topics/chat.1/records {"key":"z","value":1}
                404 POST topics/chat.2/records {"value":1}
                404 POST stream/chat/2 1
                403 POST topics/chats/records {"value":1}
                403 POST topics/chat.1/records?valueSchema=other-value:1 {"value":1}
                403 POST topics/chat.1/history {"key":"a"}
                """);
        assertStatuses("{'prefix':'chat.','operations':['read','write','create'],'groups':['jobs']}", """
                200 POST topics/chat.2/records {"value":1}
                201 PUT stream/chat/3 1
                204 POST stream/chat/3 2
                200 POST queues/jobs/receive {"topic":"chat.2","waitMs":0}
                403 POST queues/jobs/receive {"topic":"other"}
                403 POST queues/mail/acknowledge {"receipts":[]}
                """);
    }

    @Test
    void atomicAppendNeedsAScopeForEachKeyAndNoPermissionOnTransactions() throws Exception {
        administer(
                "POST",
                "/v1/topics",
                "{'name':'ledger','partitions':4,'settings':{'key.index':'true','key.partitioner':'murmur2'}}");
        administer(
                "POST",
                "/v1/acls",
                "{'principal':'User:alice','operation':'write','resourceType':'topic','name':'ledger'}");
        String claims = "{'topics':['ledger','chat.1'],'keys':['a','c'],'operations':['write'],'sub':'ann'}";
        String both =
                "{'appends':[{'topic':'ledger','key':'a','records':[{'value':1}]},{'topic':'ledger','key':'c','records':[{'value':1}]}]}";
        String readsC = both.replace("'c','records':[{'value':1}]", "'c','ifExists':true");
        String readWrite = claims.replace("'write'", "'read','write'");

        assertThat(append("alice", claims, both).json().path("appends")).hasSize(2);

        assertThat(append("alice", claims, both.replace("'c'", "'d'")).error()).isEqualTo("INSUFFICIENT_SCOPE");
        assertThat(append("alice", claims, readsC).error()).isEqualTo("INSUFFICIENT_SCOPE");
        assertThat(append("alice", readWrite, readsC).error()).isEqualTo("TOPIC_AUTHORIZATION_FAILED");
        assertThat(append("alice", readWrite, both).json().has("duplicate"))
                .as("another token of the subject")
                .isTrue();
        for (TestHttpClient.Reply other :
                List.of(append("alice", claims.replace("ann", "ben"), both), append("app", claims, both))) {
            assertThat(other.status()).isEqualTo(200);
            assertThat(other.json().has("duplicate")).isFalse();
        }
        assertThat(search(claims, "ledger").json().path("positions")).isNotEmpty();
        assertThat(search(claims.replace("ann", "eve"), "ledger").json().get("positions"))
                .isEmpty();
        assertThat(search(claims, "other").error()).isEqualTo("INSUFFICIENT_SCOPE");
        assertThat(search(claims.replace("chat.1", "other"), "other").error()).isEqualTo("TOPIC_AUTHORIZATION_FAILED");
    }

    private TestHttpClient.Reply search(String claims, String topic) throws Exception {
        String path = "/v1/append/search?access_token=" + token("alice", claims);
        return http.post(path, "{'topics':['" + topic + "']}", "idempotency-key", "1");
    }

    private TestHttpClient.Reply append(String key, String claims, String body) throws Exception {
        return http.post("/v1/append?access_token=" + token(key, claims), body, "idempotency-key", "1");
    }

    @Test
    void tokenForKeysReachesNoOtherKey() throws Exception {
        String claims = "{'topics':['chat.1'],'keys':['a','a*'],'operations':['read','write'],'groups':['jobs']}";
        assertStatuses(claims, """
                200 GET topics/chat.1/keys/a
                200 POST topics/chat.1/keys/a {"value":1}
                400 POST topics/chat.1/keys/a {"key":"ab","value":1}
                400 GET topics/chat.1/records?key=a&key=ab
                403 GET topics/chat.1/keys/ab
                403 GET stream/chat/1?key=a
                403 GET topics/chat.1/records
                200 GET topics/chat.1/records?key=a*
                200 GET topics/chat.1/records?key=a&where=value
                403 GET topics/chat.1/records?key=ab*
                403 GET topics/chat.1/records?key=a&keyAs=hex
                403 GET topics/chat.1/records/0/1
                403 POST topics/chat.1/keys {"key":"ab","value":1}
                403 POST topics/chat.1/records {"key":"ab","value":1}
                403 POST topics/chat.1/latest {"keys":["ab"]}
                403 POST queues/jobs/receive {"topic":"chat.1"}
                """);
        String read = RECORDS + "?access_token=" + token("app", claims);
        for (String query : List.of("&key=a", "&key=a&where=offset%3E%3D0")) {
            assertThat(http.get(read + query).text()).contains("first").doesNotContain("private");
        }
        for (String query : List.of("&key=a*", "&key=a%2A&exactKey=false")) {
            assertThat(http.get(read + query).json().get("records")).as(query).isEmpty();
        }
    }

    @Test
    void tokenFollowsTheAclsOfItsIssuer() throws Exception {
        String token = token("alice", READER);
        assertThat(http.get(RECORDS + "?access_token=" + token).status()).isEqualTo(403);
        try (Admin kafka = Admin.create(Map.of(
                "bootstrap.servers",
                node.bootstrap(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=admin password=secret;"))) {
            AclBinding read = new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, "chat.", PatternType.PREFIXED),
                    new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW));
            kafka.createAcls(List.of(read)).all().get();
            assertAliceCanOnlyRead("/v1/stream/chat/acl");
            BufferedReader events = follow(Version.HTTP_2, token);

            kafka.deleteAcls(List.of(read.toFilter())).all().get();
            administer("POST", RECORDS, "{'key':'z','value':'too late'}");

            assertThat(events.lines()).noneMatch(line -> line.contains("too late"));
            assertEnds(events, token, "TOPIC_AUTHORIZATION_FAILED");
        }
    }

    private void assertAliceCanOnlyRead(String stream) throws Exception {
        assertThat(statusAs("admin", "PUT", stream, "[1]")).isEqualTo(201);
        assertThat(statusAs("alice", "HEAD", stream, "")).isEqualTo(200);
        assertThat(statusAs("alice", "GET", stream, "")).isEqualTo(200);
        assertThat(statusAs("alice", "POST", stream, "2")).isEqualTo(403);
        assertThat(statusAs("alice", "PUT", stream + "2", "")).isEqualTo(403);
        assertThat(statusAs("alice", "DELETE", stream, "")).isEqualTo(403);
    }

    private int statusAs(String user, String method, String path, String json) throws Exception {
        String login = Base64.getEncoder().encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8));
        return http.send(method, path, json, "authorization", "Basic " + login).status();
    }

    @Test
    void expiryAndRevocationEndIdleStreams() throws Exception {
        BufferedReader ofKey = follow(Version.HTTP_1_1, token("old", READER));
        BufferedReader ofUser = follow(Version.HTTP_2, token("bob", READER));
        clock.pause();
        open.add(clock::resume);
        String brief = token("app", READER.replace("}", ",'exp':" + (clock.wallMs() / 1_000 + 4) + "}"));
        BufferedReader expiring = follow(Version.HTTP_2, brief);
        clock.resume();

        Files.writeString(keys, Files.readString(keys).replace("old ", "a mistake\n# old "));
        administer("DELETE", "/v1/users/bob", "");

        assertEnds(ofKey, token("old", READER), "was revoked");
        assertEnds(ofUser, token("bob", READER), "does not exist");
        assertEnds(expiring, brief, "expired at");
        Waits.await("the mistake is reported").until(this::reportsKeyFile);
        Files.writeString(keys, Files.readString(keys).replace("a mistake", ""));
        Waits.await("the report has ended").until(() -> !reportsKeyFile());

        String orphan = "the issuer of a signing key does not exist";
        Waits.await("bob's key is reported").until(() -> overview().contains(orphan));
        Files.writeString(keys, Files.readString(keys).replace("\nbob ", "\n# bob "));
        Waits.await("that report has ended").until(() -> !overview().contains(orphan));
    }

    private boolean reportsKeyFile() throws Exception {
        return overview().contains("stream.token.keys.file");
    }

    private String overview() throws Exception {
        return admin.get("/v1/overview", "authorization", ADMIN).text();
    }

    @Test
    void viewsAndFiltersDoNotWidenAToken() throws Exception {
        administer("POST", "/v1/topics", "{'name':'all','partitions':1,'settings':{'view.of':'room.'}}");
        administer("POST", "/v1/topics/room.1/records", "{'key':'a','value':'first'}");
        administer("POST", "/v1/topics/room.2/records", "{'key':'ab','value':'private'}");
        assertStatuses("{'prefix':'room.','operations':['read','create'],'groups':['jobs']}", """
                403 GET topics/all/records
                403 GET stream/all
                403 POST queues/jobs/receive {"topic":"all"}
                404 POST topics {"name":"room.view","settings":{"view.of":"chat."}}
                """);
        String token = token("app", "{'topics':['all','chat.1'],'keys':['a'],'operations':['read']}");
        for (String topic : List.of("all", "chat.1")) {
            for (String filter : List.of("value=i", "header=", "from=last:99", "decode=false", "maxValue=9")) {
                assertThat(http.get("/v1/topics/" + topic + "/records?key=a&" + filter + "&access_token=" + token)
                                .text())
                        .contains("first")
                        .doesNotContain("private");
            }
        }
        assertThat(http.get("/v1/topics/room.1/records?key=a&access_token=" + token)
                        .status())
                .isEqualTo(403);
    }

    @Test
    void responsesToKeyReadsCountTowardTheShareOfTheirHolder() throws Exception {
        administer("POST", "/v1/topics", "{'name':'big','partitions':1,'settings':{'key.index':'true'}}");
        for (int i = 0; i < 3; i++) {
            administer("POST", "/v1/topics/big/records", "{'key':'k','value':'" + "x".repeat(900_000) + "'}");
        }
        String claims = "{'topics':['chat.1','big'],'operations':['read'],'sub':'ann'}";
        follow(Version.HTTP_2, token("app", claims));

        for (var expected : Map.of("ann", 1, "ben", 3).entrySet()) {
            var page = http.post(
                            "/v1/topics/big/history?access_token="
                                    + token("app", claims.replace("ann", expected.getKey())),
                            "{'key':'k'}")
                    .json();
            assertThat(page.get("records").size()).isEqualTo(expected.getValue());
            assertThat(page.get("end").booleanValue()).isEqualTo(expected.getValue() == 3);
        }
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Signed token",
            value = TokenVerifier.MAX_TOKEN_CHARS,
            unit = "characters",
            error = "HTTP 401")
    void tokensAppearInNoLogOrError() throws Exception {
        String token = token("app", READER);
        String signature = token.substring(token.lastIndexOf('.'));
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        Level before = root.getLevel();
        log.start();
        root.addAppender(log);
        root.setLevel(Level.DEBUG);
        open.add(() -> {
            root.setLevel(before);
            root.detachAppender(log);
        });

        for (String query : List.of(
                "token=T",
                "access_token=xT",
                "access_token=T%FF",
                "access_token=T&access_token=T",
                "access_token=T&limit=x",
                "access_token=T" + "a".repeat(6000),
                "access_token=T" + "a".repeat(9000))) {
            for (TestHttpClient client : clients.values()) {
                var reply = client.get(RECORDS + "?" + query.replace("T", token));
                assertThat(reply.status()).isIn(400, 401, 414);
                assertThat(reply.text()).doesNotContain(signature);
            }
        }

        assertThat(log.list)
                .isNotEmpty()
                .noneMatch(
                        event -> (event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()))
                                .contains(signature));
    }

    private TestHttpClient.Reply sendAs(String key, String holder, String method, String path, String body)
            throws Exception {
        String token =
                token(key, "{'prefix':'held.','operations':['read','write','create','delete'],'sub':'" + holder + "'}");
        return clients.get(Version.HTTP_1_1).send(method, path, body, "authorization", "Bearer " + token);
    }

    private static void assertExceeds(TestHttpClient.Reply reply, String limit) {
        assertThat(reply.status()).as(reply.text()).isEqualTo(429);
        assertThat(reply.text()).contains("holder of this token", limit);
        assertThat(Long.parseLong(reply.header("retry-after"))).isPositive();
    }

    @Test
    @Limit(
            kind = SHARED,
            of = "Stream listener: topics that one token holder creates or deletes",
            setting = "stream.holder.topics.per.hour",
            error = "HTTP 429")
    void holderCreatesALimitedNumberOfTopics() throws Exception {
        for (int i = 0; i <= 6; i++) {
            assertThat(sendAs("app", "eve", "PUT", "/v1/stream/held/" + i, "1").status())
                    .isEqualTo(201);
        }

        String limit = "stream.holder.topics.per.hour=6";
        assertExceeds(sendAs("app", "eve", "PUT", "/v1/stream/held/more", "1"), limit);
        assertExceeds(sendAs("app", "eve", "POST", "/v1/topics/held.more/records", "{\"value\":1}"), limit);
        assertExceeds(sendAs("app", "eve", "DELETE", "/v1/stream/held/0", ""), limit);
        assertThat(sendAs("app", "eve", "PUT", "/v1/stream/held/0", "1").status())
                .isEqualTo(200);
        assertThat(sendAs("app", "eve", "POST", "/v1/topics/held.0/records", "{\"value\":1}")
                        .status())
                .isEqualTo(200);
        assertThat(sendAs("app", "fay", "PUT", "/v1/stream/held/more", "1").status())
                .isEqualTo(201);
    }

    @Test
    @Limit(
            kind = SHARED,
            of = "Stream listener: writes of one token holder",
            setting = "stream.holder.bytes.per.hour",
            error = "HTTP 429")
    void holderWritesALimitedNumberOfBytes() throws Exception {
        String stream = "/v1/stream/held/large";
        assertThat(sendAs("app", "gus", "PUT", stream, '"' + "x".repeat(2_500_000) + '"')
                        .status())
                .isEqualTo(201);

        assertExceeds(sendAs("app", "gus", "POST", stream, "1"), "stream.holder.bytes.per.hour");
        assertThat(sendAs("app", "gus", "GET", stream + "?offset=now", "").status())
                .isEqualTo(200);
        assertThat(sendAs("app", "hal", "POST", stream, "1").status()).isEqualTo(204);
    }

    @Test
    @Limit(
            kind = SHARED,
            of = "Stream listener: produce, consume and mutation rates of one token holder",
            value = HolderQuotas.ISSUER_PERCENT,
            unit = "% of the issuer's quota",
            error = "HTTP 429; an open stream pauses")
    void holderLeavesMostOfItsIssuersQuotaToOthers() throws Exception {
        String stream = "/v1/stream/held/rated";
        sendAs("carol", "owner", "PUT", stream, '"' + "x".repeat(100_000) + '"');
        administer("PATCH", "/v1/quotas", "{'entity':{'user':'carol'},'limits':{'consumer_byte_rate':150000}}");

        for (String read : List.of(stream, "/v1/topics/held.rated/records?value=absent")) {
            Waits.await("the holder is in debt")
                    .pollInterval(Duration.ofMillis(1))
                    .untilAsserted(() -> assertExceeds(sendAs("carol", read, "GET", read, ""), "consumer_byte_rate"));
        }

        assertThat(sendAs("carol", "owner", "GET", stream, "").status()).isEqualTo(200);
    }

    /** Starts an upload of 6 MB, and sends a part of it. */
    private Socket stall(String holder, int sentBytes) throws Exception {
        Socket socket = tls.getSocketFactory()
                .createSocket(
                        "127.0.0.1",
                        URI.create("https://" + node.streamAddress()).getPort());
        open.add(socket);
        socket.setSoTimeout(60_000);
        String token = token("app", "{'topics':['other'],'operations':['write'],'sub':'" + holder + "'}");
        socket.getOutputStream()
                .write(("POST /v1/topics/other/records HTTP/1.1\r\nhost: localhost\r\nauthorization: Bearer " + token
                                + "\r\ncontent-type: application/json\r\nexpect: 100-continue\r\ncontent-length: 6000000\r\n\r\n")
                        .getBytes(StandardCharsets.UTF_8));
        assertThat(statusOf(socket)).isEqualTo("100");
        socket.getInputStream().skipNBytes(" Continue\r\n\r\n".length());
        socket.getOutputStream().write(new byte[sentBytes]);
        return socket;
    }

    private static String statusOf(Socket socket) throws Exception {
        return new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8).substring(9);
    }

    private Socket stallLarge(String holder) throws Exception {
        double before = usedBytes();
        Socket socket = stall(holder, 5_999_999);
        Waits.await("the body is charged").until(() -> usedBytes() > before + 5_900_000);
        return socket;
    }

    private double usedBytes() throws Exception {
        return admin.get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith("braid_stream_memory_used_bytes"))
                .mapToDouble(line -> Double.parseDouble(line.replaceAll(".* ", "")))
                .sum();
    }

    @Test
    void pageCanReadTheErrorForOversizedHeaders() throws Exception {
        var reply = clients.get(Version.HTTP_1_1)
                .get(RECORDS, "origin", ORIGIN, "cookie", "x".repeat(HttpLimits.MAX_HEADER_BYTES));

        assertThat(reply.status()).isEqualTo(431);
        assertThat(reply.header("access-control-allow-origin")).isEqualTo("*");
    }

    @Test
    void historyOfAPostedKeyEvaluatesPreconditions() throws Exception {
        String path = "/v1/topics/chat.1/history?access_token=" + token("app", READER);
        String tag = http.post(path, "{'key':'a'}").header("etag");

        assertThat(http.post(path, "{'key':'a'}", "if-match", tag).status()).isEqualTo(200);
        assertThat(http.post(path, "{'key':'a'}", "if-match", "\"other\"").status())
                .isEqualTo(412);
        assertThat(http.post(path, "{'key':'a'}", "if-none-match", tag).status())
                .isEqualTo(412);
    }

    @Test
    void announcedBodiesHoldNoMemory() throws Exception {
        for (int i = 0; i < 5; i++) {
            stall("user-" + i, 0);
        }

        assertThat(usedBytes()).isLessThan(200_000);
    }

    @Test
    @Limit(
            kind = SHARED,
            of = "Stream listener: requests and readers (half for one user)",
            setting = "stream.memory.percent",
            error = "HTTP 503, or 429 for one user")
    @Limit(
            kind = SHARED,
            of = "Stream listener: requests and readers of one token holder",
            value = HttpLimits.HOLDER_PERCENT,
            unit = "% of the listener's memory",
            error = "HTTP 429")
    void holderAndIssuerLeaveMemoryForOthers() throws Exception {
        stallLarge("ann");
        stallLarge("ben");
        String claims = "{'topics':['chat.1','other'],'operations':['read','write'],'sub':'ann'}";
        assertStatuses(claims, "429 GET topics/chat.1/records");

        // The issuer's share has no room for a third large body, until a stalled one gives way.
        String large = "{\"value\":1" + " ".repeat(5_900_000) + "}";
        String path = "/v1/topics/other/records?access_token=" + token("app", claims.replace("ann", "cy"));
        Waits.await("a stalled upload gives way")
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    var reply = clients.get(Version.HTTP_1_1).post(path, large);
                    if (reply.status() != 200) {
                        assertThat(reply.text()).contains("a user may have");
                    }
                    return reply.status() == 200;
                });
        Waits.await("one upload remains").until(() -> usedBytes() > 5_900_000 && usedBytes() < 7_000_000);

        assertThat(http.get(RECORDS + "?access_token=" + token("alice", READER)).error())
                .isEqualTo("TOPIC_AUTHORIZATION_FAILED");
    }
}
