package io.braid.broker.tls;

import io.braid.broker.config.ConfigKey;
import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.SslKeys;
import io.braid.broker.config.TextFile;
import io.braid.protocol.network.CertificateFlaw;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * The key store and the trust store of one listener, read by Kafka's own class, so that each file that its brokers take is taken. What
 * is wrong becomes one line with the key at fault. Stateless; blocks.
 */
final class StoredKeys {
    private static final String PEM = "PEM";

    /** What the settings of a key store begin with. */
    private static final String KEYS = "ssl.key";

    private StoredKeys() {}

    /** The private key of a listener with its chain, which fit together and are valid today. */
    static KeyStore keys(ListenerConfig config) throws IOException {
        boolean inline = !config.get(SslKeys.KEYSTORE_KEY).isEmpty();
        if (!inline && config.get(SslKeys.KEYSTORE_LOCATION).isEmpty()) {
            throw problem(config, SslKeys.KEYSTORE_LOCATION, "is not set, and " + config.listener() + " needs a key");
        }
        ConfigKey<?> source = inline ? SslKeys.KEYSTORE_KEY : SslKeys.KEYSTORE_LOCATION;
        KeyStore store = read(config, source, SslKeys.KEYSTORE_PASSWORD, KEYS, DefaultSslEngineFactory::keystore);
        try {
            requireUsable(config, source, store);
        } catch (UnrecoverableKeyException e) {
            throw problem(config, SslKeys.KEY_PASSWORD, "does not open the private key");
        } catch (GeneralSecurityException e) {
            throw problem(config, source, reason(e));
        }
        return store;
    }

    /** Whom a listener trusts to sign for clients; empty for those that the JVM trusts. */
    static Optional<KeyStore> authorities(ListenerConfig config) throws IOException {
        boolean inline = !config.get(SslKeys.TRUSTSTORE_CERTIFICATES).isEmpty();
        if (!inline && config.get(SslKeys.TRUSTSTORE_LOCATION).isEmpty()) {
            return Optional.empty();
        }
        ConfigKey<?> source = inline ? SslKeys.TRUSTSTORE_CERTIFICATES : SslKeys.TRUSTSTORE_LOCATION;
        KeyStore store = read(
                config, source, SslKeys.TRUSTSTORE_PASSWORD, "ssl.truststore", DefaultSslEngineFactory::truststore);
        try {
            if (store.size() == 0) {
                throw problem(config, source, "has no certificates");
            }
        } catch (GeneralSecurityException e) {
            throw problem(config, source, reason(e));
        }
        return Optional.of(store);
    }

    /** What opens the private key in the store: its own password, else that of the store; none for PEM, which was opened before. */
    static char[] keyPassword(ListenerConfig config) {
        if (isPem(config)) {
            return null;
        }
        String own = config.get(SslKeys.KEY_PASSWORD);
        String password = own.isEmpty() ? config.get(SslKeys.KEYSTORE_PASSWORD) : own;
        return password.isEmpty() ? null : password.toCharArray();
    }

    private static boolean isPem(ListenerConfig config) {
        return config.get(SslKeys.KEYSTORE_TYPE).equals(PEM);
    }

