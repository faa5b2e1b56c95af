package io.braid.broker.tls;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.key.SslKeys;
import io.braid.broker.operator.CertificateIssues;
import io.braid.protocol.runtime.NodeClock;
import java.io.IOException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import javax.security.auth.x500.X500Principal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the certificate that expires first in each store that a node has loaded. Thread-safe. */
public final class CertificateExpiry {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiry.class);

    /** A larger trust store is a bundle of public CAs, in which some unused CA is always about to expire. */
    private static final int MAX_DEDICATED_AUTHORITIES = 10;

    private static final Comparator<X509Certificate> BY_EXPIRY = Comparator.comparing(X509Certificate::getNotAfter);

    /**
     * A key store or trust store.
     *
     * @param listener the name of a listener, or {@code cluster} or {@code raft} for connections between nodes
     * @param setting the configuration key that provides the certificates
     */
    public record Store(String listener, String setting) {}

    private final NodeClock clock;
    private final Map<Store, List<X509Certificate>> loaded = new LinkedHashMap<>();

    CertificateExpiry(NodeClock clock) {
        this.clock = clock;
    }

    /** Returns the stores, which do not change once the node has started. */
    public synchronized List<Store> stores() {
        return List.copyOf(loaded.keySet());
    }

    /** Returns the seconds until a store's first certificate expires, which are negative afterward. */
    public long remainingSeconds(Store store) {
        return first(store)
                .map(one -> (one.getNotAfter().toInstant().toEpochMilli() - clock.wallMs()) / 1000)
                .orElse((long) Integer.MAX_VALUE);
    }

    /** Returns the time at which the node's first certificate expires, in epoch milliseconds, or 0 if it has none. */
    public synchronized long firstExpiryMs() {
        return loaded.values().stream()
                .flatMap(List::stream)
                .mapToLong(one -> one.getNotAfter().toInstant().toEpochMilli())
                .min()
                .orElse(0);
    }

    private synchronized Optional<X509Certificate> first(Store store) {
        return loaded.get(store).stream().min(BY_EXPIRY);
    }

    /** Records the stores that a listener now uses. */
    void onLoaded(ListenerConfig config, KeyStore keys, Optional<KeyStore> trust) throws IOException {
        String listener = config.listener().name();
        boolean inlineKey = !config.get(SslKeys.KEYSTORE_KEY).isEmpty();
        boolean inlineTrust = !config.get(SslKeys.TRUSTSTORE_CERTIFICATES).isEmpty();
        try {
            onLoaded(
                    new Store(listener, config.nameOf(inlineKey ? SslKeys.KEYSTORE_CHAIN : SslKeys.KEYSTORE_LOCATION)),
                    chains(keys),
                    new Store(
                            listener,
                            config.nameOf(inlineTrust ? SslKeys.TRUSTSTORE_CERTIFICATES : SslKeys.TRUSTSTORE_LOCATION)),
                    trust.isPresent() ? trusted(trust.get()) : List.of());
        } catch (KeyStoreException e) {
            throw config.unusable(SslKeys.KEYSTORE_LOCATION, StoredKeys.reason(e));
        }
    }

    /** Records the certificates that the node now presents and trusts. Either list may be empty. */
    synchronized void onLoaded(Store own, List<X509Certificate> chain, Store trust, List<X509Certificate> authorities) {
        if (!chain.isEmpty()) {
            loaded.put(own, chain);
            warn(own);
        }
        if (!authorities.isEmpty()) {
            // A renewed CA replaces its predecessor of the same name, although the store may still have both.
            Map<X500Principal, X509Certificate> newest = new LinkedHashMap<>();
            authorities.forEach(
                    one -> newest.merge(one.getSubjectX500Principal(), one, BinaryOperator.maxBy(BY_EXPIRY)));
            if (newest.size() > MAX_DEDICATED_AUTHORITIES) {
                newest.keySet()
                        .retainAll(chain.stream()
                                .map(X509Certificate::getIssuerX500Principal)
                                .toList());
            }
            loaded.put(trust, List.copyOf(newest.values()));
            warn(trust);
        }
    }

    /** Logs each store that expires soon. */
    void warn() {
        stores().forEach(this::warn);
    }

    private void warn(Store store) {
        first(store)
                .filter(any -> CertificateIssues.isDue(remainingSeconds(store)))
                .ifPresent(first -> LOG.warn(
                        "event=certificate_expires listener={} key={} subject=\"{}\" at={}",
                        store.listener(),
                        store.setting(),
                        first.getSubjectX500Principal().getName(),
                        first.getNotAfter().toInstant()));
    }

    private static List<X509Certificate> chains(KeyStore store) throws KeyStoreException {
        List<X509Certificate> all = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            Certificate[] chain = store.getCertificateChain(alias);
            for (int i = 0; chain != null && i < chain.length; i++) {
                all.add((X509Certificate) chain[i]);
            }
        }
        return all;
    }

    private static List<X509Certificate> trusted(KeyStore store) throws KeyStoreException {
        List<X509Certificate> all = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate one) {
                all.add(one);
            }
        }
        return all;
    }
}
