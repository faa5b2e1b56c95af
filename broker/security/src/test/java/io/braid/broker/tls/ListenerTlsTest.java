package io.braid.broker.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeConfigSources;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.tls.CertificateAuthority.Identity;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class ListenerTlsTest {
    private static final String LOCATION = "ssl.keystore.location";
    private static final String TYPE = "ssl.keystore.type";
    private static final String PASSWORD = "ssl.keystore.password";

    @TempDir
    Path directory;

    private TestStores stores;

    @BeforeEach
    void makeAuthority() throws Exception {
        stores = new TestStores(directory);
    }

    @ParameterizedTest
    @CsvSource({"PKCS12", "JKS"})
    void acceptsJvmKeyStores(String type) throws Exception {
        Path store = stores.store("node", type);

        assertThat(problem(LOCATION, store, TYPE, type, PASSWORD, TestStores.PASSWORD))
                .isEmpty();
    }

    @Test
    void acceptsPemFromAFileAndInline() throws Exception {
        Identity identity = stores.identity("node");
        Path file = TestStores.pem(directory.resolve("node.pem"), identity);

        assertThat(problem(LOCATION, file, TYPE, "PEM")).isEmpty();
        assertThat(problem(
                        "ssl.keystore.key",
                        oneLine(identity.keyPem()),
                        "ssl.keystore.certificate.chain",
                        oneLine(identity.certificatePem()),
                        TYPE,
                        "PEM"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "\\n"})
    void chainOnOneLineKeepsAllItsCertificates(String separator) throws Exception {
        Identity identity = stores.identity("node");
        String chain = (identity.certificatePem() + Files.readString(stores.authority())).replace("\n", separator);
        NodeConfig config = new NodeConfigSources()
                .environment(Map.of(
                        "KAFKA_LISTENERS",
                        "SSL://127.0.0.1:0",
                        "KAFKA_SSL_KEYSTORE_TYPE",
                        "PEM",
                        "KAFKA_SSL_KEYSTORE_KEY",
                        identity.keyPem().replace("\n", separator),
                        "KAFKA_SSL_KEYSTORE_CERTIFICATE_CHAIN",
                        chain))
                .parse();

        KeyStore keys = StoredKeys.keys(
                ListenerConfig.of(config.values(), config.listeners().clients().get(0)));

        assertThat(keys.getCertificateChain(keys.aliases().nextElement())).hasSize(2);
    }

    /**
     * The keys come from {@code openssl genrsa -traditional}, {@code openssl req}, {@code openssl ecparam -genkey} and
     * {@code openssl pkcs8 -topk8}.
     */
    @ParameterizedTest
    @ValueSource(strings = {"rsa-pkcs1", "ec-sec1", "rsa-encrypted", "rsa-encrypted-old", "ec-encrypted-des3"})
    void acceptsPrivateKeysFromCommonTools(String name) throws Exception {
        Path file = directory.resolve(name + ".pem");
        try (InputStream created = getClass().getResourceAsStream(name + ".pem")) {
            Files.copy(created, file);
        }
        assertThat(problem(LOCATION, file, TYPE, "PEM", "ssl.key.password", "right"))
                .isEmpty();
        if (name.contains("encrypted")) {
            assertThat(problem(LOCATION, file, TYPE, "PEM"))
                    .isEqualTo("ssl.key.password=: is required, because the private key is encrypted");
            assertThat(problem(LOCATION, file, TYPE, "PEM", "ssl.key.password", "wrong"))
                    .isEqualTo("ssl.key.password=(hidden): does not decrypt the private key");
        }
    }

    @Test
    void perListenerKeyTakesPrecedence() throws Exception {
        assertThat(problem(LOCATION, "/nowhere", TYPE, "PEM", "listener.name.tls." + LOCATION, stores.pem("node")))
                .isEmpty();
    }

    @Test
    void invalidSettingIsReportedInOneLineWithKeyValueAndCause() throws Exception {
        Path good = stores.pem("good");
        Path store = stores.store("store", "PKCS12");
        Path ownPassword = stores.store("own", "JKS", "another");
        Path expired = TestStores.pem(
                directory.resolve("expired.pem"),
                stores.identity("old", Instant.now().minus(Duration.ofDays(20))));
        Path early = TestStores.pem(
                directory.resolve("early.pem"),
                stores.identity("new", Instant.now().plus(Duration.ofDays(2))));
        Path mixed = Files.writeString(
                directory.resolve("mixed.pem"),
                stores.identity("a").keyPem() + stores.identity("b").certificatePem());
        Path text = Files.writeString(directory.resolve("text.pem"), "no key here\n");
        Path empty = Files.createFile(directory.resolve("empty.pem"));

        assertThat(problem()).isEqualTo(LOCATION + "=: is required, because TLS://127.0.0.1:0 uses TLS");
        assertThat(problem(LOCATION, "/no/such.pem", TYPE, "PEM")).isEqualTo(LOCATION + "=/no/such.pem: no such file");
        assertThat(problem(LOCATION, empty, TYPE, "PEM")).isEqualTo(LOCATION + "=" + empty + ": the file is empty");
        assertThat(problem(LOCATION, text, TYPE, "PEM")).isEqualTo(LOCATION + "=" + text + ": contains no private key");
        assertThat(problem(LOCATION, good, PASSWORD, "x"))
                .isEqualTo(TYPE + "=JKS: does not match " + good + ", which is PEM");
        assertThat(problem(LOCATION, store, TYPE, "PEM"))
                .isEqualTo(TYPE + "=PEM: does not match " + store + ", which is PKCS12");
        assertThat(problem(LOCATION, good, TYPE, "PEM", "ssl.truststore.location", good))
                .isEqualTo("ssl.truststore.type=JKS: does not match " + good + ", which is PEM");
        assertThat(problem(LOCATION, store, TYPE, "PKCS12")).isEqualTo(PASSWORD + "=: is required to open " + store);
        assertThat(problem(LOCATION, store, TYPE, "PKCS12", PASSWORD, "wrong"))
                .isEqualTo(PASSWORD + "=(hidden): does not open " + store);
        assertThat(problem(LOCATION, ownPassword, TYPE, "JKS", PASSWORD, TestStores.PASSWORD))
                .isEqualTo("ssl.key.password=: does not decrypt the private key");
        assertThat(problem(LOCATION, expired, TYPE, "PEM"))
                .startsWith(LOCATION + "=" + expired + ": the certificate of CN=old expired on ");
        assertThat(problem(LOCATION, early, TYPE, "PEM"))
                .startsWith(LOCATION + "=" + early + ": the certificate of CN=new is not valid before ");
        assertThat(problem(LOCATION, mixed, TYPE, "PEM"))
                .isEqualTo(LOCATION + "=" + mixed + ": the private key does not match the first certificate");
        assertThat(problem(LOCATION, good, TYPE, "PEM", "ssl.truststore.location", "/no.jks"))
                .isEqualTo("ssl.truststore.location=/no.jks: no such file");
        assertThat(problem(LOCATION, good, TYPE, "PEM", "ssl.cipher.suites", "TLS_NONE_AT_ALL"))
                .startsWith("ssl.cipher.suites=TLS_NONE_AT_ALL: cannot be used: ");
        assertThat(problem(LOCATION, good, TYPE, "PEM", "ssl.provider", "Nobody"))
                .startsWith("ssl.provider=Nobody: must be BoringSSL or a provider of this JVM: [");
        if (!System.getProperty("user.name").equals("root")) { // Root can read any file.
            Files.setPosixFilePermissions(good, PosixFilePermissions.fromString("---------"));
            assertThat(problem(LOCATION, good, TYPE, "PEM")).isEqualTo(LOCATION + "=" + good + ": permission denied");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "TLS://h:1,OTHER://h:2 | TLS:SSL | listener.security.protocol.map=TLS:SSL: defines no security protocol for OTHER://h:2",
                "SASL_PLAINTEXT://h:1,OTHER://h:2 | X:PLAINTEXT | listener.security.protocol.map=X:PLAINTEXT: defines no security protocol for OTHER://h:2",
                "TLS://h:1 | TLS:TLS | listener.security.protocol.map=TLS:TLS: must be a list of NAME:PROTOCOL",
            })
    void listenerWithoutAProtocolIsRejected(String listeners, String protocols, String problem) {
        assertThatThrownBy(() ->
                        NodeConfig.parse(Map.of("listeners", listeners, "listener.security.protocol.map", protocols)))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith(problem);
    }

    @Test
    void unknownMechanismIsRejected() {
        assertThatThrownBy(() -> NodeConfig.parse(
                        Map.of("listeners", "SASL_SSL://h:1", "sasl.enabled.mechanisms", "PLAIN,NTLM")))
                .isInstanceOf(ConfigException.class)
                .hasMessage("sasl.enabled.mechanisms=PLAIN,NTLM: must be a list of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512,"
                        + " OAUTHBEARER, GSSAPI");
    }

    /** Returns the problem of the listener TLS with these settings, or an empty string if they are valid. */
    private static String problem(Object... settings) throws ConfigException {
        Map<String, String> texts =
                new HashMap<>(Map.of("listeners", "TLS://127.0.0.1:0", "listener.security.protocol.map", "TLS:SSL"));
        for (int i = 0; i < settings.length; i += 2) {
            texts.put(settings[i].toString(), settings[i + 1].toString());
        }
        NodeConfig config = NodeConfig.parse(texts);
        ListenerConfig listener =
                ListenerConfig.of(config.values(), config.listeners().clients().get(0));
        try (CertificateFiles files = new CertificateFiles(NodeRuntime.SYSTEM, CertificateFiles.INTERVAL)) {
            assertThat(ListenerTls.contexts(listener, files).get().isServer()).isTrue();
            return "";
        } catch (IOException e) {
            assertThat(Stream.of(e.getMessage().split("\n", -1))).hasSize(1);
            return e.getMessage();
        }
    }

    private static String oneLine(String pem) {
        return pem.replace('\n', ' ');
    }
}
