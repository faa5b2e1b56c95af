package io.braid.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.broker.tls.TestStores;
import io.braid.cli.CommandLineRun;
import io.braid.cli.console.ExitCode;
import io.braid.client.network.ClientSecurity;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.AuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client whose security protocol does not match the listener gets an immediate, specific error. */
@Timeout(180)
class WrongProtocolTest {
    private static final List<String> PROTOCOLS = List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");
    private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    @TempDir
    static Path directory;

    private static TestNode node;
    private static TestStores stores;

    @BeforeAll
    static void start() throws Exception {
        stores = new TestStores(Files.createDirectory(directory.resolve("stores")));
        List<String> listeners =
                PROTOCOLS.stream().map(name -> name + "://127.0.0.1:0").toList();
        node = TestNode.start(
                directory.resolve("data"),
                "listeners",
                String.join(",", listeners),
                "sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                LOGIN + " user_u=\"p\";",
                "listener.name.sasl_ssl.plain.sasl.jaas.config",
                LOGIN + " user_u=\"p\";",
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                stores.pem("node").toString());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "PLAINTEXT | SSL | uses TLS, but this client does not: security.protocol must be SSL or SASL_SSL",
                "PLAINTEXT | SASL_PLAINTEXT | requires SASL authentication with one of [PLAIN]: security.protocol must be SASL_PLAINTEXT",
                "PLAINTEXT | SASL_SSL | uses TLS, but this client does not: security.protocol must be SSL or SASL_SSL",
                "SSL | PLAINTEXT | does not use TLS, but this client does: security.protocol must be PLAINTEXT",
                "SSL | SASL_PLAINTEXT | does not use TLS, but this client does: security.protocol must be SASL_PLAINTEXT",
                "SSL | SASL_SSL | requires SASL authentication with one of [PLAIN]: security.protocol must be SASL_SSL",
                "SASL_PLAINTEXT | PLAINTEXT | does not use SASL, but this client does: security.protocol must be PLAINTEXT",
                "SASL_PLAINTEXT | SSL | uses TLS, but this client does not: security.protocol must be SASL_SSL",
                "SASL_PLAINTEXT | SASL_SSL | uses TLS, but this client does not: security.protocol must be SASL_SSL",
                "SASL_SSL | PLAINTEXT | does not use TLS, but this client does: security.protocol must be PLAINTEXT",
                "SASL_SSL | SASL_PLAINTEXT | does not use TLS, but this client does: security.protocol must be SASL_PLAINTEXT",
            })
    void errorNamesTheMismatch(String client, String listener, String description) throws Exception {
        String at = node.bootstrap(PROTOCOLS.indexOf(listener));
        Map<String, String> settings = settings(client);

        CommandLineRun run = run(settings, "topics", "list", "--bootstrap", at);
        assertThat(run.err()).contains(at + " " + description);
        assertThat(run.code()).isEqualTo(ExitCode.FAILED);
        assertThat(run(settings, "brokers", "list", "--timeout", "20", "--bootstrap", at)
                        .err())
                .contains(at + " " + description);

        try (ClientSecurity security = ClientSecurity.of(settings);
                Producer<String, String> producer = Producer.builder(at, Serializer.string(), Serializer.string())
                        .client(security::applyTo)
                        .build()) {
            Throwable failure = producer.send(new ProducerRecord<>("t", "k", "v"))
                    .handle((metadata, cause) -> cause)
                    .join();
            assertThat(failure).isInstanceOf(AuthenticationException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"SCRAM-SHA-256", "NTLM"})
    void errorForUnsupportedMechanismListsEnabledMechanisms(String mechanism) throws Exception {
        Map<String, String> settings = settings("SASL_PLAINTEXT");
        settings.put("sasl.mechanism", mechanism);
        String at = node.bootstrap(PROTOCOLS.indexOf("SASL_PLAINTEXT"));
        assertThat(run(settings, "topics", "list", "--bootstrap", at).err())
                .isEqualTo("braid: " + at + " does not support SASL mechanism " + mechanism + "; use one of [PLAIN]\n");
    }

    @ParameterizedTest
    @CsvSource({"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"})
    void matchingProtocolSucceeds(String protocol) throws Exception {
        String at = node.bootstrap(PROTOCOLS.indexOf(protocol));
        assertThat(run(settings(protocol), "topics", "list", "--bootstrap", at).err())
                .isEmpty();
        assertThat(run(settings(protocol), "brokers", "list", "--bootstrap", at).err())
                .isEmpty();
    }

    private static CommandLineRun run(Map<String, String> settings, String... arguments) throws Exception {
        Path file = directory.resolve("client.properties");
        List<String> lines = new ArrayList<>();
        settings.forEach((key, value) -> lines.add(key + "=" + value));
        Files.write(file, lines);
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--command-config", file.toString()));
        return CommandLineRun.of(all.toArray(String[]::new));
    }

    private static Map<String, String> settings(String protocol) throws Exception {
        Map<String, String> settings = new HashMap<>(Map.of("security.protocol", protocol));
        if (protocol.endsWith("SSL")) {
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.location", stores.authority().toString());
        }
        if (protocol.startsWith("SASL")) {
            settings.put("sasl.mechanism", "PLAIN");
            settings.put("sasl.jaas.config", LOGIN + " username=\"u\" password=\"p\";");
        }
        return settings;
    }
}
