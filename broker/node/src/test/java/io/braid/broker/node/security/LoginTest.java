package io.braid.broker.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.authentication.TestTokens;
import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests successful and failed authentication with each mechanism, using real clients. */
@Timeout(180)
class LoginTest {
    private static final long SESSION_MS = 2_000;

    @TempDir
    static Path data;

    private static TestNode node;
    private static TestTokens signer;

    @BeforeAll
    static void start() throws Exception {
        signer = new TestTokens();
        Path users = Files.writeString(
                data.resolve("users"), "admin=SCRAM-SHA-512=[password=first],SCRAM-SHA-256=[password=first]\n");
        List<String> settings = new ArrayList<>(List.of(
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
                "sasl.initial.users.file",
                users.toString(),
                "connection.failed.authentication.delay.ms",
                "10",
                "listener.name.sasl_plaintext.connections.max.reauth.ms",
                Long.toString(SESSION_MS),
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_carol=\"of the file\";"));
        settings.addAll(signer.settings(data.resolve("keys.json")));
        node = TestNode.start(data.resolve("node"), settings.toArray(String[]::new));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void initialAdministratorCreatesUsersWhoAuthenticateWithEachOfTheirMechanisms() throws Exception {
        try (Admin admin = password("SCRAM-SHA-512", "admin", "first")) {
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            "alice", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "secret")))
                    .all()
                    .get(30, TimeUnit.SECONDS);
            assertThat(admin.describeUserScramCredentials().users().get(30, TimeUnit.SECONDS))
                    .contains("admin", "alice");
        }
        for (String mechanism : List.of("SCRAM-SHA-256", "PLAIN")) {
            assertWorks(password(mechanism, "alice", "secret"));
            assertRejected(password(mechanism, "alice", "Secret"));
            assertRejected(password(mechanism, "nobody", "secret"));
        }
        assertRejected(password("SCRAM-SHA-512", "alice", "secret")); // alice has no password for this mechanism
        assertWorks(password("PLAIN", "carol", "of the file"));
        try (Admin admin = password("SCRAM-SHA-256", "admin", "first")) {
            admin.alterUserScramCredentials(
                            List.of(new UserScramCredentialDeletion("alice", ScramMechanism.SCRAM_SHA_256)))
                    .all()
                    .get(30, TimeUnit.SECONDS);
        }
        assertRejected(password("SCRAM-SHA-256", "alice", "secret"));
    }

    @Test
    void oneRequestSetsAPasswordForEachMechanism() throws Exception {
        UserScramCredentialUpsertion first = password("bob", ScramMechanism.SCRAM_SHA_256);
        UserScramCredentialUpsertion second = password("bob", ScramMechanism.SCRAM_SHA_512);
        try (Admin admin = password("SCRAM-SHA-512", "admin", "first")) {
            assertThatThrownBy(() -> admin.alterUserScramCredentials(List.of(first, second, first))
                            .all()
                            .get(30, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(DuplicateResourceException.class);
            assertRejected(password("SCRAM-SHA-512", "bob", "secret"));
            admin.alterUserScramCredentials(List.of(first, second)).all().get(30, TimeUnit.SECONDS);
        }
        assertWorks(password("SCRAM-SHA-256", "bob", "secret"));
        assertWorks(password("SCRAM-SHA-512", "bob", "secret"));
    }

    @Test
    void scramProtocolErrorIsNotReportedAsAWrongPassword() throws Exception {
        try (RawConnection client = new RawConnection(node)) {
            client.call(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-512"));
            SaslAuthenticateResponseData first = authenticate(client, "n,,n=admin,r=mine");
            String nonce = new String(first.authBytes(), StandardCharsets.UTF_8).replaceAll("^r=|,.*", "");
            SaslAuthenticateResponseData last = authenticate(client, "c=biws,r=mine" + nonce + ",p=AAAA");
            assertThat(last.errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
            assertThat(last.errorMessage()).contains("librdkafka before 2.6.1");
        }
    }

    @Test
    void unsupportedMechanismReturnsTheEnabledOnes() throws Exception {
        try (RawConnection client = new RawConnection(node)) {
            SaslHandshakeResponseData response =
                    client.call(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("GSSAPI"));
            assertThat(response.errorCode()).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code());
            assertThat(response.mechanisms())
                    .containsExactlyInAnyOrder("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER");
            assertThatThrownBy(() -> client.call(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData()))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void clientsMayAuthenticateWithBareSaslTokens() throws Exception {
        for (String password : List.of("of the file", "another")) {
            try (RawConnection client = new RawConnection(node)) {
                SaslHandshakeResponseData chosen =
                        client.call(ApiKeys.SASL_HANDSHAKE, 0, new SaslHandshakeRequestData().setMechanism("PLAIN"));
                assertThat(chosen.errorCode()).isZero();
                byte[] message = ("\0carol\0" + password).getBytes(StandardCharsets.UTF_8);
                if (password.equals("another")) {
                    assertThatThrownBy(() -> client.login(message)).isInstanceOf(IOException.class);
                } else {
                    assertThat(client.login(message)).isEmpty();
                    assertThat(nodes(client)).isEqualTo(1);
                }
            }
        }
    }

    @Test
    void expiredSessionAcceptsOnlyReauthentication() throws Exception {
        for (boolean again : new boolean[] {true, false}) {
            try (RawConnection client = new RawConnection(node)) {
                assertThat(login(client)).isBetween(1L, SESSION_MS);
                assertThat(nodes(client)).isEqualTo(1);
                Thread.sleep(SESSION_MS + 100);
                if (again) {
                    assertThat(login(client)).isPositive();
                    assertThat(nodes(client)).isEqualTo(1);
                } else {
                    assertThatThrownBy(() -> nodes(client)).isInstanceOf(IOException.class);
                }
            }
        }
    }

    @Test
    void clientReauthenticatesBeforeItsSessionExpires() throws Exception {
        try (Admin admin = password("SCRAM-SHA-512", "admin", "first")) {
            long startNs = System.nanoTime();
            int requested = 0;
            while (System.nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(3 * SESSION_MS)) {
                assertThat(admin.describeCluster().nodes().get(30, TimeUnit.SECONDS))
                        .hasSize(1);
                requested++;
                Thread.sleep(100);
            }
            assertThat(requested).isPositive();
        }
    }

    @Test
    void signedTokensAreAcceptedOnlyIfUnexpiredAndIssuedForThisCluster() throws Exception {
        assertWorks(token(signer, "braid", 10));
        assertRejected(token(signer, "another", 10));
        assertRejected(token(new TestTokens(), "braid", 10));
        assertRejected(token(signer, "braid", -10));
    }

    @Test
    void unauthenticatedClientMaySendOnlySmallAuthenticationRequests() throws Exception {
        try (RawConnection client = new RawConnection(node)) {
            ApiVersionsResponseData known = client.call(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
            assertThat(known.apiKeys().find(ApiKeys.SASL_AUTHENTICATE.id)).isNotNull();
            assertThatThrownBy(() -> nodes(client)).isInstanceOf(IOException.class);
        }
        try (RawConnection client = new RawConnection(node)) {
            SaslHandshakeRequestData large = new SaslHandshakeRequestData().setMechanism("x".repeat(30_000));
            assertThat(client.<SaslHandshakeResponseData>call(ApiKeys.SASL_HANDSHAKE, 1, large)
                            .errorCode())
                    .isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code());
        }
        try (RawConnection client = new RawConnection(node)) {
            SaslAuthenticateRequestData tooLarge = new SaslAuthenticateRequestData().setAuthBytes(new byte[70_000]);
            assertThatThrownBy(() -> client.call(ApiKeys.SASL_AUTHENTICATE, 1, tooLarge))
                    .isInstanceOf(IOException.class);
        }
    }

    /** Authenticates as carol with PLAIN and returns the session lifetime. */
    private static long login(RawConnection client) throws IOException {
        SaslHandshakeResponseData chosen =
                client.call(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
        assertThat(chosen.errorCode()).isZero();
        SaslAuthenticateResponseData response = authenticate(client, "\0carol\0of the file");
        assertThat(response.errorCode()).isZero();
        return response.sessionLifetimeMs();
    }

    private static SaslAuthenticateResponseData authenticate(RawConnection client, String message) throws IOException {
        return client.call(
                ApiKeys.SASL_AUTHENTICATE,
                1,
                new SaslAuthenticateRequestData().setAuthBytes(message.getBytes(StandardCharsets.UTF_8)));
    }

    private static UserScramCredentialUpsertion password(String user, ScramMechanism mechanism) {
        return new UserScramCredentialUpsertion(user, new ScramCredentialInfo(mechanism, 4096), "secret");
    }

    private static int nodes(RawConnection client) throws IOException {
        return client.<MetadataResponseData>call(ApiKeys.METADATA, 8, new MetadataRequestData().setTopics(List.of()))
                .brokers()
                .size();
    }

    private static void assertWorks(Admin admin) throws Exception {
        try (admin) {
            admin.createTopics(List.of(new NewTopic("t" + System.nanoTime(), 1, (short) 1)))
                    .all()
                    .get(60, TimeUnit.SECONDS);
        }
    }

    private static void assertRejected(Admin admin) {
        try (admin) {
            assertThatThrownBy(() -> admin.listTopics().names().get(60, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(SaslAuthenticationException.class)
                    .hasMessageNotContaining("exist");
        }
    }

    private static Admin password(String mechanism, String user, String password) {
        String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        return Admin.create(client(
                mechanism,
                "org.apache.kafka.common.security." + module + " required username=\"" + user + "\" password=\""
                        + password + "\";"));
    }

    private static Admin token(TestTokens signer, String audience, int minutes) throws Exception {
        Properties client = client(
                "OAUTHBEARER",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required token=\""
                        + signer.make(audience, minutes) + "\";");
        client.put("sasl.login.callback.handler.class", GivenToken.class.getName());
        return Admin.create(client);
    }

    private static Properties client(String mechanism, String jaas) {
        Properties client = new Properties();
        client.putAll(Map.of(
                "bootstrap.servers",
                node.bootstrap(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                jaas));
        return client;
    }

    /** Supplies the token from the JAAS configuration. Instantiated by the Kafka client. */
    public static final class GivenToken implements AuthenticateCallbackHandler {
        private String token;

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            token = (String) entries.get(0).getOptions().get("token");
        }

        @Override
        public void handle(Callback[] callbacks) {
            for (Callback callback : callbacks) {
                if (callback instanceof OAuthBearerTokenCallback wanted) {
                    wanted.token(new BasicOAuthBearerToken(
                            token, Set.of(), System.currentTimeMillis() + 600_000, "robot", null));
                }
            }
        }

        @Override
        public void close() {}
    }
}
