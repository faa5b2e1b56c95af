package io.braid.cli.secure;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.NodeConfigSources;
import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.cli.console.ExitCode;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the secured container deployment files configure a node that admits only the administrator. */
@Timeout(180)
class SecuredDeploymentTest {
    private static final String INSTALLED = "/etc/braid";
    private static final Pattern VARIABLE = Pattern.compile("(?m)^ +(BRAID_[A-Z_]+): (.*)$");

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"docker-compose.secure.yml", "deploy/kubernetes/secure/config.yaml"})
    void securedNodeAdmitsOnlyAdministrator(String file) throws Exception {
        Path created = directory.resolve("secure");
        assertThat(CommandLineRun.of(
                                "secure",
                                "--directory",
                                created.toString(),
                                "--installed",
                                INSTALLED,
                                "braid",
                                "--name=braid-1.braid-nodes",
                                "--name=braid-1.braid-nodes.default.svc")
                        .code())
                .isZero();
        Path own = created.resolve("braid");
        assertThat(names(own.resolve("clients.pem"))).contains("braid", "braid-1.braid-nodes.default.svc");
        assertThat(names(own.resolve("node.pem"))).contains("braid-1.braid-nodes");

        Map<String, String> settings = settings(file, own);
        String[] given = settings.entrySet().stream()
                .flatMap(setting -> Stream.of(setting.getKey(), setting.getValue()))
                .toArray(String[]::new);
        try (TestNode node = TestNode.start(directory.resolve("data"), given)) {
            String administrator = created.resolve("client.properties").toString();
            CommandLineRun known = CommandLineRun.of(
                    "topics", "create", "t", "--bootstrap", node.bootstrap(), "--command-config", administrator);
            assertThat(known.err()).isEmpty();
            CommandLineRun stranger = CommandLineRun.of("topics", "list", "--bootstrap", node.bootstrap());
            assertThat(stranger.code()).isEqualTo(ExitCode.FAILED);
            assertThat(stranger.err()).contains("uses TLS");

            SecuredConsole web = new SecuredConsole(node, created);
            assertThat(web.asAdministrator("/v1/topics/t")).isEqualTo(200);
            assertThat(web.asStranger("/v1/topics/t")).isEqualTo(401);
            assertThat(web.withoutTls("/readyz")).isEqualTo(200);
            String password = Files.readString(own.resolve("metrics.password"));
            assertThat(web.as("metrics", password, "/metrics")).isEqualTo(200);
            // The scrapers of the plain manifests have no password, and get pseudonyms.
            assertThat(web.withoutTls("/metrics")).isEqualTo(file.contains("compose") ? 401 : 200);
            assertThat(Path.of(settings.get("mirror.secret.key.file"))).isNotEmptyFile();
        }
    }

    /** Converts the file's environment variables to configuration keys for a local node. */
    private static Map<String, String> settings(String file, Path own) throws Exception {
        Map<String, String> environment = new HashMap<>();
        Matcher variable = VARIABLE.matcher(Files.readString(Path.of("..", file)));
        while (variable.find()) {
            if (!variable.group(1).contains("ADVERTISED")) {
                environment.put(
                        variable.group(1),
                        variable.group(2)
                                .replace(INSTALLED, own.toString())
                                .replaceAll("0\\.0\\.0\\.0:\\d+", "127.0.0.1:0"));
            }
        }
        return new NodeConfigSources().environment(environment).texts();
    }

    private static List<String> names(Path pem) throws Exception {
        String text = Files.readString(pem);
        Path certificate = Files.writeString(
                pem.resolveSibling("shown.pem"), text.substring(text.indexOf("-----BEGIN CERTIFICATE")));
        try (InputStream in = Files.newInputStream(certificate)) {
            X509Certificate read =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
            return read.getSubjectAlternativeNames().stream()
                    .map(name -> name.get(1).toString())
                    .toList();
        }
    }
}