    /** @param prefix of the settings that matter: with the others, it would not be known which of them is wrong */
    private static KeyStore read(
            ListenerConfig config,
            ConfigKey<?> source,
            ConfigKey<String> password,
            String prefix,
            Function<DefaultSslEngineFactory, KeyStore> store)
            throws IOException {
        if (source.equals(SslKeys.KEYSTORE_LOCATION)) {
            requireReadable(config, SslKeys.KEYSTORE_LOCATION, SslKeys.KEYSTORE_TYPE);
            if (!isPem(config) && config.get(password).isEmpty()) {
                throw problem(
                        config, password, "is not set, and " + config.get(SslKeys.KEYSTORE_LOCATION) + " needs one");
            }
        } else if (source.equals(SslKeys.TRUSTSTORE_LOCATION)) {
            requireReadable(config, SslKeys.TRUSTSTORE_LOCATION, SslKeys.TRUSTSTORE_TYPE);
        }
        Map<String, Object> settings = new HashMap<>();
        config.forKafka().forEach((name, value) -> {
            if (name.startsWith(prefix)) {
                settings.put(name, value);
            }
        });
        // Kafka's class requires PEM in upper case.
        settings.computeIfPresent(SslKeys.KEYSTORE_TYPE.name(), (name, given) -> config.get(SslKeys.KEYSTORE_TYPE));
        settings.computeIfPresent(SslKeys.TRUSTSTORE_TYPE.name(), (name, given) -> config.get(SslKeys.TRUSTSTORE_TYPE));
        if (prefix.equals(KEYS) && isPem(config)) {
            openPem(config, source, settings);
        }
        settings.put("ssl.protocol", "TLS");
        settings.put("ssl.client.auth", "none");
        settings.put("ssl.cipher.suites", List.of());
        settings.put("ssl.enabled.protocols", List.of());
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(settings);
            return store.apply(factory);
        } catch (KafkaException e) {
            if (causedBy(e, UnrecoverableKeyException.class)) {
                boolean ofStore = e.getMessage().startsWith("Failed to load");
                throw problem(
                        config,
                        ofStore ? password : SslKeys.KEY_PASSWORD,
                        "does not open " + (ofStore ? config.get(locationOf(source)) : "the private key"));
            }
            throw problem(config, source, reason(e));
        } catch (StackOverflowError e) { // in a regular expression of Kafka's parser
            throw problem(config, source, "has too many header lines in a PEM block");
        }
    }

    /** Puts the key and its chain into the settings themselves, the key as Kafka's class takes it on each JVM. */
    private static void openPem(ListenerConfig config, ConfigKey<?> source, Map<String, Object> settings)
            throws IOException {
        boolean inline = source.equals(SslKeys.KEYSTORE_KEY);
        String text = inline ? config.get(SslKeys.KEYSTORE_KEY) : textOf(config);
        try {
            PrivateKey key = PemKey.in(text).read(config.get(SslKeys.KEY_PASSWORD));
            if (key.getAlgorithm().equals("EdDSA")) {
                throw problem(
                        config, source, "has a key of " + key.getAlgorithm() + ", and clients need one of RSA or EC");
            }
            settings.put(
                    SslConfigs.SSL_KEYSTORE_KEY_CONFIG,
                    new Password(CertificateAuthority.pem("PRIVATE KEY", key.getEncoded())));
        } catch (UnrecoverableKeyException e) {
            throw problem(config, SslKeys.KEY_PASSWORD, e.getMessage());
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw problem(config, source, e.getMessage());
        }
        if (!inline) {
            settings.put(SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG, new Password(text));
        }
        settings.remove(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG);
        settings.remove(SslConfigs.SSL_KEY_PASSWORD_CONFIG);
    }

    private static String textOf(ListenerConfig config) throws IOException {
        try {
            return TextFile.read(Path.of(config.get(SslKeys.KEYSTORE_LOCATION)));
        } catch (IOException e) {
            throw problem(config, SslKeys.KEYSTORE_LOCATION, e.getMessage());
        }
    }

    private static ConfigKey<String> locationOf(ConfigKey<?> source) {
        return source.equals(SslKeys.KEYSTORE_LOCATION) ? SslKeys.KEYSTORE_LOCATION : SslKeys.TRUSTSTORE_LOCATION;
    }

    private static void requireReadable(ListenerConfig config, ConfigKey<String> location, ConfigKey<String> type)
            throws IOException {
        Path file = Path.of(config.get(location));
        Optional<String> flaw = Certificates.flaw(file);
        if (flaw.isPresent()) {
            throw problem(config, location, flaw.get());
        }
        boolean pem = config.get(type).equals(PEM);
        String found = Certificates.typeOf(file);
        if (!found.isEmpty() && pem != found.equals(PEM)) { // the JVM tells the others apart by itself
            throw problem(config, type, "is not what " + file + " is: " + found);
        }
    }

    private static void requireUsable(ListenerConfig config, ConfigKey<?> source, KeyStore store)
            throws GeneralSecurityException, IOException {
        boolean found = false;
        for (String alias : Collections.list(store.aliases())) {
            if (store.isKeyEntry(alias) && store.getKey(alias, keyPassword(config)) instanceof PrivateKey key) {
                found = true;
                Optional<String> flaw = CertificateFlaw.of(key, List.of(store.getCertificateChain(alias)));
                if (flaw.isPresent()) {
                    throw problem(config, source, flaw.get());
                }
            }
        }
        if (!found) {
            throw problem(config, source, "has no private key");
        }
    }

    /** An IOException whose message is a whole problem already. */
    private static final class ConfigIOException extends IOException {
        private static final long serialVersionUID = 1L;

        ConfigIOException(String message) {
            super(message);
        }
    }

    static IOException problem(ListenerConfig config, ConfigKey<?> key, String reason) {
        return new ConfigIOException(config.problem(key, reason).message());
    }

    private static boolean causedBy(Throwable failure, Class<? extends Throwable> type) {
        return type.isInstance(failure) || (failure.getCause() != null && causedBy(failure.getCause(), type));
    }

    /** What the innermost exception says: the outer ones name the class that read, not what it found. */
    static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return "cannot be used: " + (cause.getMessage() == null ? cause.toString() : cause.getMessage());
    }
}
