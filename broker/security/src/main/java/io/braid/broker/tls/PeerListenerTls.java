package io.braid.broker.tls;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.PeerListener;
import io.braid.broker.config.key.AccessKeys;
import io.braid.broker.config.key.SslKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.protocol.network.BoringSsl;
import io.braid.protocol.network.MutualTls;
import io.braid.quorum.raft.RaftTls;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;

/**
 * TLS between nodes with the settings of a Kafka listener. A peer port grants full access, so it admits only the peers to
 * which Kafka would grant full access on that listener:
 *
 * <ul>
 *   <li>With a SASL password, the connecting node presents the {@link SharedSecretKey}.
 *   <li>Otherwise it presents the listener's certificate. With an authorizer or SASL, the subject must be this node's own
 *       or a super user.
 *   <li>It presents nothing if the listener requires no authentication and anonymous clients may do everything.
 * </ul>
 *
 * <p>The accepting node presents the listener's certificate, or the shared key if the listener has no TLS. Thread-safe.
 */
final class PeerListenerTls {
    /** The contents of the listener's stores. A node that only connects may have no key. */
    private record Stores(Optional<PrivateKeyEntry> key, X509ExtendedTrustManager trust, TlsProfile profile) {}

    private final ListenerConfig listener;
    private final ConfigValues values;
    private final Optional<PrivateKeyEntry> shared;
    private final Optional<Supplier<Stores>> stores;

    /**
     * Loads the stores and derives the shared key.
     *
     * @param accepts whether this node accepts such connections, in addition to opening them
     * @throws IOException with a one-line message that names the key, its value and the problem
     */
    PeerListenerTls(PeerListener peer, ConfigValues values, boolean accepts, CertificateFiles files)
            throws IOException {
        ListenerConfig config = peer.settings();
        this.listener = config;
        this.values = values;
        this.shared = peer.secret().isEmpty()
                ? Optional.empty()
                : Optional.of(derive(peer.secret().get().value()));
        this.stores = !config.hasTls()
                ? Optional.empty()
                : Optional.of(files.follow(
                        "peers " + config.listener().name(),
                        ListenerTls.storeFiles(config),
                        () -> read(config, accepts, files.expiry())));
    }

    private static PrivateKeyEntry derive(String secret) throws IOException {
        try {
            CertificateAuthority.Identity identity = SharedSecretKey.derive(secret);
            return new PrivateKeyEntry(identity.key(), new Certificate[] {identity.certificate()});
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot derive a key from the SASL password of the nodes: " + e.getMessage(), e);
        }
    }

    private static Stores read(ListenerConfig config, boolean accepts, CertificateExpiry expiry) throws IOException {
        boolean hasKey = accepts
                || !config.get(SslKeys.KEYSTORE_LOCATION).isEmpty()
                || !config.get(SslKeys.KEYSTORE_KEY).isEmpty();
        try {
            KeyStore keys = hasKey ? StoredKeys.keys(config) : emptyStore();
            Optional<PrivateKeyEntry> first = Optional.empty();
            for (String alias : new TreeSet<>(Collections.list(keys.aliases()))) {
                if (first.isEmpty() && keys.getKey(alias, StoredKeys.keyPassword(config)) instanceof PrivateKey key) {
                    first = Optional.of(new PrivateKeyEntry(key, keys.getCertificateChain(alias)));
                }
            }
            Optional<KeyStore> authorities = StoredKeys.trustStore(config);
            TrustManagerFactory trust = ListenerTls.trustManagers(config, authorities.orElse(null));
            TlsProfile profile = TlsProfile.of(config, keys);
            expiry.onLoaded(config, keys, authorities);
            return new Stores(first, (X509ExtendedTrustManager) trust.getTrustManagers()[0], profile);
        } catch (GeneralSecurityException e) {
            throw config.unusable(SslKeys.KEYSTORE_LOCATION, StoredKeys.reason(e));
        }
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        return store;
    }

