package io.braid.cli.secure;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.cli.console.ExitCode;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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

    @Test
    void secondRunRenewsCertificatesWithSameCaAndKeepsOtherFiles() throws Exception {
        secure("a.example");
        Path node = made().resolve("a.example");
        List<Path> kept = List.of(
                node.resolve("metrics.password"),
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
