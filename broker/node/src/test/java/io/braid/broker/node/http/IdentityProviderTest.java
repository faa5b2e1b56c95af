package io.braid.broker.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses the stream listener with the tokens of an OAuth server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IdentityProviderTest {
    private static final String ORDERS = "/v1/topics/orders";
    private static final String ANN = "{'braid':{'topics':['orders'],'operations':['read'],'keyPrefix':'ann:'}}";

    private final List<PublicJsonWebKey> published = new CopyOnWriteArrayList<>();
    private HttpServer provider;
    private PublicJsonWebKey rsa;
    private TestNode node;
    private TestHttpClient http;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        rsa = RsaJwkGenerator.generateJwk(2048);
        rsa.setKeyId("rsa");
        published.add(rsa);
        provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        provider.createContext("/keys", exchange -> {
            byte[] body = new JsonWebKeySet(List.copyOf(published)).toJson().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        provider.start();
        node = TestNode.start(
                data,
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS;User:shop",
                "stream.listener",
                "127.0.0.1:0",
                "listener.name.stream.sasl.oauthbearer.jwks.endpoint.url",
                "http://127.0.0.1:" + provider.getAddress().getPort() + "/keys",
                "sasl.oauthbearer.expected.issuer",
                "login",
                "sasl.oauthbearer.expected.audience",
                "braid");
        http = new TestHttpClient(node.streamAddress());
        try (Admin admin = node.admin()) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)
                            .configs(Map.of("key.index", "true", "key.index.headers", "type"))))
                    .all()
                    .get();
        }
        String bearer = "Bearer " + token(rsa, "{}");
        for (String key : List.of("ann:1", "anna:1")) {
            assertThat(http.post(ORDERS + "/keys/" + key, "{\"value\":\"of " + key + "\"}", "authorization", bearer)
                            .status())
                    .isEqualTo(200);
        }
    }

    @AfterAll
    void stop() {
        node.close();
        provider.stop(0);
    }

    private static PublicJsonWebKey ellipticKey(String id) throws Exception {
        PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        key.setKeyId(id);
        return key;
    }

    /** Signs a valid token of the user shop with some changed claims. Null removes a claim. */
    private static String token(PublicJsonWebKey key, String changes) throws Exception {
        Map<String, Object> claims = new HashMap<>(
                Map.of("iss", "login", "aud", "braid", "sub", "shop", "iat", 1, "exp", 4_000_000_000L, "email", "a@b"));
        claims.putAll(JsonUtil.parseJson(changes.replace('\'', '"')));
        claims.values().removeIf(Objects::isNull);
        JsonWebSignature token = new JsonWebSignature();
        token.setAlgorithmHeaderValue(key.getKeyType().equals("RSA") ? "RS256" : "ES256");
        token.setKeyIdHeaderValue(key.getKeyId());
        token.setKey(key.getPrivateKey());
        token.setPayload(JsonUtil.toJson(claims));
        return token.getCompactSerialization();
    }

    private TestHttpClient.Reply get(String path, String token) throws Exception {
        return http.get(ORDERS + path, "authorization", "Bearer " + token);
    }

    @Test
    void tokenHasThePermissionsOfItsUser() throws Exception {
        assertThat(get("/records", token(rsa, "{}")).text()).contains("of ann:1", "of anna:1");
        assertThat(get("/records", token(rsa, "{'sub':'stranger'}")).error()).isEqualTo("TOPIC_AUTHORIZATION_FAILED");
        assertThat(http.get(ORDERS + "/records").error()).isEqualTo("TOKEN_REQUIRED");
    }

    @Test
    void claimLimitsATokenToAPrefixOfKeys() throws Exception {
        String token = token(rsa, ANN);

        assertThat(get("/keys/ann:1", token).text()).contains("of ann:1");
        assertThat(get("/records?key=ann:1", token).text()).contains("of ann:1");
        assertThat(get("/records?key=ann:*", token).json().get("records")).isEmpty();
        for (String other : List.of("/keys/anna:1", "/keys/ann", "/records?key=ann*", "/records")) {
            assertThat(get(other, token).error()).as(other).isEqualTo("INSUFFICIENT_SCOPE");
        }
        assertThat(http.post(ORDERS + "/keys/ann:1", "{\"value\":\"x\"}", "authorization", "Bearer " + token)
                        .error())
                .isEqualTo("INSUFFICIENT_SCOPE");
    }

    /** The key is KEY. A route that can reach other keys rejects the token for any key. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    /v1/topics/orders/keys/KEY        |                                                                       | true
    /v1/topics/orders/records?key=KEY |                                                                       | true
    /v1/topics/orders/keys?prefix=KEY |                                                                       | true
    /v1/topics/orders/history         | {'key':'KEY'}                                                         | true
    /v1/topics/orders/latest          | {'keys':['bob:0','KEY']}                                              | true
    /v1/topics/orders/keys/KEY        | {'value':1}                                                           | true
    /v1/topics/orders/keys            | {'key':'KEY','value':1}                                               | true
    /v1/append                        | {'appends':[{'topic':'orders','key':'KEY','records':[{'value':1}]}]} | true
    /v1/topics/orders/records         |                                                                       | false
    /v1/topics/orders/keys            |                                                                       | false
    /v1/topics/orders/headers/h/KEY   |                                                                       | false
    /v1/topics/orders/records/0/0     |                                                                       | false
    /v1/topics/orders/records         | {'key':'KEY','value':1}                                               | false
    /v1/stream/orders                 |                                                                       | false
    /v1/stream/orders                 | {'value':1}                                                           | false
    /v1/queues/workers/receive        | {'topic':'orders'}                                                    | false
    """)
    void everyRouteKeepsATokenWithinItsPrefix(String path, String body, boolean byKey) throws Exception {
        String token = token(
                rsa,
                "{'braid':{'topics':['orders'],'operations':['read','write'],'groups':['workers'],'keyPrefix':'bob:'}}");
        for (String key : List.of("bob:1", "ann:1")) {
            TestHttpClient.Reply reply = http.send(
                    body == null ? "GET" : "POST",
                    path.replace("KEY", key),
                    body == null ? "" : body.replace("KEY", key),
                    "authorization",
                    "Bearer " + token);

            assertThat(reply.status()).as(reply.text()).isEqualTo(byKey && key.equals("bob:1") ? 200 : 403);
        }
    }

    @Test
    void tokenForAPrefixFollowsAKeyFromItsHistory() throws Exception {
        String token = token(rsa, ANN);
        String writer = "Bearer " + token(rsa, "{}");
        http.post(ORDERS + "/keys/ann:2", "{'value':'loaded'}", "authorization", writer);
        String cursor = get("/keys/ann:2", token).json().get("cursor").asText();
        http.post(ORDERS + "/keys/ann:2", "{'value':'later'}", "authorization", writer);

        try (var follower = new RecordStreamFollower(
                http, ORDERS + "/records?key=ann:2&exactKey=true&access_token=" + token, cursor)) {
            Waits.await("the record arrives").until(() -> !follower.records().isEmpty());
            assertThat(KeyCases.values(follower.records())).containsExactly("later");
            assertThat(get("/keys/ann:2?from=" + follower.lastId(), token)
                            .json()
                            .get("records"))
                    .isEmpty();
        }
    }

    @Test
    void waitNeedsTheGroupAndTheTopicInTheTokenAndItsUsersPermission() throws Exception {
        String token = token(rsa, ANN.replace("'keyPrefix'", "'groups':['view'],'keyPrefix'"));

        assertThat(await("view", "orders", token)).isEqualTo("GROUP_BEHIND");
        assertThat(await("other", "orders", token)).isEqualTo("INSUFFICIENT_SCOPE");
        assertThat(await("view", "payments", token)).isEqualTo("INSUFFICIENT_SCOPE");
        assertThat(await("view", "orders", token(rsa, "{'sub':'stranger'}"))).isEqualTo("GROUP_AUTHORIZATION_FAILED");
    }

    private String await(String group, String topic, String token) throws Exception {
        String body = "{'positions':[{'topic':'" + topic + "','partition':0,'offset':0}],'waitMs':0}";
        return http.post("/v1/groups/" + group + "/wait", body, "authorization", "Bearer " + token)
                .error();
    }

    @Test
    void limitedTokenListsOnlyItsPrefixAndReadsNoHeader() throws Exception {
        String all = token(rsa, "{}");
        String ann = token(rsa, ANN);
        String oneKey = token(rsa, "{'braid':{'topics':['orders'],'operations':['read'],'keys':['ann']}}");
        String afterAnn = get("/keys?limit=1", all).json().get("next").asText();

        assertThat(get("/keys?after=" + afterAnn, all).json().findValuesAsText("key"))
                .endsWith("anna:1")
                .doesNotContain("ann:1");
        assertThat(get("/headers/type/a", all).status()).isEqualTo(200);
        assertThat(get("/keys?prefix=ann:&latest=true", ann).text())
                .contains("of ann:1")
                .doesNotContain("anna", "next");
        assertThat(get("/keys?prefix=ann:&after=" + afterAnn, ann).text())
                .contains("keys")
                .doesNotContain("anna");
        for (String other : List.of(
                "/keys", "/keys?prefix=ann", "/keys?prefix=anna:", "/keys?prefix=ann%FF", "/headers/type/ann:1")) {
            assertThat(get(other, ann).error()).as(other).isEqualTo("INSUFFICIENT_SCOPE");
            assertThat(get(other, oneKey).error()).as(other).isEqualTo("INSUFFICIENT_SCOPE");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    {'aud':'mail'} | Audience
    {'iss':'other'} | Issuer
    {'exp':2} | Expiration Time
    {'exp':null} | Expiration Time
    {'sub':null} | no claim sub
    {'braid':'orders'} | must be a JSON object
    {'keyPrefix':'ann:'} | move it into the claim braid
    {'braid':{}} | covers nothing
    {'braid':{'topics':['orders'],'operations':['read'],'keyprefix':'ann:'}} | unknown claim keyprefix
    """)
    void mistakeIsExplained(String changes, String reason) throws Exception {
        String token = token(rsa, changes);

        var reply = get("/records", token);

        assertThat(reply.status()).isEqualTo(401);
        assertThat(reply.text()).contains("INVALID_TOKEN", reason).doesNotContain(token);
    }

    @Test
    void unsignedTokenIsRejected() throws Exception {
        String unsigned = "eyJhbGciOiJub25lIn0." + token(rsa, "{}").split("\\.", -1)[1] + ".";

        assertThat(get("/records", unsigned).error()).isEqualTo("INVALID_TOKEN");
    }

    @Test
    void newKeyWorksImmediatelyAndItsWithdrawalEndsStreams() throws Exception {
        PublicJsonWebKey key = ellipticKey("new");
        published.add(key);
        String token = token(key, ANN);
        var response = http.client()
                .send(
                        http.request(ORDERS + "/records?key=ann:1&access_token=" + token, "accept", "text/event-stream")
                                .build(),
                        HttpResponse.BodyHandlers.ofInputStream());
        try (var events = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
            assertThat(events.lines().anyMatch(line -> line.contains("of ann:1")))
                    .isTrue();

            published.remove(key);
            // A token of an unknown key makes the broker fetch the keys before that is due.
            assertThat(get("/records", token(ellipticKey("unknown"), "{}")).error())
                    .isEqualTo("INVALID_TOKEN");

            assertThat(CompletableFuture.supplyAsync(() -> events.lines().count()))
                    .succeedsWithin(Duration.ofMinutes(1));
        }
        Waits.await("the cached token is rejected")
                .until(() -> get("/keys/ann:1", token).status() == 401);
    }
}
