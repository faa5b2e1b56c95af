package io.braid.broker.tls;

import io.braid.broker.tls.CertificateAuthority.Identity;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Creates certificate files for the loopback address, signed by a dedicated CA. */
public final class TestStores {
    public static final String PASSWORD = "store-password";
    private static final Duration DAY = Duration.ofDays(1);

    private final Path directory;
    private final CertificateAuthority authority;

    public TestStores(Path directory) throws Exception {
        this.directory = directory;
        this.authority =
                CertificateAuthority.create("test authority", Instant.now().minus(DAY), DAY.multipliedBy(30));
    }

    /** Returns a PEM file with the CA certificate. */
    public Path authority() throws Exception {
        return Files.writeString(
                directory.resolve("authority.pem"), authority.identity().certificatePem());
    }

    /** Returns an identity that is currently valid. */
    public Identity identity(String name) throws Exception {
        return identity(name, Instant.now().minus(DAY));
    }

    /** Returns an identity that is valid for ten days from the given time. */
    public Identity identity(String name, Instant from) throws Exception {
        return authority.issue(name, List.of("127.0.0.1", "localhost", "::1"), from, DAY.multipliedBy(10));
    }

    /**
     * Returns a currently valid identity with a key type such as RSA, RSASSA-PSS or Ed25519, or a curve such as
     * secp521r1.
     */
    public Identity identityWithKey(String name, String type) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(type.startsWith("secp") ? "EC" : type);
        if (type.startsWith("secp")) {
            generator.initialize(new ECGenParameterSpec(type));
        } else if (type.startsWith("RSA")) {
            generator.initialize(2048);
        }
        return authority.issue(
                generator.generateKeyPair(),
                name,
                List.of("127.0.0.1"),
                Instant.now().minus(DAY),
                DAY.multipliedBy(10));
    }

    /**
     * Returns a client context that trusts a CA.
     *
     * @param authority the PEM file with the CA certificate
     */
    public static SSLContext trusting(Path authority) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trustManagers(authority), null);
        return context;
    }

    public static TrustManager[] trustManagers(Path authority) throws Exception {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream file = Files.newInputStream(authority)) {
            store.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(file));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        return trust.getTrustManagers();
    }

    /** Returns a PEM file with a key and its certificate. */
    public Path pem(String name) throws Exception {
        return pem(directory.resolve(name + ".pem"), identity(name));
    }

    static Path pem(Path file, Identity identity) throws Exception {
        return Files.writeString(file, identity.keyPem() + identity.certificatePem());
    }

    /**
     * Returns a JVM key store file.
     *
     * @param type PKCS12 or JKS
     */
    public Path store(String name, String type) throws Exception {
        return store(name, type, PASSWORD);
    }

    Path store(String name, String type, String keyPassword) throws Exception {
        return store(name, identity(name), type, keyPassword);
    }

    Path store(String name, Identity identity, String type, String keyPassword) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        Certificate[] chain = {identity.certificate(), authority.identity().certificate()};
        store.setKeyEntry("k", identity.key(), keyPassword.toCharArray(), chain);
        Path file = directory.resolve(name + "." + type.toLowerCase(java.util.Locale.ROOT));
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD.toCharArray());
        }
        return file;
    }
}