    /** Returns the managers for the Raft port. */
    RaftTls.Managers managers() {
        boolean jdk = stores.map(newest -> newest.get().profile().jdk().isPresent())
                .orElseGet(() -> BoringSsl.obstacle(List.of()).isPresent());
        Supplier<Optional<PrivateKeyEntry>> stored =
                () -> stores.flatMap(newest -> newest.get().key());
        return new RaftTls.Managers(
                new PeerKeys(() -> stored.get().or(() -> shared), () -> shared.or(stored)),
                new PeerTrust(this::verifyClient, this::verifyServer),
                isRestricted() || listener.get(SslKeys.CLIENT_AUTH).equals("required"),
                jdk);
    }

    /** Returns the contexts for the other ports. They follow renewals of the stores. */
    MutualTls contexts() throws IOException {
        RaftTls.Managers managers = managers();
        return new MutualTls(
                build(
                        SslContextBuilder.forServer(managers.keys())
                                .clientAuth(managers.mutual() ? ClientAuth.REQUIRE : ClientAuth.NONE),
                        managers),
                build(SslContextBuilder.forClient().keyManager(managers.keys()), managers));
    }

    private SslContext build(SslContextBuilder builder, RaftTls.Managers managers) throws IOException {
        stores.map(newest -> newest.get().profile())
                .ifPresent(profile -> builder.protocols(profile.protocols())
                        .ciphers(profile.suites())
                        .sslContextProvider(profile.jdk().orElse(null)));
        return builder.sslProvider(managers.jdkProvider() ? SslProvider.JDK : SslProvider.OPENSSL)
                .trustManager(managers.trust())
                .build();
    }

    boolean verifiesHostName() {
        return stores.isPresent()
                && !listener.get(SslKeys.ENDPOINT_IDENTIFICATION).isEmpty();
    }

    /** Returns whether Kafka would grant full access to only some of the clients that complete a TLS handshake. */
    private boolean isRestricted() {
        boolean anonymousMayDoAll = !listener.get(SslKeys.CLIENT_AUTH).equals("required") && isSuperUser("ANONYMOUS");
        return listener.hasSasl() || (!values.get(AccessKeys.AUTHORIZER).isEmpty() && !anonymousMayDoAll);
    }

    private boolean isSuperUser(String name) {
        return values.get(AccessKeys.SUPER_USERS).contains("User:" + name);
    }

    private void verifyServer(X509Certificate[] chain, String type, Optional<SSLEngine> engine)
            throws CertificateException {
        if (stores.isEmpty()) {
            requireSharedKey(chain);
        } else if (verifiesHostName()) {
            stores.get()
                    .get()
                    .trust()
                    .checkServerTrusted(
                            chain,
                            type,
                            engine.orElseThrow(() -> new CertificateException("the host name is unknown")));
        } else {
            stores.get().get().trust().checkServerTrusted(chain, type);
        }
    }

    private void verifyClient(X509Certificate[] chain, String type, Optional<SSLEngine> engine)
            throws CertificateException {
        if (shared.isPresent()) {
            requireSharedKey(chain);
            return;
        }
        Stores newest = stores.orElseThrow().get();
        newest.trust().checkClientTrusted(chain, type, engine.orElse(null));
        X500Principal subject = chain[0].getSubjectX500Principal();
        boolean own = newest.key()
                .map(key -> ((X509Certificate) key.getCertificate()).getSubjectX500Principal())
                .equals(Optional.of(subject));
        if (isRestricted() && !own && !isSuperUser(nameOf(subject))) {
            throw new CertificateException("the certificate of " + subject.getName()
                    + " does not identify a node; if it is one, add User:" + nameOf(subject) + " to super.users");
        }
    }

    private String nameOf(X500Principal subject) throws CertificateException {
        try {
            return listener.get(SslKeys.PRINCIPAL_RULES).getName(subject.getName());
        } catch (IOException e) {
            throw new CertificateException(
                    "no rule in " + SslKeys.PRINCIPAL_RULES + " matches " + subject.getName(), e);
        }
    }

    private void requireSharedKey(X509Certificate[] chain) throws CertificateException {
        byte[] expected = shared.orElseThrow().getCertificate().getPublicKey().getEncoded();
        if (chain.length == 0
                || !MessageDigest.isEqual(expected, chain[0].getPublicKey().getEncoded())) {
            throw new CertificateException("the other node has a different SASL user name or password for listener "
                    + listener.listener().name() + "; use the same on all nodes");
        }
    }
}
