package io.braid.broker.tls;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.key.SslKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.TextFile;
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
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * Loads the key store and trust store of one listener with Kafka's own class, so that every file that Kafka accepts is
 * accepted. Each problem is reported in one line that names the configuration key. Stateless; blocks.
 */
final class StoredKeys {
    private static final String PEM = "PEM";

    /** The prefix of the key store settings. */
    private static final String KEYS = "ssl.key";

    private static final Pattern PEM_BOUNDARY = Pattern.compile("-----(BEGIN|END) CERTIFICATE-----");

    private StoredKeys() {}

    /** Loads the listener's private key and certificate chain, and verifies that they match and are currently valid. */
    static KeyStore keys(ListenerConfig config) throws IOException {
        boolean inline = !config.get(SslKeys.KEYSTORE_KEY).isEmpty();
        if (!inline && config.get(SslKeys.KEYSTORE_LOCATION).isEmpty()) {
            throw config.unusable(SslKeys.KEYSTORE_LOCATION, "is required, because " + config.listener() + " uses TLS");
        }
        ConfigKey<?> source = inline ? SslKeys.KEYSTORE_KEY : SslKeys.KEYSTORE_LOCATION;
        KeyStore store = read(config, source, SslKeys.KEYSTORE_PASSWORD, KEYS, DefaultSslEngineFactory::keystore);
        try {
            requireUsable(config, source, store);
        } catch (UnrecoverableKeyException e) {
            throw config.unusable(SslKeys.KEY_PASSWORD, "does not decrypt the private key");
        } catch (GeneralSecurityException e) {
            throw config.unusable(source, reason(e));
        }
        return store;
    }

    /** Loads the CA certificates for client authentication. Returns empty if the JVM's trust store applies. */
    static Optional<KeyStore> trustStore(ListenerConfig config) throws IOException {
        boolean inline = !config.get(SslKeys.TRUSTSTORE_CERTIFICATES).isEmpty();
        if (!inline && config.get(SslKeys.TRUSTSTORE_LOCATION).isEmpty()) {
            return Optional.empty();
        }
        ConfigKey<?> source = inline ? SslKeys.TRUSTSTORE_CERTIFICATES : SslKeys.TRUSTSTORE_LOCATION;
        KeyStore store = read(
                config, source, SslKeys.TRUSTSTORE_PASSWORD, "ssl.truststore", DefaultSslEngineFactory::truststore);
        try {
            if (store.size() == 0) {
                throw config.unusable(source, "contains no certificates");
            }
        } catch (GeneralSecurityException e) {
            throw config.unusable(source, reason(e));
        }
        return Optional.of(store);
    }

    /**
     * Returns the password of the private key, which defaults to the store password. Returns null for PEM, whose key is
     * already decrypted.
     */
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

    /**
     * Loads one store.
     *
     * @param prefix selects the settings of this store, so that an error can be attributed to it
     */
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
                throw config.unusable(password, "is required to open " + config.get(SslKeys.KEYSTORE_LOCATION));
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
        settings.computeIfPresent(SslKeys.KEYSTORE_CHAIN.name(), (name, given) -> withLineBreaks(given));
        settings.computeIfPresent(SslKeys.TRUSTSTORE_CERTIFICATES.name(), (name, given) -> withLineBreaks(given));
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
                throw config.unusable(
                        ofStore ? password : SslKeys.KEY_PASSWORD,
                        (ofStore
                                ? "does not open " + config.get(locationOf(source))
                                : "does not decrypt the private key"));
            }
            throw config.unusable(source, reason(e));
        } catch (StackOverflowError e) { // Thrown by a regular expression in Kafka's parser.
            throw config.unusable(source, "has too many header lines in a PEM block");
        }
    }

    /**
     * Inlines the key and its chain into the settings, with the key in the format that Kafka's class accepts on every
     * JVM.
     */
    private static void openPem(ListenerConfig config, ConfigKey<?> source, Map<String, Object> settings)
            throws IOException {
        boolean inline = source.equals(SslKeys.KEYSTORE_KEY);
        String text = inline ? config.get(SslKeys.KEYSTORE_KEY) : textOf(config);
        try {
            PrivateKey key = PemKey.in(text).read(config.get(SslKeys.KEY_PASSWORD));
            if (key.getAlgorithm().equals("EdDSA")) {
                throw config.unusable(
                        source, "the key type is " + key.getAlgorithm() + ", but clients require RSA or EC");
            }
            settings.put(
                    SslConfigs.SSL_KEYSTORE_KEY_CONFIG,
                    new Password(Certificates.pem("PRIVATE KEY", key.getEncoded())));
        } catch (UnrecoverableKeyException e) {
            throw config.unusable(SslKeys.KEY_PASSWORD, e.getMessage());
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw config.unusable(source, e.getMessage());
        }
        if (!inline) {
            settings.put(SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG, new Password(text));
        }
        settings.remove(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG);
        settings.remove(SslConfigs.SSL_KEY_PASSWORD_CONFIG);
    }

    /** Separates the blocks of a PEM value that is on one line. Kafka's parser would otherwise skip some or all of them. */
    private static Password withLineBreaks(Object pem) {
        return new Password(PEM_BOUNDARY.matcher(((Password) pem).value()).replaceAll("\n$0\n"));
    }

    private static String textOf(ListenerConfig config) throws IOException {
        try {
            return TextFile.read(Path.of(config.get(SslKeys.KEYSTORE_LOCATION)));
        } catch (IOException e) {
            throw config.unusable(SslKeys.KEYSTORE_LOCATION, e.getMessage());
        }
    }

    private static ConfigKey<String> locationOf(ConfigKey<?> source) {
        return source.equals(SslKeys.KEYSTORE_LOCATION) ? SslKeys.KEYSTORE_LOCATION : SslKeys.TRUSTSTORE_LOCATION;
    }

    private static void requireReadable(ListenerConfig config, ConfigKey<String> location, ConfigKey<String> type)
            throws IOException {
        Path file = Path.of(config.get(location));
        Optional<String> flaw = Certificates.readProblem(file);
        if (flaw.isPresent()) {
            throw config.unusable(location, flaw.get());
        }
        boolean pem = config.get(type).equals(PEM);
        String found = Certificates.typeOf(file);
        if (!found.isEmpty() && pem != found.equals(PEM)) { // The JVM distinguishes JKS from PKCS12 itself.
            throw config.unusable(type, "does not match " + file + ", which is " + found);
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
                    throw config.unusable(source, flaw.get());
                }
            }
        }
        if (!found) {
            throw config.unusable(source, "contains no private key");
        }
    }

    private static boolean causedBy(Throwable failure, Class<? extends Throwable> type) {
        return type.isInstance(failure) || (failure.getCause() != null && causedBy(failure.getCause(), type));
    }

    /** Returns the message of the root cause, because the outer exceptions name only the class that failed. */
    static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return "cannot be used: " + (cause.getMessage() == null ? cause.toString() : cause.getMessage());
    }
}
