package io.braid.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.braid.broker.authentication.TestTokens;
import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.cli.console.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands that authenticate with a token from a file or from a token endpoint. */
@Timeout(180)
class TokenLoginTest {
    private static final String LOGIN = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required";

    @TempDir
    static Path directory;

    private static TestNode node;
    private static TestTokens signer;

    @BeforeAll
    static void start() throws Exception {
        signer = new TestTokens();
        List<String> settings = new ArrayList<>(List.of(
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "OAUTHBEARER",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:robot"));
        settings.addAll(signer.settings(directory.resolve("keys.json")));
        node = TestNode.start(directory.resolve("data"), settings.toArray(String[]::new));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void tokenIsReadFromFile() throws Exception {
        Path token = Files.writeString(directory.resolve("token"), signer.make("braid", 10));
        assertEveryClientWorks("from-file", LOGIN + ";", token.toUri().toString());
    }

    @Test
    void tokenIsFetchedFromEndpointWithClientCredentials() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/token", TokenLoginTest::giveToken);
        server.start();
        try {
            assertEveryClientWorks(
                    "from-server",
                    LOGIN + " clientId=\"robot\" clientSecret=\"oil\";",
                    "http://127.0.0.1:" + server.getAddress().getPort() + "/token");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void tokenForAnotherAudienceIsRejected() throws Exception {
        Path token = Files.writeString(directory.resolve("other"), signer.make("another", 10));
        CommandLineRun run = run(LOGIN + ";", token.toUri().toString(), "topics", "list");
        assertThat(run.code()).isEqualTo(ExitCode.FAILED);
        assertThat(run.err()).containsIgnoringCase("authentication failed");
    }

    /** Covers Kafka's admin client, Braid's producer and consumer, and the operator client. */
    private static void assertEveryClientWorks(String topic, String jaas, String url) throws Exception {
        assertThat(run(jaas, url, "topics", "create", topic).err()).isEmpty();
        assertThat(run(jaas, url, "topics", "list").out()).contains(topic);
        assertThat(run(jaas, url, "consume", topic, "--from-beginning", "--exit-at-end")
                        .err())
                .isEmpty();
        assertThat(run(jaas, url, "brokers", "list").err()).isEmpty();
    }

    private static CommandLineRun run(String jaas, String url, String... arguments) throws Exception {
        List<String> lines = new ArrayList<>();
        Map.of(
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "OAUTHBEARER",
                        "sasl.login.callback.handler.class",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
                        "sasl.oauthbearer.token.endpoint.url",
                        url,
                        "sasl.jaas.config",
                        jaas)
                .forEach((key, value) -> lines.add(key + "=" + value));
        Path file = Files.write(directory.resolve("client.properties"), lines);
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--bootstrap", node.bootstrap(), "--command-config", file.toString()));
        return CommandLineRun.of(all.toArray(String[]::new));
    }

    private static void giveToken(HttpExchange request) throws IOException {
        String robot = Base64.getEncoder().encodeToString("robot:oil".getBytes(StandardCharsets.UTF_8));
        boolean known = ("Basic " + robot).equals(request.getRequestHeaders().getFirst("Authorization"));
        byte[] response = ("{\"access_token\":\"" + token() + "\"}").getBytes(StandardCharsets.UTF_8);
        request.sendResponseHeaders(known ? 200 : 401, known ? response.length : -1);
        if (known) {
            request.getResponseBody().write(response);
        }
        request.close();
    }

    private static String token() {
        try {
            return signer.make("braid", 10);
        } catch (GeneralSecurityException e) {
            throw new UncheckedIOException(new IOException(e));
        }
    }
}
