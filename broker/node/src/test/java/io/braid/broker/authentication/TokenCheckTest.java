package io.braid.broker.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.node.Limit;
import io.braid.broker.node.TestKeyServer;
import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the diagnostics for rejected tokens and keys. */
class TokenCheckTest {
    @TempDir
    Path directory;

    private final Map<String, String> settings = new HashMap<>(
            Map.of("listeners", "SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms", "OAUTHBEARER"));
    private TestTokens signer;
    private ListenerLogins logins;

    @BeforeEach
    void trustTheSigner() throws Exception {
        signer = new TestTokens();
        List<String> ofTokens = new ArrayList<>(signer.settings(directory.resolve("keys.json")));
        for (int i = 0; i < ofTokens.size(); i += 2) {
            settings.put(ofTokens.get(i), ofTokens.get(i + 1));
        }
        logins = logins();
    }

    private ListenerLogins logins() throws Exception {
        NodeConfig config = NodeConfig.parse(settings);
        return ListenerLogins.of(
                NodeRuntime.SYSTEM,
                ListenerConfig.of(config.values(), config.listeners().clients().get(0)),
                () -> ClusterImage.EMPTY);
    }

    @Test
    void failureReportsTheReasonAndTheUserInTheToken() throws Exception {
        assertRejected(signer.make("braid", -10), "robot", "no longer valid");
        assertRejected(signer.make("another", 10), "robot", "Audience");
        assertRejected(new TestTokens().make("braid", 10), "robot", "Invalid JWS Signature");
        assertRejected("a.b.c", "", "must be JSON objects");
    }

    @Test
    void tokenThatIsLimitedToSomeKeysOpensNoKafkaConnection() throws Exception {
        String token = signer.make("robot", "braid", 10, ",\"braid\":{\"keyPrefix\":\"ann:\"}");
        assertRejected(token, "robot", "limits the token to stream.listener");
    }

