package io.braid.broker.tls;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/**
 * A certificate authority that issues X.509 certificates (RFC 5280) with P-256 keys. The JDK can parse certificates but
 * has no public API to create them. Immutable.
 */
public final class CertificateAuthority {
    private static final byte[] ECDSA_WITH_SHA256 =
            Der.sequence(Der.oid(0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x04, 0x03, 0x02));
    private static final byte[] SUBJECT_KEY = Der.oid(0x55, 0x1D, 0x0E);
    private static final byte[] KEY_USAGE = Der.oid(0x55, 0x1D, 0x0F);
    private static final byte[] ALTERNATIVE_NAMES = Der.oid(0x55, 0x1D, 0x11);
    private static final byte[] BASIC_CONSTRAINTS = Der.oid(0x55, 0x1D, 0x13);
    private static final byte[] AUTHORITY_KEY = Der.oid(0x55, 0x1D, 0x23);
    private static final byte[] EXTENDED_USAGE = Der.oid(0x55, 0x1D, 0x25);
    private static final byte[] FOR_SERVERS = Der.oid(0x2B, 0x06, 0x01, 0x05, 0x05, 0x07, 0x03, 0x01);
    private static final byte[] FOR_CLIENTS = Der.oid(0x2B, 0x06, 0x01, 0x05, 0x05, 0x07, 0x03, 0x02);

    private static final byte[] SIGNS_CERTIFICATES = Der.value(Der.BIT_STRING, new byte[] {1, 0x06});
    private static final byte[] SIGNS_HANDSHAKES = Der.value(Der.BIT_STRING, new byte[] {7, (byte) 0x80});

    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'");
    private static final SecureRandom RANDOM = new SecureRandom();

