package io.braid.quorum.raft;

import io.braid.protocol.network.BoringSsl;
import io.braid.protocol.network.CertificateFlaw;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates of the Raft port. Ratis builds its TLS contexts only once, so it gets key and trust managers that
 * check the files for changes on each handshake; handshakes are rare. Thread-safe; reads files.
 */
final class RaftCertificates {
    private static final Logger LOG = LoggerFactory.getLogger(RaftCertificates.class);

    private final TlsFiles files;
    private List<FileTime> taken;
    private Managers newest;

    private record Managers(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {}

    /**
     * Loads the files.
     *
     * @throws IOException if they are unusable
     */
    RaftCertificates(TlsFiles files) throws IOException {
        this.files = files;
        this.taken = times();
        this.newest = read();
    }

    X509ExtendedKeyManager keys() {
        return new Keys();
    }

    X509ExtendedTrustManager trust() {
        return new Trust();
    }

    /** Returns whether the certificate or the JVM's settings require the JDK's TLS provider. */
    boolean requireJdkProvider() {
        X509ExtendedKeyManager keys = newest().keys();
        return BoringSsl.obstacle(Stream.of("RSA", "EC", "DSA")
                        .flatMap(type -> Stream.ofNullable(keys.chooseServerAlias(type, null, null)))
                        .map(alias -> keys.getCertificateChain(alias)[0])
                        .toList())
                .isPresent();
    }

    private synchronized Managers newest() {
        List<FileTime> now = times();
        if (!now.equals(taken)) {
            taken = now;
            try {
                newest = read();
                LOG.info("event=certificates_renewed what=\"raft\"");
            } catch (IOException e) { // The renewal may be incomplete. The next file change triggers another attempt.
                LOG.warn("event=certificates_not_renewed what=\"raft\" reason=\"{}\"", e.getMessage());
            }
        }
        return newest;
    }

    private List<FileTime> times() {
        List<FileTime> times = new ArrayList<>();
        for (Path file : List.of(files.key(), files.certificate(), files.authority())) {
            try {
                times.add(Files.getLastModifiedTime(file));
            } catch (IOException e) {
                times.add(FileTime.fromMillis(0));
            }
        }
        return times;
    }

    private Managers read() throws IOException {
        try (DefaultSslEngineFactory pem = new DefaultSslEngineFactory()) {
            pem.configure(Map.of(
                    "ssl.protocol",
                    "TLS",
                    "ssl.client.auth",
                    "required",
                    "ssl.cipher.suites",
                    List.of(),
                    "ssl.enabled.protocols",
                    List.of(),
                    "ssl.keystore.type",
                    "PEM",
                    "ssl.keystore.key",
                    new Password(Files.readString(files.key())),
                    "ssl.keystore.certificate.chain",
                    new Password(Files.readString(files.certificate())),
                    "ssl.truststore.type",
                    "PEM",
                    "ssl.truststore.certificates",
                    new Password(Files.readString(files.authority()))));
            requireUsable(pem.keystore());
            return managers(pem.keystore(), pem.truststore());
        } catch (KafkaException | GeneralSecurityException e) {
            throw new IOException("TLS for Raft with " + files + ": " + e.getMessage(), e);
        } catch (StackOverflowError e) { // in a regular expression of Kafka's parser
            throw new IOException("TLS for Raft with " + files + ": a PEM block has too many header lines");
        }
    }

    private void requireUsable(KeyStore own) throws GeneralSecurityException, IOException {
        for (String alias : Collections.list(own.aliases())) {
            Optional<String> flaw = own.getKey(alias, null) instanceof PrivateKey key
                    ? CertificateFlaw.of(key, List.of(own.getCertificateChain(alias)))
                    : Optional.empty();
            if (flaw.isPresent()) {
                throw new IOException("TLS for Raft with " + files + ": " + flaw.get());
            }
        }
    }

    private static Managers managers(KeyStore own, KeyStore authorities) throws GeneralSecurityException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(own, null);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authorities);
        return new Managers(
                one(keys.getKeyManagers(), X509ExtendedKeyManager.class),
                one(trust.getTrustManagers(), X509ExtendedTrustManager.class));
    }

    private static <T> T one(Object[] managers, Class<T> type) {
        return Stream.of(managers)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    private final class Keys extends X509ExtendedKeyManager {
        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return newest().keys().getClientAliases(type, issuers);
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return newest().keys().getServerAliases(type, issuers);
        }

        @Override
        public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return newest().keys().chooseClientAlias(types, issuers, socket);
        }

        @Override
        public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return newest().keys().chooseServerAlias(type, issuers, socket);
        }

        @Override
        public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
            return newest().keys().chooseEngineClientAlias(types, issuers, engine);
        }

        @Override
        public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
            return newest().keys().chooseEngineServerAlias(type, issuers, engine);
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return newest().keys().getCertificateChain(alias);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return newest().keys().getPrivateKey(alias);
        }
    }

    private final class Trust extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            newest().trust().checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            newest().trust().checkClientTrusted(chain, type, socket);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            newest().trust().checkClientTrusted(chain, type, engine);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            newest().trust().checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            newest().trust().checkServerTrusted(chain, type, socket);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            newest().trust().checkServerTrusted(chain, type, engine);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return newest().trust().getAcceptedIssuers();
        }
    }
}
