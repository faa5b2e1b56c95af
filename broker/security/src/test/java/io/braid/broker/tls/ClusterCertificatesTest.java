package io.braid.broker.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.tls.CertificateAuthority.Identity;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests invalid node certificates, with which a node would start but could not connect to its peers. */
class ClusterCertificatesTest {
    private static final String KEY = "cluster.tls.key.file";
    private static final String CERTIFICATE = "cluster.tls.certificate.file";
    private static final String AUTHORITY = "cluster.tls.authority.file";

    @TempDir
    Path directory;

    private TestStores stores;
    private Path key;
    private Path certificate;
    private Path authority;

    @BeforeEach
    void makeGoodOnes() throws Exception {
        stores = new TestStores(directory);
        Identity identity = stores.identity("node");
        key = write("node.key", identity.keyPem());
        certificate = write("node.pem", identity.certificatePem());
        authority = stores.authority();
    }

    @Test
    void eachInvalidFileIsReportedWithItsKeyAndProblem() throws Exception {
        Identity old = stores.identity("old", Instant.now().minus(Duration.ofDays(20)));
        Path oldKey = write("old.key", old.keyPem());
        Path expired = write("old.pem", old.certificatePem());
        Path missing = directory.resolve("missing");
        Path empty = write("empty", "");
        Path traditional = write("rsa.key", "-----BEGIN RSA PRIVATE KEY-----\nAAAA\n-----END RSA PRIVATE KEY-----\n");

        assertThat(problem(key, certificate, authority)).isEmpty();
        assertThat(problem(missing, certificate, authority)).isEqualTo(KEY + "=" + missing + ": no such file");
        assertThat(problem(traditional, certificate, authority))
                .startsWith(KEY + "=" + traditional
                        + ": must be a PRIVATE KEY, but is of type RSA PRIVATE KEY; convert it with openssl ");
        assertThat(problem(key, key, authority)).isEqualTo(CERTIFICATE + "=" + key + ": contains no certificate");
        assertThat(problem(key, certificate, empty)).isEqualTo(AUTHORITY + "=" + empty + ": the file is empty");
        assertThat(problem(oldKey, certificate, authority))
                .isEqualTo(CERTIFICATE + "=" + certificate + ": the private key does not match the first certificate");
        assertThat(problem(oldKey, expired, authority))
                .startsWith(CERTIFICATE + "=" + expired + ": the certificate of CN=old expired on ");
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    /** Returns the problem, or an empty string if the files are valid. */
    private static String problem(Path key, Path certificate, Path authority) throws ConfigException {
        NodeConfig config = NodeConfig.parse(
                Map.of(KEY, key.toString(), CERTIFICATE, certificate.toString(), AUTHORITY, authority.toString()));
        try (CertificateFiles files = new CertificateFiles(NodeRuntime.SYSTEM, CertificateFiles.INTERVAL)) {
            ClusterTls.of(config, files);
            return "";
        } catch (IOException e) {
            return e.getMessage();
        }
    }
}
