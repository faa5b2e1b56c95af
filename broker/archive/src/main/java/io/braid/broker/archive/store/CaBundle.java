package io.braid.broker.archive.store;

import io.braid.broker.config.key.RemoteStorageKeys;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** A PEM file of additional CAs, and the key or variable that names it. */
record CaBundle(Path file, String origin) {
    static final String VARIABLE = "AWS_CA_BUNDLE";

    static Optional<CaBundle> select(Optional<Path> setting, Map<String, String> environment) {
        return setting.map(file -> new CaBundle(file, RemoteStorageKeys.S3_CA_FILE.name()))
                .or(() -> Optional.ofNullable(environment.get(VARIABLE))
                        .filter(file -> !file.isBlank())
                        .map(file -> new CaBundle(Path.of(file), VARIABLE)));
    }

    /**
     * Returns trust in the file's CAs and the JVM's.
     *
     * @throws IllegalArgumentException if the file is unreadable or has no certificates
     */
    TrustManagerFactory load() {
        try (InputStream in = new FileInputStream(file.toFile())) {
            List<Certificate> trusted =
                    new ArrayList<>(CertificateFactory.getInstance("X.509").generateCertificates(in));
            if (trusted.isEmpty()) {
                throw new CertificateException("the file has none");
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            for (TrustManager manager : factory.getTrustManagers()) {
                if (manager instanceof X509TrustManager defaults) {
                    trusted.addAll(List.of(defaults.getAcceptedIssuers()));
                }
            }
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate certificate : trusted) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            factory.init(store);
            return factory;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "cannot read PEM certificates from " + file + ": " + e.getMessage() + "; check " + origin, e);
        }
    }
}
