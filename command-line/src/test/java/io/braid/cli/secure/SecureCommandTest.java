package io.braid.cli.secure;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.tls.CertificateAuthority;
import io.braid.broker.tls.CertificateAuthority.Identity;
import io.braid.cli.CommandLineRun;
import io.braid.cli.console.ExitCode;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class SecureCommandTest {
    private static final Map<String, String> FREE_PORTS = Map.of(
            "listeners", "SASL_SSL://127.0.0.1:0",
            "controller.listener", "127.0.0.1:0",
            "raft.listener", "127.0.0.1:0",
            "inter.broker.listener", "127.0.0.1:0",
            "admin.listener", "127.0.0.1:0");

    @TempDir
    Path directory;

    private Path made() {
        return directory.resolve("secure");
    }

    private CommandLineRun secure(String... hosts) {
        return CommandLineRun.of(Stream.concat(Stream.of("secure", "--directory", made().toString()), Stream.of(hosts))
                .toArray(String[]::new));
    }

    @Test
    void commandsWorkOnlyWithAdministratorFile() throws Exception {
        CommandLineRun secured = secure();
        assertThat(secured.code()).isZero();
        assertThat(secured.out())
                .contains(
                        "braid start --config",
                        "--command-config " + made().resolve("client.properties"),
                        "https://localhost:9644");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(made().resolve("client.properties"))))
                .isEqualTo("rw-------");

        try (TestNode node = TestNode.start(directory.resolve("data"), settings("localhost"))) {
            assertThat(run(node, "topics", "create", "t").err()).isEmpty();
            assertThat(run(node, "topics", "list").out()).isEqualTo("t\n");
            assertThat(run(node, "consume", "t", "--from-beginning", "--exit-at-end")
                            .err())
                    .isEmpty();
            assertThat(run(node, "groups", "list").code()).isZero();
            assertThat(run(node, "brokers", "list").err()).isEmpty();
            assertThat(CommandLineRun.of("brokers", "list", "--timeout", "3", "--bootstrap", node.bootstrap())
                            .code())
                    .isEqualTo(ExitCode.FAILED);

            checkQuorumCommand(node);

            SecuredConsole web = new SecuredConsole(node, made());
            assertThat(web.asAdministrator("/v1/topics/t")).isEqualTo(200);
            assertThat(web.asStranger("/v1/topics/t")).isEqualTo(401);
            assertThat(web.withoutTls("/healthz")).isEqualTo(200);

            String password = Files.readString(made().resolve("metrics.password"));
            assertThat(web.withoutTls("/metrics")).isEqualTo(401);
            assertThat(web.asStranger("/metrics")).isEqualTo(401);
            assertThat(web.as("metrics", password + "x", "/metrics")).isEqualTo(401);
            assertThat(web.as("metrics", password, "/metrics")).isEqualTo(200);
            assertThat(web.asAdministrator("/metrics")).isEqualTo(200);
            Path file = made().resolve("tenant.properties");
            assertThat(run(node, "users", "set", "tenant", "--generate", file.toString())
                            .code())
                    .isZero();
            String tenant = Files.readString(file).replaceAll("(?s).*password=\"(.*?)\".*", "$1");
            assertThat(web.as("tenant", tenant, "/v1/topics")).isEqualTo(200);
            assertThat(web.as("tenant", tenant, "/metrics")).isEqualTo(401);
            assertThat(web.as("metrics", password, "/v1/topics")).isEqualTo(401);
        }
    }

    /** Controllers accept only the certificates of nodes. */
    private void checkQuorumCommand(TestNode node) {
        Path own = made().resolve("localhost");
        String status = "quorum status --timeout 1 --controller localhost:" + node.controllerPort();
        String keys = " --tls-key %s --tls-certificate %s --tls-authority "
                .formatted(own.resolve("node.key"), own.resolve("node.pem"));
        assertThat(CommandLineRun.of((status + keys + own.resolve("cluster-authority.pem")).split(" "))
                        .out())
                .contains("leader=1");
        for (String wrong : List.of(
                status,
                status + " --command-config " + made().resolve("client.properties"),
                status.replace("status", "remove 2") + keys + made().resolve("authority.pem"))) {
            assertThat(CommandLineRun.of(wrong.split(" ")).err())
                    .as(wrong)
                    .contains("as --tls-key, --tls-certificate and --tls-authority");
        }
    }

    @Test
    void secondRunRenewsCertificatesWithSameCaAndKeepsOtherFiles() throws Exception {
        secure("a.example");
        Path node = made().resolve("a.example");
        List<Path> kept = List.of(
                node.resolve("metrics.password"),
                node.resolve("mirror.key"),
                made().resolve("authority.pem"),
                made().resolve("client.properties"),
                node.resolve("node.properties"));
        List<String> before = new ArrayList<>();
        for (Path file : kept) {
            before.add(Files.readString(file));
        }
        String certificate = Files.readString(node.resolve("clients.pem"));

        assertThat(secure("a.example", "b.example").code()).isZero();

        List<String> after = new ArrayList<>();
        for (Path file : kept) {
            after.add(Files.readString(file));
        }
        assertThat(after).isEqualTo(before);
        assertThat(Files.readString(node.resolve("clients.pem"))).isNotEqualTo(certificate);
        assertThat(made().resolve("b.example").resolve("clients.pem")).exists();
    }

    @Test
    void runWithoutArgumentsRenewsEveryNodeWithItsNamesAndExtendsAnExpiringCa() throws Exception {
        secure("a.example", "10.0.0.2", "--name", "kafka.example");
        Identity ca = identity(made(), "authority");
        Identity expiring = CertificateAuthority.of(ca)
                .renewed(Instant.now(), Duration.ofDays(800))
                .identity();
        Files.writeString(made().resolve("authority.pem"), expiring.certificatePem());
        Path client = made().resolve("client.properties");
        Files.writeString(
                client,
                "ssl.truststore.certificates=" + expiring.certificatePem().replace('\n', ' '));
        X509Certificate old = identity(made().resolve("10.0.0.2"), "node").certificate();

        assertThat(secure().out()).contains("Extended the CA in " + made().resolve("authority.pem"));

        X509Certificate renewed = identity(made().resolve("10.0.0.2"), "node").certificate();
        assertThat(renewed).isNotEqualTo(old);
        assertThat(renewed.getSubjectAlternativeNames()).containsExactlyElementsOf(old.getSubjectAlternativeNames());
        assertThat(made().resolve("localhost")).doesNotExist();
        Identity extended = identity(made(), "authority");
        assertThat(extended.certificate().getNotAfter()).isAfter(renewed.getNotAfter());
        assertThat(extended.certificate().getPublicKey())
                .isEqualTo(ca.certificate().getPublicKey());
        assertThat(extended.certificate().getSubjectX500Principal())
                .isEqualTo(ca.certificate().getSubjectX500Principal());
        assertThat(client).content().contains(extended.certificatePem().strip().replace('\n', ' '));
    }

    @Test
    void healthReportsAnExpiringCertificateUntilTheCommandRunsAgain() throws Exception {
        secure();
        Identity expiring = CertificateAuthority.of(identity(made(), "authority"))
                .issue(
                        "localhost",
                        List.of("localhost", "127.0.0.1"),
                        Instant.now().minusSeconds(60),
                        Duration.ofDays(1));
        Files.writeString(made().resolve("localhost/clients.pem"), expiring.keyPem() + expiring.certificatePem());
        try (TestNode node = TestNode.start(directory.resolve("data"), settings("localhost"))) {
            CommandLineRun health = run(node, "health", "--strict");
            assertThat(health.out()).contains("a certificate in ssl.keystore.location expires in 23 hours");
            assertThat(health.code()).isEqualTo(ExitCode.FAILED);

            secure();

            Waits.await("the renewal")
                    .untilAsserted(() -> assertThat(run(node, "health").out())
                            .contains("running=1")
                            .doesNotContain("certificate"));
        }
    }

    private static Identity identity(Path directory, String name) throws Exception {
        return Identity.read(
                Files.readString(directory.resolve(name + ".key")), Files.readString(directory.resolve(name + ".pem")));
    }

    private String[] settings(String host) throws Exception {
        Properties properties = new Properties();
        try (Reader file = Files.newBufferedReader(made().resolve(host).resolve("node.properties"))) {
            properties.load(file);
        }
        properties.putAll(FREE_PORTS);
        return properties.stringPropertyNames().stream()
                .flatMap(key -> Stream.of(key, properties.getProperty(key)))
                .toArray(String[]::new);
    }

    private CommandLineRun run(TestNode node, String... arguments) {
        return CommandLineRun.of(Stream.concat(
                        Stream.of(arguments),
                        Stream.of(
                                "--bootstrap",
                                node.bootstrap(),
                                "--command-config",
                                made().resolve("client.properties").toString()))
                .toArray(String[]::new));
    }
}
