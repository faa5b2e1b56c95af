package io.braid.broker.archive.store;

import static io.braid.broker.archive.store.StoreContract.SMALL;
import static io.braid.broker.archive.store.StoreContract.failure;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.value.StoreUrl;
import io.braid.broker.tls.CertificateAuthority;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests proxies, CAs and addressing. The loopback proxy responds in place of the store, and forwards nothing. */
@Timeout(90)
class S3ConnectionsTest {
    private static final String CREDENTIALS = Base64.getEncoder().encodeToString("user:p@ss".getBytes(UTF_8));

    private final List<String> proxied = new CopyOnWriteArrayList<>();
    private final List<String> served = new CopyOnWriteArrayList<>();
    private final Properties jvmProperties = (Properties) System.getProperties().clone();
    private SSLContext tls;
    private ServerSocket server;
    private ServerSocket proxy;
    private String caFile;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        System.getProperties().keySet().removeIf(name -> name.toString().matches("https?\\.(proxy|nonProxy).*"));
        Instant from = Instant.now().minusSeconds(60);
        CertificateAuthority ca = CertificateAuthority.create("ca", from, Duration.ofDays(1));
        caFile = Files.writeString(
                        directory.resolve("ca.pem"),
                        "# A comment\n" + ca.identity().certificatePem())
                .toString();
        var identity = ca.issue("s3", List.of("127.0.0.1"), from, Duration.ofDays(1));
        KeyStore keys = KeyStore.getInstance("JKS");
        keys.load(null, null);
        keys.setKeyEntry("s3", identity.key(), new char[0], new Certificate[] {identity.certificate()});
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, new char[0]);
        tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        server = listen(this::serveTls);
        proxy = listen(this::serveProxy);
    }

    @AfterEach
    void stop() throws IOException {
        System.setProperties(jvmProperties);
        server.close();
        proxy.close();
    }

    @Test
    void httpsProxyTunnelsToAServerWithAPrivateCa() throws Exception {
        upload("https://127.0.0.1", Map.of(), Map.of("HTTPS_PROXY", proxyUrl("p%40ss"), "AWS_CA_BUNDLE", caFile));

        assertThat(proxied)
                .isNotEmpty()
                .allMatch(head -> head.startsWith("CONNECT 127.0.0.1:" + server.getLocalPort()));
        assertThat(served).isNotEmpty().noneMatch(head -> head.contains(CREDENTIALS));
    }

    @Test
    void excludedHostIsReachedDirectly() throws Exception {
        upload(
                "https://127.0.0.1",
                Map.of("remote.storage.s3.ca.file", caFile),
                Map.of("HTTPS_PROXY", proxyUrl("p%40ss"), "NO_PROXY", "127.0.0.0/8", "AWS_CA_BUNDLE", "overridden"));

        assertThat(proxied).isEmpty();
    }

    @Test
    void wrongProxyPasswordIsReportedButNotPrinted() {
        assertThat(rejection("https://127.0.0.1", Map.of("HTTPS_PROXY", proxyUrl("sesame"))))
                .contains("proxy", "407")
                .doesNotContain("sesame");
    }

    @Test
    void unknownCaAndWrongHostNameAreRejected() {
        assertThat(rejection("https://127.0.0.1", Map.of())).contains("cannot verify", "AWS_CA_BUNDLE");
        assertThat(rejection("https://localhost", Map.of("HTTPS_PROXY", proxyUrl("p%40ss"), "AWS_CA_BUNDLE", caFile)))
                .contains("cannot verify");
        assertThat(served).isEmpty();
    }

    @Test
    void bundleWithoutCertificatesIsRejected() throws IOException {
        Files.writeString(Path.of(caFile), "");

        assertThat(rejection("https://127.0.0.1", Map.of("AWS_CA_BUNDLE", caFile)))
                .contains(caFile, "check AWS_CA_BUNDLE");
    }

    @ParameterizedTest
    @CsvSource({"auto, localhost, /bucket/a", "virtual, bucket.localhost, /a"})
    void addressingPlacesTheBucket(String style, String host, String path) throws Exception {
        upload(
                "http://localhost",
                Map.of("remote.storage.s3.addressing", style, "remote.storage.s3.proxy", proxyUrl("p%40ss")),
                Map.of());

        assertThat(served).anyMatch(head -> head.startsWith("PUT http://" + host + ":" + server.getLocalPort() + path));
    }

    private String proxyUrl(String password) {
        return "http://user:" + password + "@127.0.0.1:" + proxy.getLocalPort();
    }

    private String rejection(String host, Map<String, String> environment) {
        return failure(Kind.MISCONFIGURED, () -> upload(host, Map.of(), environment));
    }

    private void upload(String host, Map<String, String> overrides, Map<String, String> environment) throws Exception {
        var settings = StoreContract.s3Settings(host + ":" + server.getLocalPort(), "s3://bucket", overrides);
        try (ObjectStore store = new S3Store(new StoreUrl.Bucket("bucket", ""), settings.s3(), 60_000, environment)) {
            store.put("a", SMALL);
        }
    }

    private interface Handler {
        void serve(Socket socket) throws IOException;
    }

    private static ServerSocket listen(Handler handler) throws IOException {
        ServerSocket listener = new ServerSocket(0, 8, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
        Runnable loop = () -> {
            while (!listener.isClosed()) {
                try (Socket socket = listener.accept()) {
                    handler.serve(socket);
                } catch (IOException e) {
                    // The client rejected the certificate, or the test has ended.
                }
            }
        };
        new Thread(loop, "s3-test-listener").start();
        return listener;
    }

    private void serveProxy(Socket socket) throws IOException {
        String head = readHead(socket);
        proxied.add(head);
        if (!head.contains(CREDENTIALS)) {
            send(
                    socket,
                    "407 Denied",
                    "Proxy-Authenticate: Basic realm=\"test\"",
                    "Content-Length: 0",
                    "Connection: close");
        } else if (head.startsWith("CONNECT")) {
            send(socket, "200 OK");
            serveTls(socket);
        } else {
            respond(socket, head);
        }
    }

    private void serveTls(Socket socket) throws IOException {
        try (Socket secure = tls.getSocketFactory().createSocket(socket, null, true)) {
            respond(secure, readHead(secure));
        }
    }

    private void respond(Socket socket, String head) throws IOException {
        served.add(head);
        if (head.contains("100-continue")) {
            send(socket, "100 Continue");
        }
        socket.getInputStream().skipNBytes(head.startsWith("PUT") ? SMALL.size() : 0);
        send(socket, "200 OK", "ETag: x", "Content-Length: 0", "Connection: close");
    }

    private static String readHead(Socket socket) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                throw new EOFException();
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private static void send(Socket socket, String... lines) throws IOException {
        socket.getOutputStream().write(("HTTP/1.1 " + String.join("\r\n", lines) + "\r\n\r\n").getBytes(UTF_8));
    }
}
