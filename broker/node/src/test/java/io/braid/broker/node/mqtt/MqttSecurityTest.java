package io.braid.broker.node.mqtt;

import static io.braid.broker.node.mqtt.Packets.BAD_PASSWORD;
import static io.braid.broker.node.mqtt.Packets.NOT_AUTHORIZED;
import static io.braid.broker.node.mqtt.Packets.QUOTA_EXCEEDED;
import static io.braid.broker.node.mqtt.Packets.clean;
import static io.braid.broker.node.mqtt.Packets.message;
import static io.braid.broker.node.mqtt.Packets.persistent;
import static io.braid.broker.node.mqtt.Packets.withWill;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.node.Limit;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.Waits;
import io.braid.broker.tls.TestStores;
import io.braid.broker.token.IssuerKey;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connects devices and users over TLS to a node with ACLs. */
class MqttSecurityTest extends MqttNodeCases {
    private static final String SECRET = "0123456789abcdef".repeat(2);
    private static final String ADMIN = "Basic " + Base64.getEncoder().encodeToString("admin:secret".getBytes(UTF_8));

    private TestStores stores;
    private SSLSocketFactory withoutCertificate;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        stores = new TestStores(data);
        withoutCertificate = TestStores.trusting(stores.authority()).getSocketFactory();
        String users = "admin=P\nfleet=P\nreader=P\nleaver=P\nops=P\n".replace("P", "SCRAM-SHA-256=[password=secret]");
        startNode(
                data.resolve("node"),
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-256",
                "sasl.initial.users.file",
                Files.writeString(data.resolve("users"), users).toString(),
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:admin",
                "stream.token.keys.file",
                Files.writeString(data.resolve("keys"), "app " + SECRET + " fleet\n")
                        .toString(),
                "listener.security.protocol.map",
                "MQTT:SSL",
                "listener.name.mqtt.ssl.keystore.type",
                "PEM",
                "listener.name.mqtt.ssl.keystore.location",
                stores.pem("node").toString(),
                "listener.name.mqtt.ssl.client.auth",
                "requested",
                "listener.name.mqtt.ssl.truststore.type",
                "PEM",
                "listener.name.mqtt.ssl.truststore.location",
                stores.authority().toString(),
                "mqtt.routes",
                "private/#=private",
                "mqtt.device.max.sessions",
                "2",
                "mqtt.device.bytes.per.hour",
                "100000",
                "mqtt.device.max.retained",
                "2");
        for (String user : List.of("devices", "fleet")) {
            administer("POST", "/v1/acls", acl(user, "read"));
            administer("POST", "/v1/acls", acl(user, "write"));
        }
        administer("POST", "/v1/acls", acl("reader", "read"));
    }

    private static String acl(String user, String operation) {
        return "{'principal': 'User:%s', 'operation': '%s', 'resourceType': 'topic', 'name': 'mqtt.messages'}"
                .formatted(user, operation);
    }

    private TestHttpClient.Reply administer(String method, String path, String json) throws Exception {
        TestHttpClient.Reply reply = http.send(method, path, json, "authorization", ADMIN);
        assertThat(reply.status()).as(reply.text()).isBetween(200, 204);
        return reply;
    }

    @Override
    Device open() throws IOException {
        return open(withoutCertificate);
    }

    private Device open(SSLSocketFactory tls) throws IOException {
        return keep(new Device(tls.createSocket("127.0.0.1", node.mqttPort())));
    }

    private SSLSocketFactory certificate(TestStores authority, String name) throws Exception {
        char[] password = TestStores.PASSWORD.toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(KeyStore.getInstance(authority.store(name, "JKS").toFile(), password), password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), TestStores.trustManagers(stores.authority()), null);
        return context.getSocketFactory();
    }

    private static String token(String secret, Map<String, ?> claims) {
        Map<String, Object> all = new HashMap<>(Map.of(
                "topics", List.of("mqtt.messages"), "operations", List.of("read", "write"), "exp", 4_000_000_000L));
        all.putAll(claims);
        return new IssuerKey("app", secret, "fleet").sign(all);
    }

    private static ConnectBuilder login(ConnectBuilder connect, String user, String password) {
        return connect.username(user).password(password.getBytes(UTF_8));
    }

    private static ConnectBuilder withToken(ConnectBuilder connect, Map<String, ?> claims) {
        return login(connect, "token", token(SECRET, claims));
    }

    private static Map<String, String> device(String name) {
        return Map.of("sub", name, "keyPrefix", "devices/" + name + "/");
    }

    private Device admin() throws IOException {
        return connect(login(clean(""), "admin", "secret"));
    }

    /** Opens a connection of the named device, and adds its credentials to the CONNECT. */
    private Device openAs(String credentials, String name, ConnectBuilder connect) throws Exception {
        switch (credentials) {
            case "subject" -> withToken(connect, device(name));
            case "keyPrefix" -> withToken(connect, Map.of("keyPrefix", "devices/" + name + "/"));
            default -> {
                return open(certificate(stores, name));
            }
        }
        return open();
    }

    private Device connectAs(String credentials, String name, ConnectBuilder connect) throws Exception {
        return openAs(credentials, name, connect).connect(connect);
    }

    @Test
    void clientsWithoutValidCredentialsAreRejected(@TempDir Path directory) throws Exception {
        double rejected = metric("clients_rejected_total");

        assertThat(List.of(
                        clean("anonymous"),
                        clean("name").username("admin"),
                        login(clean("password"), "admin", "wrong"),
                        login(clean("signature"), "token", token("f".repeat(32), Map.of("sub", "d1"))),
                        withToken(clean("expired"), Map.of("sub", "d1", "exp", 1))))
                .allSatisfy(connect -> assertThat(open().tryConnect(connect)).isIn(BAD_PASSWORD, NOT_AUTHORIZED));
        assertThat(open().tryConnect(clean("anonymous").protocolVersion(MqttVersion.MQTT_3_1_1)))
                .isIn(4, 5);
        assertThat(metric("clients_rejected_total")).isEqualTo(rejected + 6);
        assertThat(open(certificate(stores, "d1#")).tryConnect(clean("wildcard")))
                .isEqualTo(NOT_AUTHORIZED);
        SSLSocketFactory otherAuthority = certificate(new TestStores(directory), "d1");
        assertThatIOException().isThrownBy(() -> open(otherAuthority).tryConnect(clean("d1")));
        assertThatIOException()
                .isThrownBy(() -> keep(new Device(node.mqttPort())).tryConnect(clean("plaintext")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"certificate", "subject", "keyPrefix"})
    void deviceIsConfinedToItsOwnNames(String credentials) throws Exception {
        String own = "devices/" + credentials;
        Device admin = admin().subscribe("devices/+/x", "other");
        Device device = connectAs(credentials, credentials, clean("any")).subscribe(own + "/#");

        for (String name : List.of("devices/other/x", own + "2/x", "other", "private/x")) {
            assertThat(device.tryPublish(message(name, "forged").retained(true)))
                    .as(name)
                    .isEqualTo(NOT_AUTHORIZED);
        }
        for (String filter : List.of("#", "devices/#", "devices/+/x", own + "2/#", "$share/g/devices/#")) {
            assertThat(device.trySubscribe(filter, 1)).as(filter).isEqualTo(NOT_AUTHORIZED);
        }
        ConnectBuilder forgedWill = withWill(clean("will"), "devices/other/x", "forged");
        assertThat(openAs(credentials, credentials, forgedWill).tryConnect(forgedWill))
                .isEqualTo(NOT_AUTHORIZED);
        admin.publish("devices/other/x", "secret");
        device.publish(own + "/x", "end");

        assertThat(device.receiveUntilEnd()).isEmpty();
        assertThat(admin.receiveUntilEnd()).containsExactly("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"certificate", "subject", "keyPrefix"})
    void deviceCannotTakeOverTheSessionOfAnother(String credentials) throws Exception {
        String owner = "owner-" + credentials;
        Device first = connectAs(credentials, owner, persistent("shared-id")).subscribe("devices/" + owner + "/#");

        assertThat(connectAs(credentials, "other-" + credentials, persistent("shared-id"))
                        .resumed())
                .isFalse();

        first.publish("devices/" + owner + "/x", "end").receiveUntilEnd();
        assertThat(connectAs(credentials, owner, persistent("shared-id")).resumed())
                .isTrue();
        assertThat(first.awaitClosed()).isEqualTo(Packets.TAKEN_OVER);
    }

    @Test
    void subjectDoesNotNarrowTheScopeOfAToken() throws Exception {
        Device service =
                connect(withToken(clean("service"), Map.of("sub", "service"))).subscribe("devices/+/any");

        assertThat(service.publish("devices/d1/any", "end").receiveUntilEnd()).isEmpty();
    }

    @Test
    void tokensWithoutASubjectShareSessionsOnlyIfTheirScopesAreEqual() throws Exception {
        Device first = connect(withToken(persistent("unnamed"), Map.of())).subscribe("unnamed");

        connect(withToken(clean("unnamed"), Map.of("topics", List.of("private"))));
        connect(withToken(clean("unnamed"), Map.of("operations", List.of("read"))));

        first.publish("unnamed", "end").receiveUntilEnd();
        Map<String, ?> renewed = Map.of("exp", 4_000_000_001L, "operations", List.of("write", "read"));
        assertThat(connect(withToken(persistent("unnamed"), renewed)).resumed()).isTrue();
    }

    @Test
    void rejectedClientDoesNotCloseTheCurrentConnection() throws Exception {
        Device wide = connect(withToken(persistent("kept"), Map.of("sub", "kept", "keyPrefix", "kept/")))
                .subscribe("kept/#");

        assertThat(open().tryConnect(withToken(persistent("kept"), device("kept"))))
                .isEqualTo(NOT_AUTHORIZED);

        assertThat(wide.publish("kept/x", "end").receiveUntilEnd()).isEmpty();
    }

    @Test
    void onlyAnAclWithItsNameOpensTheTopicOfTheSessions() throws Exception {
        String ops = "Basic " + Base64.getEncoder().encodeToString("ops:secret".getBytes(UTF_8));
        String sessions = "/v1/topics/__mqtt_sessions/records";
        admin().disconnect(); // waits until the topics exist
        administer("POST", "/v1/acls", acl("ops", "all").replace("mqtt.messages", "*"));
        Waits.await("the ACL applies")
                .until(() -> http.get("/v1/topics/private/records", "authorization", ops)
                                .status()
                        == 200);

        assertThat(List.of(
                        http.get(sessions, "authorization", ops),
                        http.get("/v1/topics/__mqtt_retained.private/records", "authorization", ops),
                        http.send(
                                "PATCH",
                                "/v1/topics/__mqtt_sessions",
                                "{'settings': {'retention.ms': '1000'}}",
                                "authorization",
                                ops),
                        http.send(
                                "POST",
                                "/v1/erasures?dryRun",
                                "{'topic': '__mqtt_sessions', 'keys': ['a']}",
                                "authorization",
                                ops),
                        http.send("POST", "/v1/erasures?dryRun", "{'prefix': '__mq'}", "authorization", ops)))
                .allSatisfy(reply -> assertThat(reply.status()).as(reply.text()).isEqualTo(403));
        administer("POST", "/v1/erasures?dryRun", "{'prefix': '__mq'}");
        assertThat(http.send("POST", "/v1/erasures?dryRun", "{'topic': 'private', 'keys': ['a']}", "authorization", ops)
                        .status())
                .isEqualTo(200);

        administer("POST", "/v1/acls", acl("ops", "read").replace("mqtt.messages", "__mqtt_sessions"));
        Waits.await("the named ACL applies")
                .until(() -> http.get(sessions, "authorization", ops).status() == 200);
    }

    @Test
    void narrowerTokenDoesNotReceiveTheMessagesOfAWiderSession() throws Exception {
        connect(withToken(persistent("scoped"), Map.of("sub", "scoped", "keyPrefix", "wide/")))
                .subscribe("wide/#")
                .disconnect();
        Device admin = admin().publish("wide/secret", "secret");

        Device narrow = open();
        int code = narrow.tryConnect(withToken(persistent("scoped"), Map.of("sub", "scoped", "keyPrefix", "narrow/")));

        if (code != NOT_AUTHORIZED) {
            narrow.subscribe("narrow/#");
            admin.publish("narrow/x", "end");
            assertThat(narrow.receiveUntilEnd()).isEmpty();
        }
    }

    @Test
    void tokenAllowsOnlyItsOperationsAndEndsItsConnectionWhenItExpires() throws Exception {
        Device reader = connect(withToken(clean("r"), Map.of("sub", "d1", "operations", List.of("read"))));
        Device writer = connect(withToken(clean("w"), Map.of("sub", "d1", "operations", List.of("write"))));
        assertThat(reader.tryPublish(message("devices/d1/x", "x"))).isEqualTo(NOT_AUTHORIZED);
        assertThat(writer.trySubscribe("devices/d1/x", 1)).isEqualTo(NOT_AUTHORIZED);

        // A slow machine can reach the expiry before the CONNACK.
        Device brief = Waits.await("a brief token is accepted")
                .until(
                        () -> {
                            Device device = open();
                            device.tryConnect(withToken(
                                    clean("brief"),
                                    Map.of("sub", "d1", "exp", Instant.now().getEpochSecond() + 2)));
                            return device;
                        },
                        Device::accepted);

        assertThat(brief.awaitClosed()).isGreaterThanOrEqualTo(Packets.FAILURE);
    }

    @Test
    void userNeedsAclsOnEveryTopicThatAFilterCovers() throws Exception {
        Device reader = connect(login(clean("reader"), "reader", "secret")).subscribe("public/#");

        assertThat(reader.tryPublish(message("public/x", "x"))).isEqualTo(NOT_AUTHORIZED);
        assertThat(reader.trySubscribe("#", 1)).isEqualTo(NOT_AUTHORIZED);
        assertThat(reader.trySubscribe("$share/workers/public/#", 1)).isEqualTo(NOT_AUTHORIZED);
        admin().publish("public/x", "end");
        assertThat(reader.receiveUntilEnd()).isEmpty();
    }

    @Test
    void connectionEndsWithItsPermissionOrPassword() throws Exception {
        administer("POST", "/v1/acls", acl("leaver", "read"));
        Device subscriber = connect(login(persistent("a"), "leaver", "secret")).subscribe("leaving");
        Device idle = connect(login(clean("b"), "leaver", "secret"));

        administer("DELETE", "/v1/acls?principal=User:leaver&operation=read&resourceType=topic&name=mqtt.messages", "");
        admin().publish("leaving", "too late");

        assertThatIOException().isThrownBy(subscriber::take);
        assertThat(subscriber.awaitClosed()).isEqualTo(NOT_AUTHORIZED);
        assertThat(open().tryConnect(login(persistent("a"), "leaver", "secret")))
                .isEqualTo(NOT_AUTHORIZED);
        administer("PUT", "/v1/users/leaver", "{'password': 'changed'}");
        assertThat(idle.awaitClosed()).isGreaterThanOrEqualTo(Packets.FAILURE);
    }

    @Test
    @Limit(
            kind = Limit.Kind.STATE,
            of = "Persistent MQTT sessions of one device",
            setting = "mqtt.device.max.sessions",
            error = "Quota exceeded")
    @Limit(
            kind = Limit.Kind.STATE,
            of = "Retained MQTT messages of one device",
            setting = "mqtt.device.max.retained",
            error = "Quota exceeded")
    void deviceHasABudgetOfSessionsAndRetainedMessages() throws Exception {
        Map<String, String> greedy = device("greedy");
        connect(withToken(persistent("1"), greedy)).disconnect();
        Device device = connect(withToken(persistent("2"), greedy))
                .publish(message("devices/greedy/1", "x").retained(true))
                .publish(message("devices/greedy/2", "x").retained(true));

        assertThat(open().tryConnect(withToken(persistent("3"), greedy))).isEqualTo(QUOTA_EXCEEDED);
        assertThat(device.tryPublish(message("devices/greedy/3", "x").retained(true)))
                .isEqualTo(QUOTA_EXCEEDED);

        connect(withToken(clean("1"), greedy)).disconnect();
        connect(withToken(persistent("3"), greedy))
                .publish(message("devices/greedy/2", "replaced").retained(true))
                .publish(message("devices/greedy/1", "").retained(true))
                .publish(message("devices/greedy/3", "x").retained(true));
    }

    @Test
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "MQTT: writes of one device",
            setting = "mqtt.device.bytes.per.hour",
            error = "The device's messages wait")
    void deviceBeyondItsRateWaitsAlone() throws Exception {
        String large = "x".repeat(90_000);
        Device admin = admin().subscribe("devices/+/rate");
        Device loud = connect(withToken(clean("loud"), device("loud"))).publish("devices/loud/rate", large, large);

        loud.send(message("devices/loud/rate", large).build());
        loud.ping();
        connect(withToken(clean("quiet"), device("quiet"))).publish("devices/quiet/rate", "end");

        assertThat(admin.receiveUntilEnd()).hasSize(2);
    }

    @Test
    void sessionListNeedsDescribeOnTheClusterAndShowsTheVerifiedOwner() throws Exception {
        connectAs("certificate", "listed", persistent("offline")).disconnect();
        connectAs("certificate", "listed", withWill(clean("online"), "devices/listed/will", "x"))
                .subscribe("devices/listed/#");
        String path = "/v1/mqtt/sessions?prefix=device:listed/&limit=1";
        String reader = "Basic " + Base64.getEncoder().encodeToString("reader:secret".getBytes(UTF_8));

        JsonNode first = administer("GET", path, "").json();
        JsonNode second = administer("GET", path + "&after=" + first.get("next").asText(), "")
                .json();

        assertThat(first.get("connections").asInt()).isEqualTo(1);
        assertThat(first.at("/sessions/0").toString())
                .contains("\"owner\":\"device:listed\",\"clientId\":\"offline\"", "\"expirySeconds\":3600")
                .doesNotContain("broker");
        assertThat(second.at("/sessions/0").toString())
                .contains("\"clientId\":\"online\",\"broker\":1", "\"will\":true");
        assertThat(http.get(path, "authorization", reader).status()).isEqualTo(403);
        assertThat(http.get(path + "&after=x", "authorization", ADMIN).status()).isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ssl", "wss"})
    void pahoConnectsWithACertificate(String scheme) throws Exception {
        SSLSocketFactory tls = certificate(stores, "paho");
        String url = scheme + "://127.0.0.1:" + node.mqttPort();

        assertThat(Paho.echo(url, options -> options.setSocketFactory(tls), "devices/paho/x", new byte[] {7}))
                .containsExactly(7);
    }
}