    @Test
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Stream listener: new tokens of an identity provider that wait for their check",
            value = IdentityProvider.MAX_QUEUED,
            unit = "tokens",
            error = "HTTP 503")
    void furtherTokenIsRejectedUntilTheWaitingChecksHaveRun() throws Exception {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        NodeConfig config = NodeConfig.parse(settings);
        List<CompletableFuture<?>> waiting = new ArrayList<>();
        try (IdentityProvider provider = new IdentityProvider(
                pausingChecksUntil(resumed),
                ListenerConfig.of(config.values(), config.listeners().clients().get(0)))) {
            try {
                for (int i = 0; i <= IdentityProvider.MAX_QUEUED; i++) { // the thread holds the first
                    waiting.add(provider.verify("malformed"));
                }
                assertThat(waiting).noneMatch(CompletableFuture::isDone);
                assertThatThrownBy(
                                () -> provider.verify(signer.make("braid", 10)).get())
                        .hasCauseInstanceOf(RejectedExecutionException.class);
            } finally {
                resumed.complete(null);
            }

            assertThatThrownBy(waiting.get(waiting.size() - 1)::get)
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
            assertThat(provider.verify(signer.make("braid", 100)).get().user()).isEqualTo("robot");
        }
    }

    private static NodeRuntime pausingChecksUntil(CompletableFuture<Void> resumed) {
        NodeRuntime real = NodeRuntime.SYSTEM;
        ThreadFactory threads = task -> real.threads().newThread(() -> {
            if (Thread.currentThread().getName().startsWith("braid-token-checks")) {
                resumed.join();
            }
            task.run();
        });
        return new NodeRuntime(
                real.clock(),
                real.random(),
                real.fastRandom(),
                real.timers(),
                threads,
                real.loopThreads(),
                real.transport(),
                real.steady(),
                real.names());
    }

    @Test
    void tokenWithoutAUserClaimHasNoUser() throws Exception {
        String token = base64("{\"alg\":\"RS256\"}") + "." + base64("{\"aud\":\"braid\"}") + "." + base64("signature");
        assertRejected(token, "", "Signature");
    }

    private static String base64(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void validTokenAuthenticatesItsUser() throws Exception {
        ListenerLogins.Attempt attempt = logins.begin("OAUTHBEARER");
        attempt.server().evaluateResponse(message(signer.make("braid", 10)));
        assertThat(attempt.server().isComplete()).isTrue();
        assertThat(attempt.server().getAuthorizationID()).isEqualTo("robot");
    }

    @Test
    void aNameWithSurroundingWhitespaceIsRejected() throws Exception {
        assertRejected(signer.make(" admin ", "braid", 10), " admin ", "whitespace");
        assertRejected(signer.make("admin\\n", "braid", 10), "admin\n", "whitespace");
        assertRejected(signer.make("\\u0000admin", "braid", 10), "\0admin", "whitespace");
        assertRejected(signer.make("", "braid", 10), "", "no claim client_id");
    }

    @Test
    void onlySignedTokensWithPlainClaimsAreParsed() throws Exception {
        String nested = base64("{\"alg\":\"none\",\"cty\":\"JWT\"}") + "." + base64(signer.make("braid", 10)) + ".";
        assertRejected(nested, "", "must be JSON objects");
        assertRejected("a.b.c.d.e", "", "three parts");
        String claims = signer.make("braid", 10).split("\\.", -1)[1];
        assertRejected(base64("{\"alg\":\"none\"}") + "." + claims + ".", "robot", "none");
    }

    @Test
    void aChangedKeyFileAppliesToTheNextLogin() throws Exception {
        TestTokens next = new TestTokens("next");
        Files.writeString(directory.resolve("keys.json"), next.keySet());

        assertThat(logIn(logins, next.make("braid", 10))).isEqualTo("robot");
        assertRejected(signer.make("braid", 10), "robot", "key");
    }

    @Test
    void theFirstLoginAfterAnOutageOrARotationSucceeds() throws Exception {
        try (TestKeyServer server = new TestKeyServer()) {
            settings.put("sasl.oauthbearer.jwks.endpoint.url", server.url());
            try (ListenerLogins remote = logins()) {
                assertThatThrownBy(() -> logIn(remote, signer.make("braid", 10)))
                        .hasMessageContaining("no signing keys");
                TestTokens last = new TestTokens("next");
                for (TestTokens current : List.of(signer, new TestTokens("next"), last)) {
                    server.publish(current.keySet());
                    assertThat(logIn(remote, current.make("braid", 10))).isEqualTo("robot");
                }

                server.publish("");
                assertThatThrownBy(() -> logIn(remote, signer.make("braid", 10)))
                        .isInstanceOf(SaslAuthenticationException.class);
                assertThat(logIn(remote, last.make("braid", 10))).isEqualTo("robot");
            }
        }
    }

    private static String logIn(ListenerLogins logins, String token) throws Exception {
        ListenerLogins.Attempt attempt = logins.begin("OAUTHBEARER");
        try {
            attempt.server().evaluateResponse(message(token));
        } catch (KeysPendingException e) {
            e.refreshed().join();
            attempt.server().evaluateResponse(message(token));
        }
        return attempt.server().getAuthorizationID();
    }

    @Test
    void unusableSigningKeysAreRejectedAtStartup() throws Exception {
        assertKeysRejected("/etc/keys.json", "must start with https:// or file://");
        assertKeysRejected("file:///no/keys.json", "cannot read /no/keys.json: no such file");
        Map.of(
                        "",
                        "is not a JSON Web Key Set",
                        "[]",
                        "is not a JSON Web Key Set",
                        "{\"keys\":[]}",
                        "contains no public key",
                        "{\"keys\":[{\"kty\":\"oct\",\"k\":\"AAAA\"}]}",
                        "contains no public key")
                .forEach((text, problem) -> {
                    try {
                        Path file = Files.writeString(directory.resolve("bad.json"), text);
                        assertKeysRejected("file://" + file, problem);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    private void assertKeysRejected(String url, String problem) {
        settings.put("sasl.oauthbearer.jwks.endpoint.url", url);
        assertThatThrownBy(this::logins)
                .isInstanceOf(IOException.class)
                .hasMessage("sasl.oauthbearer.jwks.endpoint.url=" + url + ": " + problem);
    }

    private void assertRejected(String token, String user, String reason) throws Exception {
        ListenerLogins.Attempt attempt = logins.begin("OAUTHBEARER");
        assertThatThrownBy(() -> attempt.server().evaluateResponse(message(token)))
                .isInstanceOf(SaslAuthenticationException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining(token);
        assertThat(attempt.user().get()).isEqualTo(user);
    }

    private static byte[] message(String token) {
        return ("n,,\1auth=Bearer " + token + "\1\1").getBytes(StandardCharsets.UTF_8);
    }
}
