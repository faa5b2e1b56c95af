package io.braid.broker.node.security;

import static io.braid.broker.node.Limit.Kind.INPUT;
import static io.braid.broker.node.Limit.Kind.SHARED;
import static io.braid.broker.node.Limit.Kind.STATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.authentication.FailedLogins;
import io.braid.broker.authentication.LoginQueue;
import io.braid.broker.authentication.RemoteSigningKeys;
import io.braid.broker.authentication.SaslLimits;
import io.braid.broker.authentication.TestTokens;
import io.braid.broker.node.Limit;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestKeyServer;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.network.ListenerSecurity;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ProtocolServer;
import io.braid.protocol.network.ServerConfig;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Exceeds each limit of authentication on a node with a small heap. */
@Timeout(180)
class LoginLimitsTest {
    private static final String FAILED = "`SASL_AUTHENTICATION_FAILED`";
    private static final String SCRAM = "SCRAM-SHA-512";
    private static final String OAUTH = "OAUTHBEARER";
    private static final String ADMIN = "\0admin\0secret";
    private static final int RECEIVE_SIZE = 1 << 20;

    @TempDir
    static Path data;

    private static TestKeyServer keys;
    private static TestTokens signer;
    private static TestTokens stranger;
    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        signer = new TestTokens();
        stranger = new TestTokens();
        keys = new TestKeyServer();
        Path users = Files.writeString(data.resolve("users"), "admin=SCRAM-SHA-512=[password=secret]\n");
        List<String> settings = new ArrayList<>(signer.settings(data.resolve("unused.json")));
        settings.addAll(List.of(
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-512,OAUTHBEARER",
                "sasl.initial.users.file",
                users.toString(),
                "sasl.oauthbearer.jwks.endpoint.url",
                keys.url(),
                "sasl.server.max.receive.size",
                Integer.toString(RECEIVE_SIZE),
                "connection.failed.authentication.delay.ms",
                "1"));
        // With the defaults, unauthenticated requests would wait for memory before they fill the queue of logins.
        settings.addAll(List.of("request.heap.percent", "60", "queued.max.request.bytes", "67108864"));
        node = NodeProcess.startWithHeap("256m", data.resolve("node"), settings.toArray(String[]::new));
        keys.publish(signer.keySet()); // the node has started while the server was failing
        assertThat(logIn(OAUTH, bearer(signer.make("braid", 10))).errorCode()).isZero();
    }

    @AfterAll
    static void stop() {
        keys.close();
        node.close();
    }

    @AfterEach
    void theNodeStillServesANormalClient() throws IOException {
        try (RawConnection client = loggedIn()) {
            MetadataResponseData response =
                    client.call(ApiKeys.METADATA, 8, new MetadataRequestData().setTopics(List.of()));
            assertThat(response.brokers()).hasSize(1);
        }
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Request before authentication, and any SASL message",
            setting = "sasl.server.max.receive.size",
            error = "The connection is closed; " + FAILED + " during re-authentication")
    void aLargeMessageIsRejected() throws IOException {
        String large = ADMIN + "x".repeat(RECEIVE_SIZE);
        assertThatThrownBy(() -> logIn("PLAIN", large)).isInstanceOf(IOException.class);
        try (RawConnection client = loggedIn()) {
            send(client, "PLAIN", large);
            assertFailed(receive(client), "exceeds sasl.server.max.receive.size=" + RECEIVE_SIZE);
        }
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Time to authenticate (up to 20 times as long while other connections of the address make progress)",
            value = ServerConfig.FRAME_TIMEOUT_SECONDS,
            unit = "s",
            error = "The connection is closed")
    void aClientThatDoesNotAuthenticateIsDisconnected() throws IOException {
        // The timeout has no setting, so this test uses a separate listener with a short one.
        ServerConfig config = ServerConfig.of("SASL_PLAINTEXT", "127.0.0.1", 0)
                .withTimeouts(Duration.ofHours(1), Duration.ofMillis(100))
                .withSecurity(new ListenerSecurity(Optional.empty(), ListenerSecurity.PeerNames.ANONYMOUS, 1024));
        ApiCatalog catalog = ApiCatalog.builder().kafka(ApiKeys.API_VERSIONS).build();
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ProtocolServer server = ProtocolServer.bind(config, catalog, loops, request -> {}, NetworkListener.NONE);
                Socket silent = new Socket(
                        InetAddress.getLoopbackAddress(), server.localAddress().getPort())) {
            silent.setSoTimeout(60_000);
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "User name",
            value = SaslLimits.MAX_USER_BYTES,
            unit = "bytes",
            error = FAILED + "; `UNACCEPTABLE_CREDENTIAL` for a new user")
    void aLongUserNameIsRejected() throws Exception {
        String name = "a".repeat(3000);
        String problem = "user name in bytes is 3000, which exceeds the limit of " + SaslLimits.MAX_USER_BYTES;
        assertFailed(logIn(SCRAM, "n,,n=" + name + ",r=nonce"), problem);
        assertFailed(logIn(OAUTH, "n,a=" + name + ",\1auth=Bearer a.b.c\1\1"), problem);
        assertFailed(logIn(OAUTH, bearer(signer.make(name, "braid", 10))), problem);
        assertFailed(logIn("PLAIN", "\0" + name + "\0secret"), problem);
        assertUnacceptable(user(name), problem);

        String longest = "a".repeat(SaslLimits.MAX_USER_BYTES);
        assertThat(logIn(SCRAM, "n,a=" + longest + ",n=" + longest + ",r=nonce").errorCode())
                .isZero();
    }

    @Test
    @Limit(kind = INPUT, of = "SCRAM message", value = SaslLimits.MAX_SCRAM_BYTES, unit = "bytes", error = FAILED)
    void aLargeScramMessageIsRejected() throws IOException {
        assertFailed(logIn(SCRAM, "n,,n=admin,r=" + "x".repeat(30_000)), "limit of " + SaslLimits.MAX_SCRAM_BYTES);
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Extensions in a SCRAM or OAUTHBEARER message",
            value = SaslLimits.MAX_EXTENSIONS,
            unit = "extensions",
            error = FAILED)
    void manyExtensionsAreRejected() throws Exception {
        String problem = "which exceeds the limit of " + SaslLimits.MAX_EXTENSIONS;
        String start = "n,,\1auth=Bearer " + signer.make("braid", 10) + "\1";
        assertFailed(logIn(SCRAM, "n,,n=admin,r=nonce" + ",x=y".repeat(1000)), "extensions is 1000, " + problem);
        assertFailed(logIn(OAUTH, start + "x=y\1".repeat(10_000) + "\1"), "extensions is 10000, " + problem);

        String most = ("x=" + "y".repeat(900) + "\1").repeat(SaslLimits.MAX_EXTENSIONS);
        assertThat(logIn(OAUTH, start + most + "\1").errorCode()).isZero();
    }

    @Test
    @Limit(
            kind = INPUT,
            of = "Nesting of JSON in an OAUTHBEARER token",
            value = SaslLimits.MAX_TOKEN_DEPTH,
            unit = "levels",
            error = FAILED)
    void aDeeplyNestedTokenIsRejected() throws IOException {
        String deep = base64("{\"client_id\":" + "[".repeat(20_000) + "]".repeat(20_000) + "}");
        String flat = base64("{\"alg\":\"RS256\"}");
        String problem = "is 20001, which exceeds the limit of " + SaslLimits.MAX_TOKEN_DEPTH;
        assertFailed(logIn(OAUTH, bearer(flat + "." + deep + ".AAAA")), problem);
        assertFailed(logIn(OAUTH, bearer(deep + "." + flat + ".AAAA")), problem);
    }

    @Test
    @Limit(
            kind = STATE,
            of = "Iterations of a SCRAM credential",
            value = SaslLimits.MAX_ITERATIONS,
            unit = "iterations",
            error = "`UNACCEPTABLE_CREDENTIAL`")
    void tooManyIterationsAreRejected() throws IOException {
        assertUnacceptable(user("a").setIterations(Integer.MAX_VALUE), "limit of " + SaslLimits.MAX_ITERATIONS);
    }

    @Test
    @Limit(
            kind = STATE,
            of = "Salt of a SCRAM credential",
            value = SaslLimits.MAX_SALT_BYTES,
            unit = "bytes",
            error = "`UNACCEPTABLE_CREDENTIAL`")
    void aLongSaltIsRejected() throws IOException {
        assertUnacceptable(user("a").setSalt(new byte[20_000]), "limit of " + SaslLimits.MAX_SALT_BYTES);
    }

    @Test
    @Limit(
            kind = SHARED,
            of = "Failed authentications of one user from one address whose response is being delayed",
            value = FailedLogins.MAX_DELAYED_FAILURES,
            unit = "logins",
            error = "The connection is closed; HTTP 429")
    void parallelGuessesAreLimited() throws Exception {
        // Malformed final messages of SCRAM fail without the cost of hashing.
        CompletableFuture<Void> closed = new CompletableFuture<>();
        List<RawConnection> clients = new ArrayList<>();
        try {
            while (!closed.isDone()) {
                assertThat(clients).hasSizeLessThan(1000);
                RawConnection client = new RawConnection(node.port());
                clients.add(client);
                send(client, SCRAM, "n,,n=victim,r=nonce");
                assertThat(receive(client).errorCode()).isZero();
                client.send(ApiKeys.SASL_AUTHENTICATE, 1, message("wrong"));
                completeOnClose(client, closed);
            }
            assertThat(clients).hasSizeGreaterThan(FailedLogins.MAX_DELAYED_FAILURES);
        } finally {
            closeAll(clients);
        }
    }

    @Test
    @Limit(
            kind = SHARED,
            of = "Queued SASL messages and HTTP passwords from one address (twice as much per node)",
            value = LoginQueue.MAX_ADDRESS_BYTES,
            unit = "bytes",
            error = "The connection is closed; HTTP 503")
    void loginsThatWaitForKeysAreLimitedAndDoNotBlockPasswords() throws Exception {
        String large =
                "n,,\1auth=Bearer " + stranger.make("braid", 10) + "\1x=" + "y".repeat(RECEIVE_SIZE - 10_000) + "\1\1";
        CompletableFuture<Void> closed = new CompletableFuture<>();
        List<RawConnection> clients = new ArrayList<>();
        List<Thread> readers = new ArrayList<>();
        keys.pause();
        try {
            for (int i = 0; i < LoginQueue.MAX_ADDRESS_BYTES / RECEIVE_SIZE + 2; i++) {
                RawConnection client = new RawConnection(node.port());
                clients.add(client);
                send(client, OAUTH, large);
                readers.add(completeOnClose(client, closed));
            }
            closed.get(60, TimeUnit.SECONDS);
            assertThat(logIn("PLAIN", ADMIN).errorCode()).isZero();
        } finally {
            keys.resume();
            for (Thread reader : readers) {
                reader.join(); // the next test needs an empty queue
            }
            closeAll(clients);
        }
    }

    @Test
    @Limit(
            kind = SHARED,
            of = "Minimum interval between JWKS requests caused by tokens with unknown keys",
            value = RemoteSigningKeys.MIN_REFRESH_INTERVAL_MS,
            unit = "ms",
            error = "Authentication waits for the next JWKS request")
    void tokensWithUnknownKeysDoNotFloodTheKeyServer() throws Exception {
        long startNs = System.nanoTime();
        int before = keys.requests();
        List<RawConnection> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                RawConnection client = new RawConnection(node.port());
                clients.add(client);
                send(client, OAUTH, bearer(stranger.make("user" + i, "braid", 10)));
            }
            for (RawConnection client : clients) {
                assertFailed(receive(client), "invalid credentials");
            }
        } finally {
            closeAll(clients);
        }
        long intervals =
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) / RemoteSigningKeys.MIN_REFRESH_INTERVAL_MS;
        assertThat(keys.requests() - before).isBetween(1, (int) intervals + 2);
    }

    @Test
    void aSecondMessageCannotAuthenticateWithoutAHandshake() throws IOException {
        try (RawConnection client = new RawConnection(node.port())) {
            send(client, "PLAIN", ADMIN);
            assertThat(receive(client).errorCode()).isZero();
            client.send(ApiKeys.SASL_AUTHENTICATE, 1, message(ADMIN));
            assertFailed(receive(client), "invalid credentials");
        }
    }

    private static Thread completeOnClose(RawConnection client, CompletableFuture<Void> closed) {
        Thread reader = new Thread(() -> {
            try {
                receive(client);
            } catch (IOException e) {
                closed.complete(null);
            }
        });
        reader.setDaemon(true);
        reader.start();
        return reader;
    }

    private static void closeAll(List<RawConnection> clients) throws IOException {
        for (RawConnection client : clients) {
            client.close();
        }
    }

    private static void assertFailed(SaslAuthenticateResponseData response, String problem) {
        assertThat(response.errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
        assertThat(response.errorMessage()).contains(problem);
    }

    private static ScramCredentialUpsertion user(String name) {
        return new ScramCredentialUpsertion()
                .setName(name)
                .setMechanism((byte) 1)
                .setIterations(4096)
                .setSalt(new byte[16])
                .setSaltedPassword(new byte[32]);
    }

    private static void assertUnacceptable(ScramCredentialUpsertion user, String problem) throws IOException {
        try (RawConnection client = loggedIn()) {
            AlterUserScramCredentialsResponseData response = client.call(
                    ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                    0,
                    new AlterUserScramCredentialsRequestData().setUpsertions(List.of(user)));
            AlterUserScramCredentialsResult result = response.results().get(0);
            assertThat(result.errorCode()).isEqualTo(Errors.UNACCEPTABLE_CREDENTIAL.code());
            assertThat(result.errorMessage()).contains(problem);
        }
    }

    private static RawConnection loggedIn() throws IOException {
        RawConnection client = new RawConnection(node.port());
        send(client, "PLAIN", ADMIN);
        assertThat(receive(client).errorCode()).isZero();
        return client;
    }

    private static SaslAuthenticateResponseData logIn(String mechanism, String message) throws IOException {
        try (RawConnection client = new RawConnection(node.port())) {
            send(client, mechanism, message);
            return receive(client);
        }
    }

    private static void send(RawConnection client, String mechanism, String message) throws IOException {
        client.call(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism(mechanism));
        client.send(ApiKeys.SASL_AUTHENTICATE, 1, message(message));
    }

    private static SaslAuthenticateResponseData receive(RawConnection client) throws IOException {
        return client.receive(ApiKeys.SASL_AUTHENTICATE, 1);
    }

    private static SaslAuthenticateRequestData message(String text) {
        return new SaslAuthenticateRequestData().setAuthBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String bearer(String token) {
        return "n,,\1auth=Bearer " + token + "\1\1";
    }

    private static String base64(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
