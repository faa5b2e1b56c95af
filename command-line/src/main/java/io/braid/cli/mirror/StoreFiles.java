package io.braid.cli.mirror;

import io.braid.broker.config.value.TextFile;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.SslConfigs;

/** Replaces the key store and trust store files in client properties with PEM text, because brokers open no files. */
final class StoreFiles {

    private static final String DEFAULT_TYPE = SslConfigs.DEFAULT_SSL_KEYSTORE_TYPE;
    private static final Base64.Encoder BASE64 = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private StoreFiles() {}

    /**
     * Returns the properties without store locations and store passwords.
     *
     * @throws CliException if a store cannot be read
     */
    static Map<String, String> inline(Map<String, String> properties) {
        Map<String, String> inlined = new TreeMap<>(properties);
        inline(inlined, "ssl.truststore.", StoreFiles::inlineTrustStore);
        inline(inlined, "ssl.keystore.", StoreFiles::inlineKeyStore);
        return inlined;
    }

    /** A store file. The password is null if the properties have none. */
    private record Store(Path file, String type, String password) {

        boolean isPem() {
            return type.equalsIgnoreCase("PEM");
        }

        KeyStore load() throws IOException, GeneralSecurityException {
            KeyStore store = KeyStore.getInstance(type);
            try (InputStream in = Files.newInputStream(file)) {
                store.load(in, chars(password));
            }
            return store;
        }
    }

    private interface Inliner {
        void inline(Store store, Map<String, String> properties) throws IOException, GeneralSecurityException;
    }

    private static void inline(Map<String, String> properties, String prefix, Inliner inliner) {
        String location = properties.remove(prefix + "location");
        String password = properties.remove(prefix + "password");
        if (location == null || location.isEmpty()) {
            return;
        }
        try {
            String type = properties.getOrDefault(prefix + "type", DEFAULT_TYPE);
            inliner.inline(new Store(Path.of(location), type, password), properties);
            properties.put(prefix + "type", "PEM");
        } catch (IOException | GeneralSecurityException | InvalidPathException e) {
            throw CliException.usage(Failure.withFix(
                    prefix + "location=" + location + ": " + Failure.oneLine(e),
                    "check the file, " + prefix + "type and the passwords"));
        }
    }

    private static void inlineTrustStore(Store store, Map<String, String> properties)
            throws IOException, GeneralSecurityException {
        List<Certificate> certificates = new ArrayList<>();
        if (!store.isPem()) {
            KeyStore keys = store.load();
            for (String alias : Collections.list(keys.aliases())) {
                Optional.ofNullable(keys.getCertificate(alias)).ifPresent(certificates::add);
            }
        }
        properties.put(
                SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG,
                store.isPem() ? blocks(store, "CERTIFICATE") : pem(certificates));
    }

    private static void inlineKeyStore(Store store, Map<String, String> properties)
            throws IOException, GeneralSecurityException {
        if (store.isPem()) { // ssl.key.password still applies to the key
            properties.put(SslConfigs.SSL_KEYSTORE_KEY_CONFIG, blocks(store, "[A-Z ]*PRIVATE KEY"));
            properties.put(SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG, blocks(store, "CERTIFICATE"));
            return;
        }
        KeyStore keys = store.load();
        List<String> aliases = new ArrayList<>();
        for (String alias : Collections.list(keys.aliases())) {
            if (keys.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                aliases.add(alias);
            }
        }
        if (aliases.size() != 1) {
            throw new KeyStoreException(
                    "the store has " + aliases.size() + " private keys, but a link uses exactly one");
        }
        String password = properties.remove(SslConfigs.SSL_KEY_PASSWORD_CONFIG);
        Key key = keys.getKey(aliases.get(0), chars(password == null ? store.password() : password));
        Certificate[] chain = keys.getCertificateChain(aliases.get(0));
        properties.put(SslConfigs.SSL_KEYSTORE_KEY_CONFIG, pem("PRIVATE KEY", key.getEncoded()));
        properties.put(
                SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG, pem(chain == null ? List.of() : List.of(chain)));
    }

    /** Extracts PEM blocks by label, so that no other secret in the file leaves this machine. */
    private static String blocks(Store store, String label) throws IOException {
        String found = Pattern.compile("(?s)-----BEGIN " + label + "-----.*?-----END " + label + "-----")
                .matcher(TextFile.read(store.file()))
                .results()
                .map(block -> block.group().replace("\r", "") + "\n")
                .collect(Collectors.joining());
        if (found.isEmpty()) {
            throw new IOException("the file has no PEM " + (label.endsWith("KEY") ? "private key" : "certificate"));
        }
        return found;
    }

    private static String pem(List<Certificate> certificates) throws GeneralSecurityException {
        if (certificates.isEmpty()) {
            throw new KeyStoreException("the store has no readable certificate");
        }
        StringBuilder text = new StringBuilder();
        for (Certificate certificate : certificates) {
            text.append(pem("CERTIFICATE", certificate.getEncoded()));
        }
        return text.toString();
    }

    private static char[] chars(String password) {
        return password == null ? null : password.toCharArray();
    }

    private static String pem(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n" + BASE64.encodeToString(content) + "\n-----END " + label + "-----\n";
    }
}
