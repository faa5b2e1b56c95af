package io.braid.broker.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.tls.CertificateAuthority.Identity;
import io.braid.broker.tls.CertificateExpiry.Store;
import io.braid.protocol.runtime.NodeRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateExpiryTest {
    private static final Store KEYS = new Store("SSL", "ssl.keystore.location");
    private static final Store TRUST = new Store("SSL", "ssl.truststore.location");

    /** Half a day ago, so that rounding hides the duration of a test. */
    private final Instant from = Instant.now().minus(Duration.ofHours(12));

    private final CertificateFiles files = new CertificateFiles(NodeRuntime.SYSTEM, Duration.ofMillis(10));
    private final CertificateExpiry expiry = files.expiry();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        files.close();
    }

    private CertificateAuthority authority(String name, int days) throws Exception {
        return CertificateAuthority.create(name, from, Duration.ofDays(days + 1));
    }

    private Identity issue(CertificateAuthority authority, int days) throws Exception {
        return authority.issue("node", List.of("localhost"), from, Duration.ofDays(days + 1));
    }

    private long days(Store store) {
        return Duration.ofSeconds(expiry.remainingSeconds(store)).toDays();
    }

    @Test
    void listenerReportsTheFirstExpiryOfItsChainAndFollowsRenewals() throws Exception {
        CertificateAuthority authority = authority("ca", 40);
        String ca = authority.identity().certificatePem();
        Identity first = issue(authority, 3);
        Path keys = Files.writeString(directory.resolve("keys.pem"), first.keyPem() + first.certificatePem());
        Path trust = Files.writeString(directory.resolve("trust.pem"), ca);
        NodeConfig config = NodeConfig.parse(Map.of(
                "listeners", "SSL://127.0.0.1:0",
                "ssl.client.auth", "required",
                "ssl.keystore.type", "PEM",
                "ssl.keystore.location", keys.toString(),
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", trust.toString()));

        ListenerTls.contexts(
                ListenerConfig.of(config.values(), config.listeners().clients().get(0)), files);

        assertThat(expiry.stores()).containsExactly(KEYS, TRUST);
        assertThat(List.of(days(KEYS), days(TRUST))).containsExactly(3L, 40L);

        Identity second = issue(authority, 90);
        Files.writeString(keys, second.keyPem() + second.certificatePem() + ca);

        await().atMost(Duration.ofMinutes(1)).until(() -> days(KEYS) == 40);
    }

    @Test
    void renewedCaReplacesItsPredecessor() throws Exception {
        CertificateAuthority old = authority("ca", 2);
        CertificateAuthority renewed = old.renewed(from, Duration.ofDays(301));

        expiry.onLoaded(KEYS, List.of(), TRUST, List.of(of(old), of(renewed), of(authority("other", 50))));

        assertThat(days(TRUST)).isEqualTo(50);
    }

    @Test
    void bundleCountsOnlyTheCaOfTheNode() throws Exception {
        CertificateAuthority own = authority("own", 70);
        List<X509Certificate> bundle = new ArrayList<>(List.of(of(own)));
        for (int i = 0; i < 10; i++) {
            bundle.add(of(authority("public " + i, 1)));
        }

        expiry.onLoaded(KEYS, List.of(issue(own, 90).certificate()), TRUST, bundle);

        assertThat(days(TRUST)).isEqualTo(70);
    }

    private static X509Certificate of(CertificateAuthority authority) {
        return authority.identity().certificate();
    }
}