    /** A private key and its certificate. */
    public record Identity(PrivateKey key, X509Certificate certificate) {
        /** Parses the output of {@link #keyPem} and {@link #certificatePem}. */
        public static Identity read(String keyPem, String certificatePem) throws GeneralSecurityException {
            byte[] key = Base64.getMimeDecoder().decode(keyPem.replaceAll("-----[^-]*-----", ""));
            return new Identity(
                    KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)),
                    (X509Certificate) CertificateFactory.getInstance("X.509")
                            .generateCertificate(
                                    new ByteArrayInputStream(certificatePem.getBytes(StandardCharsets.US_ASCII))));
        }

        /** Returns the key in unencrypted PKCS #8 PEM format. */
        public String keyPem() {
            return pem("PRIVATE KEY", key.getEncoded());
        }

        public String certificatePem() {
            try {
                return pem("CERTIFICATE", certificate.getEncoded());
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e); // it was made of these bytes
            }
        }
    }

    private final Identity authority;

    private CertificateAuthority(Identity authority) {
        this.authority = authority;
    }

    /** Creates a CA with a self-signed certificate. */
    public static CertificateAuthority create(String name, Instant from, Duration valid)
            throws GeneralSecurityException {
        KeyPair keys = newKeys();
        byte[] extensions = Der.sequence(
                extension(BASIC_CONSTRAINTS, true, Der.sequence(Der.value(Der.BOOLEAN, new byte[] {-1}))),
                extension(KEY_USAGE, true, SIGNS_CERTIFICATES),
                extension(SUBJECT_KEY, false, Der.value(Der.OCTET_STRING, idOf(keys.getPublic()))));
        X500Principal subject = subject(name);
        return new CertificateAuthority(new Identity(
                keys.getPrivate(), sign(keys.getPrivate(), subject, subject, keys, from, valid, extensions)));
    }

    /** Returns a CA for an existing key and certificate. */
    public static CertificateAuthority of(Identity authority) {
        return new CertificateAuthority(authority);
    }

    /** Returns the CA's own key and certificate. Anyone who has the key can issue certificates. */
    public Identity identity() {
        return authority;
    }

    /**
     * Generates a key and issues a certificate for server and client authentication.
     *
     * @param name the common name
     * @param hosts the host names and IP addresses of a server; empty for a client
     */
    public Identity issue(String name, List<String> hosts, Instant from, Duration valid)
            throws GeneralSecurityException {
        return issue(newKeys(), name, hosts, from, valid);
    }

    /** Issues a certificate for an existing key pair. */
    Identity issue(KeyPair keys, String name, List<String> hosts, Instant from, Duration valid)
            throws GeneralSecurityException {
        List<byte[]> extensions = new ArrayList<>(List.of(
                extension(BASIC_CONSTRAINTS, true, Der.sequence()),
                extension(KEY_USAGE, true, SIGNS_HANDSHAKES),
                extension(EXTENDED_USAGE, false, Der.sequence(FOR_SERVERS, FOR_CLIENTS)),
                extension(SUBJECT_KEY, false, Der.value(Der.OCTET_STRING, idOf(keys.getPublic()))),
                extension(
                        AUTHORITY_KEY,
                        false,
                        Der.sequence(Der.value(
                                Der.CONTEXT, idOf(authority.certificate().getPublicKey()))))));
        if (!hosts.isEmpty()) {
            byte[][] names =
                    hosts.stream().map(CertificateAuthority::alternative).toArray(byte[][]::new);
            extensions.add(extension(ALTERNATIVE_NAMES, false, Der.sequence(names)));
        }
        X509Certificate certificate = sign(
                authority.key(),
                authority.certificate().getSubjectX500Principal(),
                subject(name),
                keys,
                from,
                valid,
                Der.sequence(extensions.toArray(byte[][]::new)));
        return new Identity(keys.getPrivate(), certificate);
    }

    private static X509Certificate sign(
            PrivateKey signer,
            X500Principal issuer,
            X500Principal subject,
            KeyPair keys,
            Instant from,
            Duration valid,
            byte[] extensions)
            throws GeneralSecurityException {
        byte[] signed = Der.sequence(
                Der.value(Der.CONTEXT_MADE, Der.value(Der.INTEGER, new byte[] {2})), // version 3
                Der.value(
                        Der.INTEGER,
                        new BigInteger(120, RANDOM).add(BigInteger.ONE).toByteArray()),
                ECDSA_WITH_SHA256,
                issuer.getEncoded(),
                Der.sequence(time(from), time(from.plus(valid))),
                subject.getEncoded(),
                keys.getPublic().getEncoded(),
                Der.value(Der.CONTEXT_MADE | 3, extensions));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(signer);
        signature.update(signed);
        byte[] certificate =
                Der.sequence(signed, ECDSA_WITH_SHA256, Der.value(Der.BIT_STRING, new byte[1], signature.sign()));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(certificate));
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static X500Principal subject(String name) {
        return new X500Principal("CN=\"" + name.replace("\\", "\\\\").replace("\"", "\\\"") + "\"");
    }

    private static byte[] idOf(java.security.PublicKey key) throws GeneralSecurityException {
        return MessageDigest.getInstance("SHA-1").digest(key.getEncoded()); // a name, not a protection
    }

    private static byte[] extension(byte[] what, boolean critical, byte[] value) {
        byte[] flag = critical ? Der.value(Der.BOOLEAN, new byte[] {-1}) : new byte[0];
        return Der.sequence(what, flag, Der.value(Der.OCTET_STRING, value));
    }

    private static byte[] alternative(String host) {
        if (ADDRESS.matcher(host).matches()) {
            try {
                return Der.value(Der.CONTEXT | 7, InetAddress.getByName(host).getAddress());
            } catch (UnknownHostException e) {
                throw new IllegalArgumentException("invalid IP address: " + host, e);
            }
        }
        return Der.value(Der.CONTEXT | 2, host.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] time(Instant at) {
        String text = TIME.format(at.atOffset(ZoneOffset.UTC));
        boolean old = text.compareTo("2050") < 0; // until then, years have two digits
        return Der.value(
                old ? Der.UTC_TIME : Der.GENERALIZED_TIME,
                (old ? text.substring(2) : text).getBytes(StandardCharsets.US_ASCII));
    }

    static String pem(String what, byte[] bytes) {
        return "-----BEGIN " + what + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes) + "\n-----END " + what + "-----\n";
    }
}
